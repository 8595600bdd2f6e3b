/**
 * Expiry of `once` records that have a `keep`. Such a record is attached to a lease, but every server restart or leader change
 * gives a lease its full TTL again. Clients therefore revoke leases that are overdue by the wall clock.
 */
import type { ClientContext } from "../context.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { isKind } from "../retry.ts";
import { wallNowMs } from "../runtime.ts";
import { ONCE_PREFIX, runRecordOf } from "./format.ts";

/** Allowance for the difference between two machines' clocks, ms. A shorter `keep` is its own allowance. */
const CLOCK_SKEW_MS = 60_000;
/** The shortest time between two sweeps of one client, ms. */
const SWEEP_INTERVAL_MIN_MS = 3_600_000;
/** Records read in one request. Count. */
const SWEEP_PAGE = 50;

/**
 * Deletes a record if the `keep` that it was written with has passed.
 * @param keepMs the caller's own `keep`: the server is not asked about a younger record
 * @returns whether the record is gone
 */
export async function maybeExpire(
  { runtime, leases }: ClientContext,
  pair: KeyValue | null,
  keepMs: number,
  signal: AbortSignal,
): Promise<boolean> {
  if (pair === null || pair.leaseId === 0n) return false;
  const ageMs = wallNowMs(runtime) - Date.parse(runRecordOf(pair.text).endedAt ?? "");
  const isOlderThan = (ttlMs: number) => ageMs > ttlMs + Math.min(ttlMs, CLOCK_SKEW_MS);
  if (!isOlderThan(keepMs)) return false;
  const lease = await leases.timeToLive(pair.leaseId, { signal });
  if (lease === null || !isOlderThan(lease.grantedTtl)) return false;
  await leases.revoke(pair.leaseId, { signal }).catch((error: unknown) => {
    if (!isKind(error, "lost")) throw error; // Otherwise another client was faster.
  });
  return true;
}

/** Deletes the overdue records of names that are never used again, such as `digest/2026-12-24`. */
export class OnceSweeper {
  readonly #context: ClientContext;
  #lastSweepMs = Number.NEGATIVE_INFINITY;

  constructor(context: ClientContext) {
    this.#context = context;
  }

  /** Starts a sweep in the background, at most once in `keepMs`. A failed sweep leaves the records to the next one. */
  sweepIfDue(keepMs: number): void {
    const nowMs = wallNowMs(this.#context.runtime);
    if (nowMs - this.#lastSweepMs < Math.max(keepMs, SWEEP_INTERVAL_MIN_MS)) return;
    this.#lastSweepMs = nowMs;
    this.#sweep(keepMs).catch(() => {});
  }

  async #sweep(keepMs: number): Promise<void> {
    const { kv, closed: signal } = this.#context;
    // Names are percent-encoded, so every key sorts below DEL.
    for (let from = ONCE_PREFIX, to = `${from}\x7f`; ; ) {
      const { items, more } = await kv.getAll({ from, to }, { signal, limit: SWEEP_PAGE });
      await Promise.all(items.map((pair) => maybeExpire(this.#context, pair, keepMs, signal)));
      if (!more) return;
      from = `${items.at(-1)!.keyText}\0`;
    }
  }
}
