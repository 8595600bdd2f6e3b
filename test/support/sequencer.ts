import { BaseSequencer, type TestSpecification } from "vitest/node";

/** Parts of the paths of files that take long for their size. They start first, in this order, so that no suite ends with one busy worker. */
const FIRST = `
  chaos/chaos. chaos/trials. deploy/procedures. bench/bench. /rolling. /cut. /same-answers. /patroni. monitoring/alerts. /everything. /durability.
  /log-repeats. client/auth. /full-disk. /mixed-clients. members/members. /payments. /kubernetes. /snapshot. service-discovery/commands.
  /lost-majority. /directories. fast-failover/ /shards-processes. system/console/ /users/ /election-faults.outage. dns-bootstrap/ /guide.
  published/install. published/package. /overload.test docs/site. /deploy.slow. docs/examples. fuzz/fuzz. /operate. /manifests.
  /seeds /restored-cluster. /bad-member. /rejoining-server. /fleet. -model. /random. /interrupted- /etcdctl-kv. cli/run. cli/cluster.
  /schedule. /side-by-side. golden/data. /session. /examples. /grpc-no-quorum.
`
  .trim()
  .split(/\s+/);

function rankOf({ moduleId }: TestSpecification): number {
  const rank = FIRST.findIndex((part) => moduleId.includes(part));
  return rank === -1 ? FIRST.length : rank;
}

/** The long files, then the others from the largest to the smallest. */
export class LongFirstSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).toSorted((a, b) => rankOf(a) - rankOf(b));
  }
}
