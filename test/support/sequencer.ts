import { BaseSequencer, type TestSpecification } from "vitest/node";

/** Files that take long for their size. They start first, so that no run ends with one busy worker. */
const LONG_FILES =
  /\/(seeds-\w+-half|random|bank|session|payments|examples|stopped-holder|grpc-no-quorum|election-faults\.outage|rolling|million|patroni|kubernetes|bench)\.test\.ts$/;

/** The long files, then the others from the largest to the smallest. */
export class LongFirstSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => (LONG_FILES.test(moduleId) ? 0 : 1);
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b));
  }
}
