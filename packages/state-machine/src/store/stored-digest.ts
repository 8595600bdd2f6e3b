import type { StateDigest } from "./digest.ts";
import { countAt, encodeCounts } from "./records.ts";

/** The numbers of the applied record. Releases up to 0.9.0 read and write only the first three. */
const FIELD = { index: 0, term: 1, revision: 2, digest: 3, unsweptCount: 4 } as const;
const RECORD_BYTES = 8 * (FIELD.unsweptCount + 1);

/** @param unsweptCount the number of stored revisions if a sweep is unfinished; otherwise 0 */
export function encodeApplied(
  index: number,
  term: number,
  revision: number,
  digest: number,
  unsweptCount: number,
): Uint8Array {
  return encodeCounts(index, term, revision, digest, unsweptCount);
}

/** The record as releases up to 0.9.0 write it. */
export function withoutDigest(applied: Uint8Array): Uint8Array {
  return applied.subarray(0, 8 * FIELD.digest);
}

export function hasDigest(applied: Uint8Array): boolean {
  return applied.length >= RECORD_BYTES;
}

/**
 * Whether the loaded records contradict the digest in their applied record.
 *
 * A release that stores no digest drops it with the first entry that it applies. Before then, it
 * can outdate the digest in two ways, and both leave evidence.
 * Requires: {@link hasDigest}.
 */
export function contradictsDigest(
  applied: Uint8Array,
  digest: StateDigest,
  compactRevision: number,
  revisionCount: number,
): boolean {
  const revision = countAt(applied, FIELD.revision);
  const wasSwept = revisionCount < countAt(applied, FIELD.unsweptCount);
  const wasRecovered = compactRevision > revision;
  if (wasSwept || wasRecovered) return false;
  return digest.with(revision, compactRevision + 1) !== countAt(applied, FIELD.digest);
}
