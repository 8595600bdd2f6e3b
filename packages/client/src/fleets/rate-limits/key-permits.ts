import { KV } from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import { compare } from "../../etcd/kv/compare.ts";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { type Op, op, rangeRequest, rangeResult } from "../../etcd/kv/op.ts";
import { ConclaveError, hasCode } from "../../support/errors/errors.ts";
import { drawNonce } from "../../support/runtime/runtime.ts";
import { DRIFT, type LimitLeases, type RequestLimits, ROUNDING_MS } from "./limit-leases.ts";
import type { RevisionTimes } from "./revision-times.ts";
import {
  type CountedPermits,
  countOf,
  decodeTaken,
  encodeTaken,
  merged,
  type TakenPermits,
  THIS_WRITE,
} from "./taken-permits.ts";
import { WriteQueue } from "./write-queue.ts";

/** Calls of one process that may wait for permits of one key. Beyond it, `take` is refused with LOCAL_QUEUE_FULL. */
export const WAITING_MAX = 10_000;

/** The largest fraction of the rate that a process reserves in advance. */
const AHEAD_PART = 1 / 10;
/** The largest fraction of the free permits that it reserves, so that scarce ones are left for other processes. */
const SPARE_PART = 1 / 4;
/** Permits must be used soon after the request: reserved ones within this fraction of `per`, any within a few round trips. */
const USE_PART = 1 / 10;
const USE_ROUND_TRIPS = 2;
const USE_MS_MIN = 50;
/** The longest that a refusal is repeated without asking the server: other processes may return what they reserved. */
const FULL_MS_MAX = 1_000;
/** Failed writes in a row after which a process joins the write queue. The first only shows that its copy was out of date. */
const CONFLICTS_MAX = 2;

/** What the keys of one limiter share. */
export interface SharedLimit {
  readonly context: ClientContext;
  readonly times: RevisionTimes;
  readonly leases: LimitLeases;
  readonly rate: number;
  readonly perMs: number;
  readonly isExact: boolean;
  readonly limits: RequestLimits;
}

/** The result of {@link Limiter.take}. */
export interface RatePermission {
  /** Whether the permits were taken. */
  readonly allowed: boolean;
  /** Permits left, as far as this process knows. Permits that other processes have reserved are not included. */
  readonly remaining: number;
  /** Milliseconds until a retry can succeed; 0 if the call was allowed. */
  readonly retryAfter: number;
}

/** The server responds, but other processes kept writing the key first. This says nothing about other keys. */
export class ContentionTimeout extends ConclaveError {}

/** Too few permits were free for a caller. Valid until `untilMs`. */
interface Shortage {
  readonly untilMs: number;
  readonly free: number;
  /** In the order in which they become free. */
  readonly returns: readonly CountedPermits[];
}

/** How far the free permits serve the waiting callers. */
interface Demand {
  /** The permits of the callers that can be served. Count. */
  readonly served: number;
  /** Whether some caller cannot be served. */
  readonly isShort: boolean;
}

/** Permits that this process took. */
interface Own {
  readonly nonce: string;
  readonly untilMs: number;
  used: number;
  left: number;
  lastUsedMs: number;
}

/** What the store last held, as far as this process knows. */
interface Seen {
  readonly modRevision: number;
  readonly leaseId: bigint;
  readonly taken: readonly TakenPermits[];
}

const NOTHING: Seen = { modRevision: 0, leaseId: 0n, taken: [] };

/**
 * The permits of one key, as this process sees them.
 *
 * The store lists what was taken ({@link TakenPermits}). An entry counts until its last use is older than `per` by the reader's
 * clock, measured from when the reader first knew of its revision, or by the age of the key's lease. The entries never add up
 * to more than the rate, so no interval of length `per` contains more uses than that.
 */
export class KeyPermits {
  readonly #shared: SharedLimit;
  readonly #key: string;
  readonly #queue: WriteQueue;
  readonly #waiting = new Set<{ readonly count: number }>();
  #seen: Seen = NOTHING;
  #own: Own | null = null;
  #full: Shortage | null = null;
  #asking: Promise<void> | null = null;
  #conflicts = 0;
  /** How many permits to reserve beyond those that callers are waiting for. */
  #ahead = 0;
  #roundTripMs = 0;
  /** When this client last took a permit. */
  #takenAtMs = Number.POSITIVE_INFINITY;

  constructor(shared: SharedLimit, key: string, queuePrefix: string) {
    this.#shared = shared;
    this.#queue = new WriteQueue(shared.context, queuePrefix);
    this.#key = key;
  }

  /** @throws ConclaveError */
  async take(count: number): Promise<RatePermission> {
    const permission = await this.#take(count);
    if (permission.allowed) this.#takenAtMs = this.#now();
    return permission;
  }

  async #take(count: number): Promise<RatePermission> {
    const known = this.#waiting.size === 0 ? this.#takeHere(count) : null;
    if (known !== null) return known;
    if (this.#waiting.size >= WAITING_MAX) {
      const message = `${WAITING_MAX} calls of this client are already waiting for permits of ${JSON.stringify(this.#key)}`;
      throw new ConclaveError("LOCAL_QUEUE_FULL", "not-applied", message);
    }
    const caller = { count };
    this.#waiting.add(caller);
    try {
      for (;;) {
        await this.#serially(() => this.#ask());
        const taken = this.#takeHere(count);
        if (taken !== null) return taken;
      }
    } finally {
      this.#waiting.delete(caller);
    }
  }

  /** Returns used permits, the newest first. @throws ConclaveError */
  async giveBack(count: number): Promise<void> {
    // All that it has taken have expired, so any permit that still counts is another call's.
    if (this.#now() - this.#takenAtMs > this.#shared.perMs) return;
    while (this.#asking !== null) await this.#asking.catch(() => {});
    await this.#serially(async () => {
      this.#full = null;
      const own = this.#own;
      const ofOwn = Math.min(count, own?.used ?? 0);
      if (own !== null) own.used -= ofOwn;
      const checkDeadline = this.#deadline();
      const rest = () => without(this.#counted(this.#now()), count - ofOwn);
      try {
        while (!(await this.#write(rest(), checkDeadline))) checkDeadline();
      } catch (error) {
        // Otherwise the next write would return them, and a retry would return them twice.
        if (own !== null) own.used += ofOwn;
        throw error;
      }
    });
  }

  /** How many are free now. Takes none. @throws ConclaveError */
  async free(): Promise<RatePermission> {
    while (this.#asking !== null) await this.#asking.catch(() => {});
    await this.#serially(async () => {
      await this.#read();
      await this.#learnAges();
    });
    const nowMs = this.#now();
    const counted = this.#counted(nowMs);
    const count = Math.max(0, this.#shared.rate - countOf(counted));
    const nextMs = Math.min(...counted.map(({ endMs }) => endMs));
    const retryAfter = count > 0 ? 0 : Math.ceil(nextMs - nowMs);
    return { allowed: count > 0, remaining: count, retryAfter };
  }

  #now(): number {
    return this.#shared.context.runtime.clock.nowMs();
  }

  /** Returns a function that gives the milliseconds left of `timeout`, and throws at its end. */
  #deadline(): () => number {
    const { timeoutMs, activeClock } = this.#shared.limits;
    const untilMs = activeClock.nowMs() + timeoutMs;
    return () => {
      const leftMs = untilMs - activeClock.nowMs();
      if (leftMs > 0) return leftMs;
      const message = `taking permits of ${JSON.stringify(this.#key)} took longer than ${timeoutMs} ms`;
      throw new ContentionTimeout("TIMEOUT", "not-applied", message);
    };
  }

  /** One request at a time: concurrent writes of one process would only conflict. */
  #serially(act: () => Promise<void>): Promise<void> {
    if (this.#asking !== null) return this.#asking;
    const { activeClock } = this.#shared.limits;
    activeClock.retain();
    this.#asking = act().finally(() => {
      activeClock.release();
      activeClock.rest();
      this.#asking = null;
      this.#conflicts = 0;
      this.#queue.leave();
    });
    return this.#asking;
  }

  /** Answers from local state; null if the server has to be asked. */
  #takeHere(count: number): RatePermission | null {
    const nowMs = this.#now();
    const own = this.#own;
    if (own !== null && own.left >= count && nowMs < own.untilMs) {
      own.left -= count;
      own.used += count;
      own.lastUsedMs = nowMs;
      const free = this.#shared.rate - countOf(this.#seen.taken) + own.left;
      return { allowed: true, remaining: Math.max(0, free), retryAfter: 0 };
    }
    if (this.#full === null || nowMs >= this.#full.untilMs) return null;
    const remaining = this.#full.free + (own !== null && nowMs < own.untilMs ? own.left : 0);
    if (count <= remaining) return null;
    const freeAtMs = returnOf(count - remaining, this.#full.returns);
    return { allowed: false, remaining, retryAfter: Math.ceil(Math.max(1, freeAtMs - nowMs)) };
  }

  /** Takes permits from the store for the waiting callers, and records a shortage if some get none. */
  async #ask(): Promise<void> {
    await Promise.resolve(); // Callers in the same tick share the request.
    const { rate, perMs } = this.#shared;
    this.#plan();
    const checkDeadline = this.#deadline();
    for (let isFresh = false; ; checkDeadline()) {
      const nowMs = this.#now();
      const counted = this.#counted(nowMs);
      const free = Math.max(0, rate - countOf(counted));
      const { served, isShort } = demandOf(this.#waiting, free);
      // An outdated copy must not refuse a caller: other processes may have returned permits.
      if (isShort && !isFresh) {
        await this.#read();
        isFresh = true;
        continue;
      }
      const reserved = isShort ? 0 : this.#countToReserve(free - served);
      const useMs = this.#useMs(reserved > 0);
      if (await this.#learnAges()) continue;
      this.#full = isShort ? this.#shortageOf(counted, free - served, nowMs, useMs) : null;
      const count = served + reserved;
      if (count <= 0) return;
      const nonce = drawNonce(this.#shared.context.runtime.prng);
      const endMs = nowMs + useMs + perMs;
      const taken = { count, revision: THIS_WRITE, useMs, nonce, endMs };
      if (await this.#write([...counted, taken], checkDeadline)) return;
      isFresh = true; // A failed write returns the current value.
    }
  }

  /**
   * How many permits to take in advance, so that later callers need no request.
   * @param spare the permits that remain free after the waiting callers are served
   */
  #countToReserve(spare: number): number {
    const { rate, isExact } = this.#shared;
    if (isExact) return 0;
    const countMax = Math.floor(Math.min(rate * AHEAD_PART, spare * SPARE_PART));
    return Math.max(0, Math.min(this.#ahead, countMax));
  }

  /** Lets this process refuse callers without a request, at most until the first permits become free. */
  #shortageOf(
    counted: readonly CountedPermits[],
    free: number,
    nowMs: number,
    useMs: number,
  ): Shortage {
    const returns = counted.toSorted((a, b) => a.endMs - b.endMs);
    const firstReturnMs = returns[0]?.endMs ?? nowMs;
    const validMs = Math.max(useMs, Math.min(FULL_MS_MAX, this.#shared.perMs * USE_PART));
    return { untilMs: Math.min(firstReturnMs, nowMs + validMs), free, returns };
  }

  /** Doubles the reservation if the last one ran out early, and otherwise reduces it to what was used. */
  #plan(): void {
    if (this.#own === null) return;
    const { used, untilMs } = this.#own;
    this.#ahead =
      this.#now() < untilMs ? Math.max(1, 2 * this.#ahead) : Math.min(this.#ahead, used - 1);
  }

  #useMs(isAhead: boolean): number {
    const aheadMs = isAhead ? this.#shared.perMs * USE_PART : 0;
    // Doubling gives few distinct values, and only entries with equal values are merged.
    let useMs = USE_MS_MIN;
    while (useMs < USE_ROUND_TRIPS * this.#roundTripMs) useMs *= 2;
    return Math.ceil(Math.max(useMs, aheadMs));
  }

  /** The entries that count now. This process's own entry counts only with what was used, from the last use. */
  #counted(nowMs: number): CountedPermits[] {
    const { times, leases, perMs } = this.#shared;
    const own = this.#own;
    const { leaseId } = this.#seen;
    return this.#seen.taken.flatMap((permits) => {
      const writtenMs = times.writtenBy(permits.revision);
      const { leaseAgeMs = Number.POSITIVE_INFINITY } = permits;
      const endMs = Math.min(
        writtenMs + (permits.useMs + perMs) * DRIFT,
        leases.timeAtAge(leaseId, leaseAgeMs),
      );
      if (own === null || permits.nonce !== own.nonce) {
        return endMs <= nowMs ? [] : [{ ...permits, endMs }];
      }
      const ownEndMs = own.lastUsedMs + perMs * DRIFT;
      if (own.used === 0 || ownEndMs <= nowMs) return [];
      const used = { ...permits, count: own.used, nonce: "", endMs: ownEndMs };
      // Other processes count from this write or from the end of `useMs`, whichever is earlier.
      return nowMs - writtenMs < permits.useMs
        ? [{ ...used, revision: THIS_WRITE, useMs: 0 }]
        : [used];
    });
  }

  /**
   * Requests the age of the key's lease if permits may be much older than this process can tell from revisions.
   * @returns whether it learned something
   * @throws ConclaveError
   */
  async #learnAges(): Promise<boolean> {
    const { times, leases, perMs } = this.#shared;
    const toleratedMs = Math.max(ROUNDING_MS, (perMs * USE_PART) / 2);
    const isOld = ({ revision, leaseAgeMs }: TakenPermits) =>
      leaseAgeMs !== undefined &&
      revision !== THIS_WRITE &&
      times.uncertaintyMs(revision) > toleratedMs;
    const hasOld = this.#counted(this.#now()).some(isOld);
    return hasOld && leases.learnAge(this.#seen.leaseId);
  }

  async #read(): Promise<void> {
    const { context, limits, times } = this.#shared;
    const sentAtMs = this.#now();
    const request = rangeRequest(context.namespace, { key: this.#key }, {});
    const response = await context.transport.call(KV.Range, request, "read", limits);
    const revision = response.header?.revision ?? 0;
    const { items } = rangeResult(context.namespace, response, revision);
    times.note(revision, sentAtMs, this.#now());
    this.#see(items[0] ?? null);
  }

  #see(pair: Pick<KeyValue, "modRevision" | "leaseId" | "text"> | null): void {
    const { modRevision, leaseId } = pair ?? NOTHING;
    const taken = pair === null ? [] : decodeTaken(this.#key, pair.text, modRevision);
    this.#seen = { modRevision, leaseId, taken };
  }

  /**
   * Writes the entries, unless the key has changed or it is another process's turn; then it reads the key. A write with new
   * permits is resent if its response is lost, and recognizes its own first attempt by the nonce.
   * @returns whether the entries were written
   */
  async #write(taken: readonly CountedPermits[], checkDeadline: () => number): Promise<boolean> {
    const { context, times, leases, perMs, limits } = this.#shared;
    if (this.#own !== null) this.#own.left = 0; // Before any await: `taken` gives up the unused permits.
    const lifeMs = (perMs + Math.max(0, ...taken.map(({ useMs }) => useMs))) * DRIFT;
    const { leaseId, askedAtMs } = await leases.lasting(lifeMs);
    const sentAtMs = this.#now();
    const isFresh = ({ revision, nonce }: TakenPermits) => revision === THIS_WRITE && nonce !== "";
    const fresh = taken.find(isFresh);
    const dated = taken.map((permits) =>
      permits === fresh ? { ...permits, endMs: sentAtMs + permits.useMs + perMs } : permits,
    );
    const value = encodeTaken(merged(dated, this.#shared), askedAtMs);
    const write: Op<unknown> =
      taken.length === 0 ? op.delete(this.#key) : op.put(this.#key, value, { leaseId });
    const txn = context
      .txn()
      .if(compare({ key: this.#key }).modRevision.eq(this.#seen.modRevision), this.#queue.isFirst)
      .then(write, ...this.#queue.leaveOps)
      .else(op.get(this.#key));
    const onFailure = (error: unknown): null => {
      leases.forget(leaseId);
      if (hasCode(error, "LEASE_NOT_FOUND")) return null;
      throw error;
    };
    const effect = fresh === undefined ? "once" : "idempotent";
    const result = await txn.commitAs(effect, limits).catch(onFailure);
    if (result === null) return false;
    const atMs = this.#now();
    times.note(result.revision, sentAtMs, atMs);
    // One long block must not prolong the next permits. If blocks repeat, they need the time.
    const tookMs = Math.min(atMs - sentAtMs, Math.max(limits.timeoutMs, 2 * this.#roundTripMs));
    this.#roundTripMs = Math.max(tookMs, this.#roundTripMs * 0.9);
    if (!result.succeeded) {
      this.#see(result.results[0]);
      const isWritten = ({ nonce }: TakenPermits) => nonce !== "" && nonce === fresh?.nonce;
      if (!this.#seen.taken.some(isWritten)) {
        await this.#onConflict(leaseId, checkDeadline).catch(onFailure);
        return false;
      }
    } else {
      this.#see(taken.length === 0 ? null : { modRevision: result.revision, leaseId, text: value });
      this.#queue.onWritten();
    }
    this.#own = fresh ? ownOf(fresh, sentAtMs) : null;
    return true;
  }

  async #onConflict(leaseId: bigint, checkDeadline: () => number): Promise<void> {
    this.#conflicts += 1;
    if (this.#conflicts < CONFLICTS_MAX) return;
    const { times, limits } = this.#shared;
    const sentAtMs = this.#now();
    const options = { leaseId, roundTripMs: this.#roundTripMs, limits };
    const { pair, revision } = await this.#queue.waitForTurn(this.#key, options, checkDeadline);
    times.note(revision, sentAtMs, this.#now());
    this.#see(pair);
  }
}

/** Serves the callers in order, and skips those that ask for more than is left. */
function demandOf(callers: Iterable<{ readonly count: number }>, free: number): Demand {
  let served = 0;
  let isShort = false;
  for (const { count } of callers) {
    if (served + count <= free) served += count;
    else isShort = true;
  }
  return { served, isShort };
}

function ownOf({ nonce, count, useMs }: TakenPermits, sentAtMs: number): Own {
  return { nonce, untilMs: sentAtMs + useMs, used: 0, left: count, lastUsedMs: 0 };
}

/** The entries without the `count` permits that were used last. */
function without(counted: readonly CountedPermits[], count: number): CountedPermits[] {
  let left = count;
  return [...counted]
    .sort((a, b) => b.endMs - a.endMs)
    .map((permits) => {
      const given = permits.nonce === "" ? Math.min(left, permits.count) : 0;
      left -= given;
      return { ...permits, count: permits.count - given };
    })
    .filter((permits) => permits.count > 0);
}

/** When `count` more permits are free. Requires: `returns` are ordered by time. */
function returnOf(count: number, returns: readonly CountedPermits[]): number {
  let free = 0;
  for (const permits of returns) {
    free += permits.count;
    if (free >= count) return permits.endMs;
  }
  return returns.at(-1)?.endMs ?? 0;
}
