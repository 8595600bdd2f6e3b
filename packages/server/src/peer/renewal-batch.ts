import type { Clock, Timer } from "@conclave/base";

/** Renewals in one call. Further ones go into another call. Count. */
export const BATCH_RENEWALS_MAX = 1_000;

/** The outcome of a renewal that the member could not serve, because it is not the leader. */
const NOT_LEADER = -1;
/** The outcome of a renewal that was still waiting when the response was sent. */
export const UNFINISHED = -2;

/** How long the finished renewals of a batch wait for the others. Milliseconds. */
export const STRAGGLER_WAIT_MS = 50;

const ID_BYTES = 8;

/** Receives a lease's TTL in seconds, 0 if it does not exist, or null if no leader served it. */
export type RenewalAnswer = (ttlSeconds: number | null) => void;

/** Lease ids as 8 big-endian bytes each. */
export function encodeLeaseIds(ids: readonly bigint[]): Uint8Array {
  const bytes = Buffer.allocUnsafe(ID_BYTES * ids.length);
  for (const [at, id] of ids.entries()) bytes.writeBigInt64BE(BigInt.asIntN(64, id), ID_BYTES * at);
  return bytes;
}

/** @returns null unless the bytes are one or more ids */
export function decodeLeaseIds(bytes: Uint8Array): bigint[] | null {
  if (bytes.length === 0 || bytes.length % ID_BYTES !== 0) return null;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  return Array.from({ length: bytes.length / ID_BYTES }, (_, at) =>
    view.getBigInt64(ID_BYTES * at),
  );
}

/**
 * Renews the leases of a forwarded batch, and responds once with an outcome for each. A renewal can
 * wait long for a commit or a revocation, so the response may report it as {@link UNFINISHED}. At
 * least one renewal is always finished, so a caller that sends the others again makes progress
 * however slow the leader is.
 */
export function renewBatch(
  ids: readonly bigint[],
  clock: Clock,
  renew: (id: bigint, answer: RenewalAnswer) => void,
  respond: (outcomes: readonly number[]) => void,
): void {
  const outcomes = ids.map(() => UNFINISHED);
  let unfinished = ids.length;
  let timer: Timer | null = null;
  let hasResponded = false;
  const finish = (): void => {
    hasResponded = true;
    timer?.cancel();
    respond(outcomes);
  };
  for (const [at, id] of ids.entries()) {
    renew(id, (ttlSeconds) => {
      if (hasResponded) return;
      outcomes[at] = ttlSeconds ?? NOT_LEADER;
      unfinished -= 1;
      if (unfinished === 0) finish();
      else timer ??= clock.setTimer(STRAGGLER_WAIT_MS, finish);
    });
  }
}
