import { BaseSequencer, type TestSpecification } from "vitest/node";

/** Parts of the paths of files that take long for their size. They start first, in this order, so that no suite ends with one busy worker. */
const FIRST = [
  ...["chaos/chaos.", "published/install.", "bench/bench.", "/million.", "fuzz/fuzz."],
  ...[
    "/differential.",
    "/deploy.slow.",
    "docs/api-reference.",
    "/rolling.",
    "/kubernetes.",
    "/patroni.",
    "/cut.",
  ],
  ...["deploy/procedures.", "dns-bootstrap/", "/durability.", "/log-repeats."],
  ...["/payments.", "/election-faults.outage."],
  ...["/seeds", "-model.", "/random.", "/session.", "/examples.", "/grpc-no-quorum."],
];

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
