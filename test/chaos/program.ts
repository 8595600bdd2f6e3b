/** Runs one job inside a sandbox. Takes the job's name and options as a JSON argument, and prints its report as JSON. */
import { type DisruptionReport, disruption } from "./measurements/disruption.ts";
import { type FailoverReport, failover, type MeasurementOptions } from "./measurements/failover.ts";
import { type HandOverReport, handOver } from "./measurements/hand-over.ts";
import { restore } from "./measurements/restore.ts";
import { type Stall, stalls } from "./measurements/stalls.ts";
import { canary, run } from "./run.ts";
import type { RunOptions, RunReport } from "./run-options.ts";

/** The jobs that can run in a sandbox. */
export interface Jobs {
  run(options: RunOptions): Promise<RunReport>;
  canary(options: RunOptions): Promise<string | null>;
  failover(options: MeasurementOptions): Promise<FailoverReport>;
  handOver(options: MeasurementOptions): Promise<HandOverReport>;
  disruption(options: MeasurementOptions): Promise<DisruptionReport>;
  stalls(options: MeasurementOptions): Promise<readonly Stall[]>;
  restore(options: MeasurementOptions): Promise<readonly number[]>;
}

const jobs: Jobs = { run, canary, failover, handOver, disruption, stalls, restore };

async function work(): Promise<unknown> {
  const { job, options } = JSON.parse(process.argv[2] ?? "{}");
  return await jobs[job as keyof Jobs](options);
}

try {
  const report = await work();
  process.stdout.write(`${JSON.stringify(report)}\n`, () => process.exit(0));
} catch (error) {
  const reason = error instanceof Error ? (error.stack ?? error.message) : String(error);
  process.stderr.write(`${reason}\n`, () => process.exit(1));
}
