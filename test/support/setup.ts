/** Runs before every test file. */

import { existsSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { enableVerification } from "@conclave/base";
import { afterAll, afterEach, beforeEach } from "vitest";
import { checkNoReportingFailures } from "../../packages/server/src/testing/reporting-failures.ts";
import { checkRetry } from "./retry.ts";

declare module "vitest" {
  interface TaskMeta {
    /** Of a file: the CPU time of its worker and of the processes that the worker waited for. */
    cpuSeconds?: number;
  }
}

const root = fileURLToPath(new URL("../..", import.meta.url));
/** Linux counts CPU time in /proc in this unit, per second. */
const TICKS = 100;

/** The sum of utime, stime, cutime and cstime, fields 14 to 17 in proc_pid_stat(5). Zero without /proc. */
function cpuSeconds(): number {
  if (!existsSync("/proc/self/stat")) return 0;
  const fromState = readFileSync("/proc/self/stat", "utf8").split(") ").at(-1)!.split(" ");
  return fromState.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0) / TICKS;
}

const cpuSecondsAtStart = cpuSeconds();

enableVerification(true);

beforeEach(({ task }) => checkRetry(task, root));
afterEach(checkNoReportingFailures);
afterAll(checkNoReportingFailures);

// biome-ignore lint/correctness/noEmptyPattern: Vitest requires the first parameter to be destructured
afterAll(({}, file) => {
  file.meta.cpuSeconds = cpuSeconds() - cpuSecondsAtStart;
});
