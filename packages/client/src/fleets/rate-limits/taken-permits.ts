import { jsonOrNull } from "../../etcd/kv/key-value.ts";
import { invalidValueError } from "../../etcd/kv/value-codec.ts";

/** Permits that were taken together. They count from the revision that wrote them, for `useMs` plus the limit's `per`. */
export interface TakenPermits {
  /** Above 0. */
  readonly count: number;
  /** The revision that wrote them; {@link THIS_WRITE} in a value that is about to be written. */
  readonly revision: number;
  /** How long after that revision they may be used. */
  readonly useMs: number;
  /** Identifies the entry for the process that may still use it; "" once that process has recorded what it used. */
  readonly nonce: string;
  /** The age of the key's lease at which they are free again, for processes that did not see them written. */
  readonly leaseAgeMs?: number;
}

/** The revision of a write that has not happened yet. It is stored as 0, which stands for the key's modRevision. */
export const THIS_WRITE: number = Number.POSITIVE_INFINITY;

type Stored = readonly [
  count: number,
  revision: number,
  useMs?: number,
  nonce?: string,
  leaseAgeMs?: number,
];

/** @throws ConclaveError INVALID_VALUE if no limiter wrote the value */
export function decodeTaken(key: string, text: string, modRevision: number): TakenPermits[] {
  const stored = jsonOrNull(text);
  if (!Array.isArray(stored) || !stored.every(isStored)) {
    throw invalidValueError(key, "it was not written by a limiter");
  }
  return stored.map(([count, revision, useMs = 0, nonce = "", leaseAgeMs]) => ({
    count,
    revision: revision || modRevision,
    useMs,
    nonce,
    ...(leaseAgeMs !== undefined && { leaseAgeMs }),
  }));
}

function isStored(entry: unknown): entry is Stored {
  if (!Array.isArray(entry)) return false;
  const [count, revision, useMs = 0, nonce = "", leaseAgeMs = 0] = entry;
  return [count, revision, useMs, leaseAgeMs].every(Number.isFinite) && typeof nonce === "string";
}

/** @param leaseAskedAtMs when the key's lease was requested */
export function encodeTaken(taken: readonly CountedPermits[], leaseAskedAtMs: number): string {
  const stored = taken.map(({ count, revision, useMs, nonce, endMs }): Stored => {
    const leaseAgeMs = Math.max(0, Math.ceil(endMs - leaseAskedAtMs));
    return [count, revision === THIS_WRITE ? 0 : revision, useMs, nonce, leaseAgeMs];
  });
  return JSON.stringify(stored);
}

export const countOf = (taken: readonly Pick<TakenPermits, "count">[]): number =>
  taken.reduce((sum, { count }) => sum + count, 0);

/** A merged entry covers at most this fraction of `per` and of the rate. The size of a value depends on it. */
const MERGE_FRACTION = 1 / 32;

/** Permits that still count, and when they are free again by this process's clock. */
export interface CountedPermits extends TakenPermits {
  readonly endMs: number;
}

/**
 * Merges used permits that become free at nearly the same time. A merged entry counts until its last permit is free.
 *
 * Every write merges again, so the delay must not add up. An entry does not record its first permit, but that is younger than
 * the entry before it, so the span is measured from there. The count is limited as well, because a process that has not seen
 * the writes treats all entries as equally old. Entries with different `useMs` stay apart: the later revision with the
 * longer use would end after both.
 */
export function merged(
  counted: readonly CountedPermits[],
  { rate, perMs }: { readonly rate: number; readonly perMs: number },
): CountedPermits[] {
  const countMax = Math.max(rate, countOf(counted)) * MERGE_FRACTION;
  const used = counted.filter(({ nonce }) => nonce === "");
  used.sort((a, b) => a.useMs - b.useMs || a.endMs - b.endMs);
  const result: CountedPermits[] = [];
  for (const permits of used) {
    const [before, last] = [result.at(-2), result.at(-1)];
    const isNear =
      before?.useMs === permits.useMs && permits.endMs - before.endMs < perMs * MERGE_FRACTION;
    if (isNear && last !== undefined && last.count + permits.count <= countMax) {
      const revision = Math.max(last.revision, permits.revision);
      result[result.length - 1] = { ...permits, revision, count: last.count + permits.count };
    } else {
      result.push(permits);
    }
  }
  return [...result, ...counted.filter(({ nonce }) => nonce !== "")];
}
