import type { ClientContext } from "../context.ts";
import { ConclaveError } from "../errors.ts";
import { compare } from "../kv/compare.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { op } from "../kv/op.ts";
import { drawNonce } from "../runtime.ts";
import { DRIFT, type LimitLeases } from "./limit-leases.ts";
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

/** Calls of one process that may wait for permits of one key. Beyond it, `take` is refused with LOCAL_QUEUE_FULL. */
export const WAITING_MAX = 10_000;

/** A process takes this part of the rate ahead at most. */
const AHEAD_PART = 1 / 10;
/** How long permits may be used after they were asked for: those taken ahead for this part of `per`, all for a few round trips at least. */
const USE_PART = 1 / 10;
const USE_ROUND_TRIPS = 2;
const USE_MS_MIN = 50;
/** How long it is believed that nothing is free, if nothing is known to return before: others may give back what they took ahead. ms. */
const FULL_MS_MAX = 1_000;
/** Limits of this length and longer tell new processes how old permits are, by leases, whose age is known to the second. ms. */
const AGED_PER_MS_MIN = 10_000;

/** What the keys of one limiter share. */
export interface LimitTerms {
  readonly context: ClientContext;
  readonly times: RevisionTimes;
  readonly leases: LimitLeases;
  readonly rate: number;
  readonly perMs: number;
  readonly isExact: boolean;
  readonly timeoutMs: number;
}

/** What came of asking for permits, before it is told to users. */
export interface Taken {
  readonly isAllowed: boolean;
  readonly remaining: number;
  readonly retryAfterMs: number;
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
 * The store lists what was taken ({@link TakenPermits}). An entry counts until everything that was used of it is older than `per`, by the
 * clock of whoever looks: its age counts from when the looker knew it to be written, or by the age of the key's lease. The sum of all entries never exceeds the rate. So no
 * interval of the length of `per` has more used permits than that, whatever the time is on any machine.
 */
export class KeyPermits {
  readonly #terms: LimitTerms;
  readonly #key: string;
  #seen: Seen = NOTHING;
  #own: Own | null = null;
  /** When it was found that nothing is free, and until when that is believed. */
  #full: { readonly untilMs: number; readonly returns: readonly CountedPermits[] } | null = null;
  #asking: Promise<void> | null = null;
  #waiting = 0;
  #waitingPermits = 0;
  /** How many permits to take beyond those that are waited for. */
  #ahead = 0;
  #roundTripMs = 0;

  constructor(terms: LimitTerms, key: string) {
    this.#terms = terms;
    this.#key = key;
  }

  /** @throws ConclaveError */
  async take(count: number): Promise<Taken> {
    const known = this.#waiting === 0 ? this.#takeHere(count) : null;
    if (known !== null) return known;
    if (this.#waiting >= WAITING_MAX) {
      const message = `${WAITING_MAX} calls of this client wait for permits of ${JSON.stringify(this.#key)}`;
      throw new ConclaveError("LOCAL_QUEUE_FULL", "not-applied", message);
    }
    this.#waiting += 1;
    this.#waitingPermits += count;
    try {
      for (;;) {
        await this.#inTurn(() => this.#ask());
        const taken = this.#takeHere(count);
        if (taken !== null) return taken;
      }
    } finally {
      this.#waiting -= 1;
      this.#waitingPermits -= count;
    }
  }

  /** Gives permits back that were used, the last ones first. @throws ConclaveError */
  async giveBack(count: number): Promise<void> {
    while (this.#asking !== null) await this.#asking.catch(() => {});
    await this.#inTurn(async () => {
      const own = this.#own;
      const ofOwn = Math.min(count, own?.used ?? 0);
      if (own !== null) own.used -= ofOwn;
      const end = this.#limit();
      while (!(await this.#write(without(this.#counted(this.#now()), count - ofOwn)))) end();
    });
  }

  /** How many are free now. Takes none. @throws ConclaveError */
  async free(): Promise<{ readonly count: number; readonly nextAfterMs: number }> {
    while (this.#asking !== null) await this.#asking.catch(() => {});
    await this.#inTurn(async () => {
      await this.#read();
      await this.#learnAges();
    });
    const nowMs = this.#now();
    const counted = this.#counted(nowMs);
    const count = Math.max(0, this.#terms.rate - countOf(counted));
    const nextMs = Math.min(...counted.map(({ endMs }) => endMs));
    return { count, nextAfterMs: count > 0 ? 0 : nextMs - nowMs };
  }

  #now(): number {
    return this.#terms.context.runtime.clock.nowMs();
  }

  /** Throws TIMEOUT when called after the time that a call may take: others may write the key first again and again. */
  #limit(): () => void {
    const { timeoutMs } = this.#terms;
    const untilMs = this.#now() + timeoutMs;
    return () => {
      if (this.#now() < untilMs) return;
      const message = `taking permits of ${JSON.stringify(this.#key)} took longer than ${timeoutMs} ms`;
      throw new ConclaveError("TIMEOUT", "not-applied", message);
    };
  }

  /** One request at a time: those of one process would only run into each other. */
  #inTurn(act: () => Promise<void>): Promise<void> {
    this.#asking ??= act().finally(() => {
      this.#asking = null;
    });
    return this.#asking;
  }

  /** From what is known here; null if the server has to be asked. */
  #takeHere(count: number): Taken | null {
    const nowMs = this.#now();
    const own = this.#own;
    if (own !== null && own.left >= count && nowMs < own.untilMs) {
      own.left -= count;
      own.used += count;
      own.lastUsedMs = nowMs;
      const free = this.#terms.rate - countOf(this.#seen.taken) + own.left;
      return { isAllowed: true, remaining: Math.max(0, free), retryAfterMs: 0 };
    }
    if (this.#full === null || nowMs >= this.#full.untilMs) return null;
    const remaining = own !== null && nowMs < own.untilMs ? own.left : 0;
    const freeAtMs = returnOf(count - remaining, this.#full.returns);
    return { isAllowed: false, remaining, retryAfterMs: Math.max(1, freeAtMs - nowMs) };
  }

  async #ask(): Promise<void> {
    await Promise.resolve(); // Who asks in the same turn is served with it.
    const { rate, perMs, isExact } = this.#terms;
    this.#plan();
    const checkLimit = this.#limit();
    for (let isFresh = false; ; checkLimit()) {
      const nowMs = this.#now();
      const counted = this.#counted(nowMs);
      const free = rate - countOf(counted);
      const wanted = this.#waitingPermits;
      const spare = Math.floor((free - wanted) / 4); // What is scarce stays for all.
      const ahead = isExact ? 0 : Math.min(this.#ahead, Math.floor(rate * AHEAD_PART), spare);
      const count = Math.min(free, wanted + Math.max(0, ahead));
      const useMs = this.#useMs(count > wanted);
      if (free < wanted && !isFresh) {
        await this.#read();
        isFresh = true;
        continue;
      }
      if (await this.#learnAges()) continue;
      const returns = [...counted].sort((a, b) => a.endMs - b.endMs);
      const [first] = returns;
      const believedMs = Math.max(useMs, Math.min(FULL_MS_MAX, perMs * USE_PART));
      const untilMs = Math.min(first?.endMs ?? nowMs, nowMs + believedMs);
      this.#full = free < wanted ? { untilMs, returns } : null;
      if (count <= 0) return;
      const nonce = drawNonce(this.#terms.context.runtime.prng);
      const endMs = nowMs + useMs + perMs;
      const taken = { count, revision: THIS_WRITE, useMs, nonce, endMs };
      if (await this.#write([...counted, taken])) return;
      isFresh = true; // For the answer had what is there.
    }
  }

  /** Takes twice as much ahead as the last time if that was used up early, and what was used of it if not. */
  #plan(): void {
    if (this.#own === null) return;
    const { used, untilMs } = this.#own;
    this.#ahead =
      this.#now() < untilMs ? Math.max(1, 2 * this.#ahead) : Math.min(this.#ahead, used - 1);
  }

  #useMs(isAhead: boolean): number {
    const aheadMs = isAhead ? this.#terms.perMs * USE_PART : 0;
    return Math.ceil(Math.max(USE_MS_MIN, aheadMs, USE_ROUND_TRIPS * this.#roundTripMs));
  }

  /** What counts at the moment of a write. Of what this process has, only what it used, and from the time at which it did. */
  #counted(nowMs: number): CountedPermits[] {
    const { times, leases, perMs } = this.#terms;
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
      // For others, who do not know when: since this write, or within the time that it had, whichever is over first.
      return nowMs - writtenMs < permits.useMs
        ? [{ ...used, revision: THIS_WRITE, useMs: 0 }]
        : [used];
    });
  }

  /**
   * Has the server tell how old those permits are that may have been written long before this process looked.
   * @returns whether that is new
   * @throws ConclaveError
   */
  async #learnAges(): Promise<boolean> {
    const { times, leases, timeoutMs } = this.#terms;
    const isOld = ({ revision, leaseAgeMs }: TakenPermits) =>
      leaseAgeMs !== undefined && times.isBeforeFirst(revision);
    const hasOld = this.#counted(this.#now()).some(isOld);
    return hasOld && leases.learnAge(this.#seen.leaseId, timeoutMs);
  }

  async #read(): Promise<void> {
    const { context, timeoutMs, times } = this.#terms;
    const sentAtMs = this.#now();
    const { items, revision } = await context.kv.getAll({ key: this.#key }, { timeout: timeoutMs });
    times.note(revision, sentAtMs, this.#now());
    this.#see(items[0] ?? null);
  }

  #see(pair: KeyValue | null): void {
    this.#seen =
      pair === null
        ? NOTHING
        : {
            modRevision: pair.modRevision,
            leaseId: pair.leaseId,
            taken: decodeTaken(this.#key, pair.text, pair.modRevision),
          };
  }

  /**
   * Writes what is taken, unless the key has changed since it was last seen; then it is seen as it is. With new permits it is sent again on
   * doubt: an attempt that finds their nonce was made by the one before.
   * @returns whether it is written
   */
  async #write(taken: readonly CountedPermits[]): Promise<boolean> {
    const { context, times, leases, perMs, timeoutMs } = this.#terms;
    const lifeMs = (perMs + Math.max(0, ...taken.map(({ useMs }) => useMs))) * DRIFT;
    const lease = taken.length === 0 ? null : await leases.lasting(lifeMs, timeoutMs);
    const leaseId = lease?.leaseId ?? 0n;
    const sentAtMs = this.#now();
    const isFresh = ({ revision, nonce }: TakenPermits) => revision === THIS_WRITE && nonce !== "";
    const fresh = taken.find(isFresh);
    const dated = taken.map((permits) =>
      permits === fresh ? { ...permits, endMs: sentAtMs + permits.useMs + perMs } : permits,
    );
    const leaseAskedAtMs = perMs < AGED_PER_MS_MIN ? null : (lease?.askedAtMs ?? null);
    const value = encodeTaken(merged(dated, perMs), leaseAskedAtMs);
    const txn = context
      .txn()
      .if(compare({ key: this.#key }).modRevision.eq(this.#seen.modRevision))
      .then(taken.length === 0 ? op.delete(this.#key) : op.put(this.#key, value, { leaseId }))
      .else(op.get(this.#key));
    // If the answer is lost, the rest of them may count as free for others.
    if (this.#own !== null) this.#own.left = 0;
    let result: Awaited<ReturnType<typeof txn.commit>>;
    try {
      result = await txn.commitAs(fresh === undefined ? "once" : "idempotent", { timeoutMs });
    } catch (error) {
      leases.forget(leaseId);
      if (error instanceof ConclaveError && error.code === "LEASE_NOT_FOUND") return false;
      throw error;
    }
    const atMs = this.#now();
    times.note(result.revision, sentAtMs, atMs);
    this.#roundTripMs = Math.max(atMs - sentAtMs, this.#roundTripMs * 0.9);
    if (!result.succeeded) {
      this.#see(result.results[0]);
      const isWritten = ({ nonce }: TakenPermits) => nonce !== "" && nonce === fresh?.nonce;
      if (!this.#seen.taken.some(isWritten)) return false;
    } else if (taken.length === 0) {
      this.#seen = NOTHING;
    } else {
      const { revision } = result;
      this.#seen = {
        modRevision: revision,
        leaseId,
        taken: decodeTaken(this.#key, value, revision),
      };
    }
    this.#own = fresh
      ? {
          nonce: fresh.nonce,
          untilMs: sentAtMs + fresh.useMs,
          used: 0,
          left: fresh.count,
          lastUsedMs: 0,
        }
      : null;
    return true;
  }
}

/** Less `count` permits, of the last that were used. */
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

/** When so many are free. `returns` are in the order of time. */
function returnOf(count: number, returns: readonly CountedPermits[]): number {
  let free = 0;
  for (const permits of returns) {
    free += permits.count;
    if (free >= count) return permits.endMs;
  }
  return returns.at(-1)?.endMs ?? 0;
}
