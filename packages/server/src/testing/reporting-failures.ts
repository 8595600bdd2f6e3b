/** The boundary must not hide a bug from the tests, so they fail for everything that it catches. */
import { Boundary } from "../reporting/boundary.ts";

const caught: unknown[] = [];
const { record } = Boundary.prototype;
Boundary.prototype.record = function (reporter, thrown) {
  caught.push(thrown);
  record.call(this, reporter, thrown);
};

/** What all members in this process have caught. A test that injects failures must take them. */
export function takeReportingFailures(): readonly unknown[] {
  return caught.splice(0);
}

export function checkNoReportingFailures(): void {
  const [cause, ...others] = takeReportingFailures();
  if (cause === undefined) return;
  throw new Error(`code that only reports has failed ${others.length + 1} times`, { cause });
}
