import { nextBelow, type Prng, seededPrng } from "@conclave/base";
import type { ClusterOptions } from "@conclave/testing/cluster";
import { USERS } from "./workload/all.ts";

/** The approximate size of a log entry. */
const ENTRY_BYTES = 100;
/**
 * The time that replication may take for each entry, at the longest delays. At twice this time,
 * clients that time out and retry extend the log faster than a follower can receive it.
 */
const ENTRY_MS_MAX = 15;

/** Each seed has its own cluster: small or large, slow or quick, with ample buffers or with tiny ones. */
export function drawOptions(seed: number, prng: Prng): ClusterOptions {
  const pick = <T>(first: T, ...others: readonly T[]): T =>
    [first, ...others][nextBelow(prng, others.length + 1)] ?? first;
  const heartbeatIntervalMs = pick(50, 100);
  // Drawn apart: what is drawn here by `prng` is drawn before everything that a run does.
  const strict = nextBelow(seededPrng(~seed), 4) === 0;
  const size = pick(3, 3, 3, 3, 3, 3, 5, 5, 5, 1, 2, 4, 6, 7);
  const disk = {
    syncMsMax: pick(0, 1, 5, 20),
    flushMsMax: pick(1, 50, 500),
    segmentBytes: pick(4, 16, 64) * 1024,
    overlayBytesMax: pick(1, 4, 64) * 1024,
  };
  const network = { delayMsMax: pick(0, 1, 5, 20) };
  const electionTimeoutMs = heartbeatIntervalMs * pick(10, 10, 5, 20);
  const preVote = pick(true, true, false);
  const entriesPerAppend = pick(10_000, 1, 3, 10);
  const roundTripMsMax = disk.syncMsMax + 2 * network.delayMsMax;
  const inflightMessagesMin = Math.ceil(roundTripMsMax / (entriesPerAppend * ENTRY_MS_MAX));
  return {
    seed,
    size,
    disk,
    network,
    heartbeatIntervalMs,
    electionTimeoutMs,
    preVote,
    raft: {
      appendBytesMax: ENTRY_BYTES * entriesPerAppend,
      smallAppendsMax: pick(2, 1, 256),
      inflightMessagesMax: Math.max(inflightMessagesMin, pick(256, 1, 2, 8)),
      committedBytesMax: ENTRY_BYTES * pick(10_000, 1, 10),
    },
    watchProgressIntervalMs: pick(2_000, 100),
    streamHighWaterBytes: pick(128 * 1024, 200),
    snapshotCount: pick(1_000, 50, 20, 5, 5),
    keptEntriesMax: pick(0, 3, 20),
    repairs: pick(true, true, false),
    strictReconfigCheck: strict,
    // Two of any three consecutive seeds have users. A token expires when it has been idle so long.
    ...(seed % 3 !== 0 && { users: USERS, tokenTtlSeconds: pick(1, 2, 3) }),
  };
}
