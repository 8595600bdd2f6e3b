import { eventually } from "../../../support/eventually.ts";
import type { MemberProcess } from "../../../support/member-process.ts";
import type { ProcessCluster } from "../../../support/process-cluster.ts";
import { RawClient } from "../../../support/raw-client.ts";
import { LoadProcess } from "../load-process.ts";
import type { ServerRow } from "../row.ts";

/** What the writers observed, as reported by the Go program. */
interface Disturbance {
  readonly nextWriteMs: number;
  readonly longestGapMs: number;
  readonly failures: readonly string[];
}

const WRITERS = { callers: 8 } as const;

/** How long writes are unavailable when the leader is killed, and when it shuts down gracefully. */
export const failOver: ServerRow = {
  name: "fail-over",
  title: "The leader of 3 members is killed or shut down gracefully, with 8 writers",
  members: 3,
  figures: [
    {
      name: "killed",
      title: "SIGKILL: time until the next write, ms",
      isBetter: "less",
      valueGoal: 2_000,
    },
    { name: "killedFailed", title: "SIGKILL: failed writes", isBetter: "less" },
    { name: "stopped", title: "SIGTERM: longest pause, ms", isBetter: "less", valueGoal: 100 },
    { name: "stoppedFailed", title: "SIGTERM: failed writes", isBetter: "less", valueGoal: 0 },
  ],
  async measure(deployment) {
    const killed = await disturbed(deployment, (leader) => leader.kill());
    const stopped = await disturbed(deployment, (leader) => leader.terminate());
    return {
      figures: {
        killed: killed.nextWriteMs,
        killedFailed: killed.failures.length,
        stopped: stopped.longestGapMs,
        stoppedFailed: stopped.failures.length,
      },
    };
  },
};

/** Stops the leader during writes, and restarts it once writes succeed again. */
async function disturbed(
  deployment: ProcessCluster,
  end: (leader: MemberProcess) => Promise<unknown>,
): Promise<Disturbance> {
  await using writers = new LoadProcess("writers", deployment.endpoints, WRITERS);
  await writers.next("writing");
  const leader = await eventually(() => leaderOf(deployment));
  writers.send("begin");
  await writers.next("begun");
  await end(leader);
  writers.send("end");
  const seen = await writers.next<Disturbance>("ended");
  await leader.restart();
  return seen;
}

async function leaderOf(deployment: ProcessCluster): Promise<MemberProcess> {
  for (const member of deployment.members) {
    using client = new RawClient(member.endpoint);
    const status = await client.call("Maintenance.Status", {});
    if (status.leader === status.header.member_id) return member;
  }
  throw new Error("there is no leader");
}
