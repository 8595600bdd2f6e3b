import { nextBelow, nextChance, type Prng } from "@conclave/base";
import type { Coverage } from "../simulation/checks/coverage.ts";
import type { FaultKind } from "./faults/plan.ts";

/** The options of one run. The seed determines the cluster and the fault plan. */
export interface RunOptions {
  readonly seed: number;
  readonly server: string;
  /** For data, logs, and the history of a failed run. */
  readonly directory: string;
  readonly faults: number;
  /** The maximum duration of a fault. */
  readonly holdMsMax: number;
  readonly hasFaketime: boolean;
  /** Whether the clients pause longer, and all faults take turns instead of every other one. */
  readonly isBrief: boolean;
  /** The kinds of faults to inject. Default: all. */
  readonly kinds?: readonly FaultKind[];
  /** Replaces what the seed determines. */
  readonly cluster?: Partial<DrawnCluster>;
}

/** The result of one run. */
export interface RunReport {
  readonly seed: number;
  readonly members: number;
  readonly isPlain: boolean;
  readonly faults: Readonly<Record<string, number>>;
  /** Acknowledged key and lease operations. */
  readonly operations: number;
  /** Writes with an unknown outcome. */
  readonly unknown: number;
  readonly revisions: number;
  readonly eventsWatched: number;
  readonly holds: number;
  /** Successful calls of Lock and Campaign. */
  readonly grants: number;
  readonly coverage: Coverage;
  /** From the end of the last fault to the next acknowledged write. */
  readonly recoveryMs: number;
  readonly seconds: number;
}

export interface DrawnCluster {
  readonly size: number;
  readonly isPlain: boolean;
  readonly tokenTtlSeconds: number;
  readonly heartbeatIntervalMs: number;
  readonly electionTimeoutMs: number;
  readonly snapshotCount: number;
  /** Members can be replaced only after the others have been connected for 5 s, which is rare during faults. */
  readonly isStrict: boolean;
  /** All members are killed at the end, to check that acknowledged writes are on disk. */
  readonly endsWithPowerLoss: boolean;
}

/** The configurations take turns, so that a few consecutive seeds include each. */
export function drawCluster(seed: number, prng: Prng): DrawnCluster {
  const heartbeatIntervalMs = nextChance(prng, 0.5) ? 100 : 50;
  return {
    size: nextChance(prng, 0.7) ? 3 : 5,
    isPlain: seed % 5 === 2,
    // The short TTL ends tokens during a run, but is longer than any call.
    tokenTtlSeconds: seed % 3 === 2 ? 300 : 4,
    heartbeatIntervalMs,
    electionTimeoutMs: heartbeatIntervalMs * 10,
    // Small values make the members truncate their logs often.
    snapshotCount: [10_000, 500, 50][nextBelow(prng, 3)] ?? 50,
    endsWithPowerLoss: nextChance(prng, 0.5),
    isStrict: nextChance(prng, 0.1),
  };
}
