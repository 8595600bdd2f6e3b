import type { Effort } from "../section.ts";
import {
  type PeakMemory,
  peakMemoryDuring,
  residentMiB,
  type Servers,
  serverCpuMicros,
} from "./cost.ts";
import { LoadProcess, type LoadReport, type LoadSettings } from "./load-process.ts";

/** The results of a load, and the servers' resource use. */
export interface MeasuredLoad extends LoadReport, PeakMemory {
  readonly serverCpuMicros: number;
  readonly residentMiB: number;
}

/**
 * Runs a load against all members, and reads their counters at the start and the end of the measurement.
 * @param meanwhile runs during the measurement; with `seconds: 0`, the load ends when it does
 */
export async function measureLoad(
  deployment: Servers,
  workload: string,
  settings: LoadSettings,
  meanwhile?: () => Promise<void>,
): Promise<MeasuredLoad> {
  await using load = new LoadProcess(workload, deployment.endpoints, settings);
  await load.next("measuring");
  const before = serverCpuMicros(deployment);
  if (meanwhile !== undefined) {
    await meanwhile();
    load.send("over");
  }
  const peak = await peakMemoryDuring(deployment, load.next("over"));
  const cost = {
    ...peak,
    serverCpuMicros: serverCpuMicros(deployment) - before,
    residentMiB: residentMiB(deployment),
  };
  return { ...(await load.next<LoadReport>("measured")), ...cost };
}

/** Fills an empty store as fast as possible. `keys` must be a multiple of 100. */
export async function fillQuickly(
  servers: Servers,
  keys: number,
  settings: LoadSettings = {},
): Promise<void> {
  const load = { ...settings, connections: 4, callers: 8, keys, count: 0 };
  await measureLoad(servers, "fill-quickly", load);
}

/** The latency in ms at a quantile, or at the nearest lower one if there are too few samples. */
export function quantileMs({ quantiles }: LoadReport, share: number): number {
  const known = quantiles.filter(([each]) => each <= share).at(-1);
  if (known === undefined) throw new Error(`no quantile up to ${share}`);
  return known[1];
}

/** The durations of the measurement and the warm-up, in seconds. */
export function loadTimes({ durationMs, warmUpMs }: Effort): { seconds: number; warm: number } {
  return { seconds: durationMs / 1000, warm: warmUpMs / 1000 };
}
