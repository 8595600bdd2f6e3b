/**
 * Decides when a transaction with conflicts runs again. None of this affects safety: a commit has
 * the same conditions at every step, and a step that fails is skipped.
 *
 * | after | the transaction | respected by |
 * |---|---|---|
 * | one conflict | queues in its client | the client's transactions that update the same key |
 * | further conflicts | backs off | |
 * | `escalateAfter` | queues for a lock | other transactions that have escalated on that key |
 * | starving | takes a turn: it reserves its keys | every transaction that writes one of them |
 *
 * The lock alone would not stop a transaction that never loses. Turns alone would make every
 * contender read the reservations of all others. A step lets one transaction delay another for
 * `TURN_MS_MAX`, not counting the time that it loses to an expired place of {@link LocalOrder}.
 * {@link Patience} ends the waits of one that has limits.
 *
 * Check any change with `test/simulation/client/contention`, which compares it with the releases.
 */
import { type ByteString, utf8ByteString } from "@conclave/base";
import type { ClientContext } from "../../../etcd/context.ts";
import { onAbort, orAborted, pause } from "../../../support/async/abort.ts";
import { Backoff } from "../../../support/runtime/retry.ts";
import type { Lock } from "../../locks/locks.ts";
import type { CommitRequest, CommitResult } from "../attempt/commit.ts";
import { type Footprint, footprintOf } from "../attempt/footprint.ts";
import type { ResolvedTransactOptions } from "../attempt/options.ts";
import type { Snapshot, SnapshotReader } from "../attempt/reads.ts";
import type { Transaction } from "../attempt/transaction.ts";
import { lockNameOf, maybeAcquire } from "./escalation-lock.ts";
import { TURN_MS_MAX } from "./limits.ts";
import { isOutgrown, LocalOrder, type Place } from "./local-order.ts";
import { type Patience, TIMEOUT_PARTS } from "./patience.ts";
import { Reservations } from "./reservations.ts";
import { Turn } from "./turn.ts";

/** The initial backoff delay. The first retry has no delay. */
const PAUSE_MIN_MS = 4;
const NO_JITTER = { nextUint32: () => 0xffff_ffff };
/** Writes to one key during an attempt, which show that its rivals are much faster. Count. */
const OUTPACED_WRITES = 3;
/** How long a transaction that may only be unlucky retries under the lock, before its turn. ms */
const UNLUCKY_MS_MAX = 2_000;
/** The same after a tenth of its timeout. ms */
const HURRIED_MS_MAX = 100;
/** The same, counting only its bodies. A busy cluster slows these down less than commits. ms */
const UNLUCKY_BODIES_MS_MAX = 400;

export interface Conflict {
  readonly tx: Transaction;
  /** A key that has changed, if one is known. */
  readonly key: ByteString | null;
  /** The current state of what the attempt has read, if it is known. */
  readonly now: Snapshot | null;
  readonly bodyMs: number;
  /** Including the commit. */
  readonly attemptMs: number;
  /** Whether only one more attempt is allowed. */
  readonly isLastRetry: boolean;
}

/** The state of one transaction, until it ends or waits for a condition. */
export class Contention {
  readonly #context: ClientContext;
  readonly #settings: ResolvedTransactOptions;
  readonly #patience: Patience;
  readonly #signal: AbortSignal;
  readonly #order: LocalOrder;
  readonly #backoff: Backoff;
  #conflicts = 0;
  #hasRetriedAtOnce = false;
  /** Kept after it expires, or a transaction that cannot win would keep delaying its client. */
  #place: Place | null = null;
  #hasEscalated = false;
  #lock: Lock | null = null;
  #isLockCrowded = false;
  /** When it counts as starving. Infinity until it has lost under the lock. */
  #starvesAtMs = Number.POSITIVE_INFINITY;
  /** The time of the bodies that have lost under the lock. */
  #lostBodiesMs = 0;
  /** The latest turn, which may have ended. */
  #turn: Turn | null = null;

  constructor(
    context: ClientContext,
    settings: ResolvedTransactOptions,
    patience: Patience,
    signal: AbortSignal,
  ) {
    this.#context = context;
    this.#settings = settings;
    this.#patience = patience;
    this.#signal = signal;
    this.#order = context.singleton(LocalOrder);
    const chance = settings.isJittered ? context.runtime.prng : NO_JITTER;
    this.#backoff = new Backoff(chance, PAUSE_MIN_MS, settings.pauseMaxMs);
  }

  /** Whether it retries under the lock, because it may only be unlucky. */
  get isTurnDeferred(): boolean {
    if (this.#turn !== null || !Number.isFinite(this.#starvesAtMs)) return false;
    return this.#context.runtime.clock.nowMs() < this.#starvesAtMs;
  }

  onAttempt({ reads }: Transaction, reader: SnapshotReader): void {
    if (!this.#hasRetryLimit) this.#turn?.onAttempt({ reads, reader });
  }

  /** Whether to drop the attempt, because it would overtake transactions of its client. */
  mustQueue(tx: Transaction): boolean {
    return !this.#order.isEmpty && this.#mayQueue && this.#order.isTaken(updatedBy(tx));
  }

  /** Commits after the turns of other transactions on the written keys. */
  commit(tx: Transaction, request: CommitRequest): Promise<CommitResult> {
    const rank = this.#turn?.rank ?? Number.POSITIVE_INFINITY;
    const onWait = () => this.#stepAside();
    const contender = { keys: [...tx.writes.keys()], rank, patience: this.#patience, onWait };
    return this.#context.singleton(Reservations).commit(request, contender, this.#signal);
  }

  /** Waits until the next attempt should start. @returns false if there was no wait */
  async maybeWait(conflict: Conflict): Promise<boolean> {
    const { tx, key } = conflict;
    this.#conflicts += 1;
    this.#updatePlace(conflict);
    const place = this.#place;
    if (place?.state === "waiting") {
      const hurry = () => this.#order.leaveIfSlow(place, TIMEOUT_PARTS - 1);
      const stop = onAbort(this.#patience.signal, hurry);
      await orAborted(place.ready.promise, this.#signal).finally(stop);
      return true;
    }
    if (this.#conflicts <= this.#settings.escalateAfter) {
      if (this.#hasRetriedAtOnce) return await this.#backOff();
      this.#hasRetriedAtOnce = true;
      return false;
    }
    if (!this.#hasRetryLimit) this.#turn?.onLoss(key, this.#footprintOf(tx));
    if (this.#turn?.isOverlapping && this.#isLockCrowded && this.#hasOnlyRetryLimit) {
      return await this.#escalateAgain(conflict);
    }
    if (this.#needsTurn(conflict)) {
      const turn = this.#latestTurn();
      if (!turn.isOver) return await this.#reserve(turn, tx);
      if (turn.wasBrief) return false; // A wait for the lock would delay its next turn.
    }
    return this.#lock === null && (await this.#escalate(key));
  }

  /** Without this, the queued transactions would report an outage one after another. */
  onOutage(): void {
    this.#order.clear();
  }

  /** Lets other transactions continue. @returns undefined if that needs no request */
  end(): Promise<unknown> | undefined {
    if (this.#place !== null) {
      if (this.#signal.aborted) this.#order.abandon(this.#place);
      else this.#order.leave(this.#place);
    }
    if (!this.#hasEscalated) return undefined;
    const turnEnded = this.#turn && orAborted(this.#turn.end(), this.#signal);
    return Promise.allSettled([turnEnded, this.#lock?.release()]);
  }

  /** Such a transaction keeps its turn, because it would use up its retries until the next. */
  get #hasRetryLimit(): boolean {
    return Number.isFinite(this.#settings.attemptsMax);
  }

  /** Such a transaction can spend any time to save a retry. */
  get #hasOnlyRetryLimit(): boolean {
    return this.#hasRetryLimit && !this.#settings.isTimeLimited;
  }

  get #mayQueue(): boolean {
    if (this.#patience.isOver) return false;
    return this.#place === null && !this.#hasEscalated;
  }

  #updatePlace({ tx, bodyMs, attemptMs }: Conflict): void {
    const place = this.#place;
    const mayRejoin = place !== null && !this.#hasEscalated && isOutgrown(place, bodyMs);
    if (this.#mayQueue || mayRejoin) this.#place = this.#order.maybeJoin(updatedBy(tx), attemptMs);
    else if (place !== null) this.#order.onConflict(place);
  }

  /** While it waits for the turn on one of its keys, it must not occupy the others. */
  #stepAside(): void {
    if (this.#place?.state !== "running") return;
    this.#order.leave(this.#place);
    if (this.#conflicts < this.#settings.escalateAfter) this.#place = null;
  }

  async #backOff(): Promise<true> {
    await pause(this.#context.runtime.clock, this.#backoff.nextDelayMs(), this.#signal);
    return true;
  }

  async #escalate(key: ByteString | null): Promise<true> {
    this.#hasEscalated = true;
    const name = this.#settings.lockName ?? lockNameOf(key);
    const result = await maybeAcquire(this.#context, name, this.#patience, this.#signal);
    this.#isLockCrowded = result === "crowded";
    if (result !== "crowded") this.#lock = result;
    return this.#lock !== null || (await this.#backOff());
  }

  /** The turns of a crowd defeat each other, and would use up its retries. */
  async #escalateAgain({ tx, key, isLastRetry }: Conflict): Promise<true> {
    void this.#turn?.end();
    this.#turn = null;
    await this.#escalate(key);
    if (isLastRetry) await this.#reserve(this.#latestTurn(), tx);
    return true;
  }

  /** Among equal transactions, turns only lower the rate, because each wins sooner or later. */
  #needsTurn({ tx, now, bodyMs, attemptMs }: Conflict): boolean {
    if (!this.#hasEscalated || bodyMs >= TURN_MS_MAX) return false;
    if (this.#turn !== null || this.#hasRetryLimit) return true;
    if (now !== null && tx.reads.writesUntil(now) >= OUTPACED_WRITES) return true;
    if (this.#lock === null) return true; // It has already waited for the lock in vain.
    this.#lostBodiesMs += bodyMs;
    if (this.#lostBodiesMs >= UNLUCKY_BODIES_MS_MAX) return true;
    const nowMs = this.#context.runtime.clock.nowMs();
    const delayMs = this.#patience.isOver ? HURRIED_MS_MAX : UNLUCKY_MS_MAX;
    this.#starvesAtMs = Math.min(this.#starvesAtMs, nowMs + delayMs);
    return nowMs + attemptMs >= this.#starvesAtMs;
  }

  /** A new one if that is due. */
  #latestTurn(): Turn {
    const nowMs = this.#context.runtime.clock.nowMs();
    if (this.#turn === null || nowMs >= this.#turn.nextAtMs) {
      this.#turn = new Turn(this.#context, this.#patience, this.#turn);
    }
    return this.#turn;
  }

  #footprintOf({ reads, writes }: Transaction): Footprint {
    return footprintOf(reads, this.#settings.checksWrites ? writes.keys() : []);
  }

  async #reserve(turn: Turn, tx: Transaction): Promise<boolean> {
    const footprint = this.#footprintOf(tx);
    const keys = [...tx.reads.pairs.keys(), ...tx.writes.keys()];
    return await turn.maybeReserve(footprint, keys, this.#signal).catch(() => this.#backOff());
  }
}

/**
 * Names the keys and ranges that an attempt has read, and changes. Of concurrent attempts with a
 * common name, only one can commit, so ordering them costs no concurrency.
 */
function updatedBy({ reads, writes }: Transaction): readonly string[] {
  const changed = [...writes]
    .filter(([key, { bytes }]) => bytes !== null || reads.pairs.get(key))
    .map(([key]) => key);
  const keys = changed.filter((key) => reads.pairs.has(key));
  const prefixes = [...reads.ranges.keys()]
    .map(utf8ByteString)
    .filter((prefix) => changed.some((key) => key.startsWith(prefix)));
  return [...keys.map((key) => `key ${key}`), ...prefixes.map((prefix) => `range ${prefix}`)];
}
