import { setTimeout as sleep } from "node:timers/promises";
import { eventually } from "../../support/eventually.ts";
import { ChaosCluster } from "../cluster.ts";
import {
  DEFAULT_CLUSTER,
  firstSince,
  type MeasurementOptions,
  NEXT_WRITE_MS_MAX,
} from "./failover.ts";
import { Writers } from "./writers.ts";

export interface HandOverReport {
  /** For each trial, the longest gap between acknowledged writes from the leader's SIGTERM until its exit. */
  readonly gapsMs: readonly number[];
  /** The errors of failed writes in all trials. */
  readonly failures: readonly string[];
}

const WRITERS = 8;
/** Lets a restarted member settle. */
const REST_MS = 500;
/** A hand-over is abandoned after an election timeout, which a stalled machine must not reach. */
const BRIEF_TIMING = { electionTimeoutMs: 4_000 };

/** Measures write gaps and failures while the leader shuts down gracefully. */
export async function handOver(options: MeasurementOptions): Promise<HandOverReport> {
  const timing = options.isBrief ? BRIEF_TIMING : {};
  await using cluster = await ChaosCluster.start({ ...options, ...DEFAULT_CLUSTER, ...timing });
  await using writers = await Writers.start(cluster.endpoints, WRITERS, options.isBrief);
  const gapsMs: number[] = [];
  for (let trial = 0; trial < options.trials; trial += 1) {
    writers.isSlow = false;
    await sleep(REST_MS);
    const leader = await cluster.awaitLeader();
    const fromMs = performance.now();
    const code = await leader.process.terminate();
    const toMs = performance.now();
    if (code !== 0) throw new Error(`${leader.name} exited with code ${code} after SIGTERM`);
    await eventually(() => firstSince(writers, toMs), NEXT_WRITE_MS_MAX);
    writers.isSlow = options.isBrief;
    gapsMs.push(longestGap(writers, fromMs, toMs));
    await leader.process.restart();
    await cluster.healthy();
  }
  return { gapsMs, failures: writers.failures };
}

/** The longest gap that overlaps the interval. */
function longestGap({ acknowledged }: Writers, fromMs: number, toMs: number): number {
  const times = acknowledged.map(({ ackedMs }) => ackedMs).sort((a, b) => a - b);
  let longest = 0;
  for (let at = 1; at < times.length; at += 1) {
    const [before = 0, after = 0] = [times[at - 1], times[at]];
    if (after >= fromMs && before <= toMs) longest = Math.max(longest, after - before);
  }
  return Math.round(longest);
}
