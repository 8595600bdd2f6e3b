import { type ByteString, nextBelow, type Timer } from "@conclave/base";
import type { ClientContext } from "../../../etcd/context.ts";
import { compare } from "../../../etcd/kv/compare.ts";
import { op, type RangeResult } from "../../../etcd/kv/op.ts";
import { revokeLease } from "../../../etcd/session/leases.ts";
import { onAbort, pause } from "../../../support/async/abort.ts";
import { type Footprint, isIn } from "../attempt/footprint.ts";
import { RESERVATIONS_MAX, TURN_MS_MAX } from "./limits.ts";
import { type RunningAttempt, untilLost } from "./lost-attempt.ts";
import type { Patience } from "./patience.ts";
import { queuedValue, RESERVED_PREFIX, reservationValue } from "./reservation-format.ts";
import { LIST_RESERVATIONS, Reservations } from "./reservations.ts";

/** How often the lease is renewed before the turn starts. ms */
const RENEWAL_MS = 2_000;
/** The pause between two turns, for the commits that have waited for the first. ms */
const GAP_MS = 100;
/** A commit that was in flight can beat a new turn, so it survives one loss in this time. ms */
const EARLY_LOSS_MS = 500;
/** The pauses after the first turns of a transaction, if they were brief. ms */
const BRIEF_RESTS_MS: readonly number[] = [0, 1_000, 1_000];
/** The same after later turns. ms */
const BRIEF_REST_MS_MAX = 2_000;

interface Written {
  readonly key: string;
  /** Null if the outcome of the last write is unknown. */
  readonly value: string | null;
  readonly createRevision: number;
}

/**
 * A period of up to {@link TURN_MS_MAX} in which a transaction reserves its keys. It starts after
 * the earlier turns on those keys, which would otherwise use up its time. Nobody renews its lease
 * from then on, so it also ends if the process dies, or if the outcome of a request is unknown.
 */
export class Turn {
  /** Infinity until it starts. */
  endsAtMs: number = Number.POSITIVE_INFINITY;
  /** Whether it has started during an earlier turn on its keys, for lack of patience. */
  isOverlapping = false;
  readonly #context: ClientContext;
  readonly #patience: Patience;
  /** The earlier turns of its transaction. */
  readonly #earlierCount: number;
  /** Null until it starts. */
  #timer: Timer | null = null;
  #leaseId: bigint | null = null;
  #written: Written | null = null;
  #startedAtMs = 0;
  #hasLost = false;
  /** What the current attempt has reserved. */
  #reserved: Footprint | null = null;
  /** Ends the checks of the current attempt. */
  #checking: AbortController | null = null;
  #stopWatchingClose: (() => void) | null = null;

  constructor(context: ClientContext, patience: Patience, previous: Turn | null) {
    this.#context = context;
    this.#patience = patience;
    this.#earlierCount = previous === null ? 0 : previous.#earlierCount + 1;
  }

  /** The revision that orders it among other turns, or Infinity until it has one. */
  get rank(): number {
    return this.#written?.createRevision ?? Number.POSITIVE_INFINITY;
  }

  get isOver(): boolean {
    return this.#context.runtime.clock.nowMs() >= this.endsAtMs;
  }

  /** Whether it was given up in the first half of its time. */
  get wasBrief(): boolean {
    return this.endsAtMs - this.#startedAtMs < TURN_MS_MAX / 2;
  }

  /** When its transaction may take another turn. A single plain write should not delay it. */
  get nextAtMs(): number {
    const restMs = this.wasBrief
      ? (BRIEF_RESTS_MS[this.#earlierCount] ?? BRIEF_REST_MS_MAX)
      : this.endsAtMs - this.#startedAtMs;
    return this.endsAtMs + restMs;
  }

  /** Ends the turn while a long body is still running, if that has already lost. */
  onAttempt(attempt: RunningAttempt): void {
    if (this.#reserved === null) return;
    this.#checking = new AbortController();
    untilLost(this.#context, attempt, this.#reserved, this.#checking.signal).then(
      () => this.#giveUp(),
      () => {}, // The commit will show it.
    );
  }

  /**
   * Ends the turn if an attempt has lost to a writer that does not respect it.
   * @param key a key that has changed, if one is known
   */
  onLoss(key: ByteString | null, footprint: Footprint): void {
    this.#checking?.abort();
    if (this.#reserved === null) return;
    const suspects = key === null ? [...footprint.keys, ...footprint.prefixes] : [key];
    if (!suspects.every((each) => isIn(this.#reserved!, each))) return;
    const nowMs = this.#context.runtime.clock.nowMs();
    if (this.#hasLost || nowMs > this.#startedAtMs + EARLY_LOSS_MS) this.#giveUp();
    this.#hasLost = true;
  }

  /**
   * Reserves a footprint in place of the previous one, and waits for earlier turns on `keys`.
   * @returns false if that footprint is reserved already
   * @throws ConclaveError
   */
  async maybeReserve(
    footprint: Footprint,
    keys: readonly ByteString[],
    signal: AbortSignal,
  ): Promise<boolean> {
    const value = reservationValue(footprint);
    if (value === this.#written?.value) return false;
    if (this.#timer === null && !(await this.#maybeStart(value, keys, signal))) return true;
    const listing = await this.#maybeWrite(value, signal);
    if (listing === null) return true;
    this.#reserved = footprint;
    const reservations = this.#context.singleton(Reservations);
    const contender = { keys, rank: this.rank, patience: this.#patience };
    const hasWaited = await reservations.maybeWait(listing, contender, this.endsAtMs, signal);
    this.isOverlapping = !hasWaited && reservations.isBlocked(contender);
    return true;
  }

  /** Never rejects. */
  async end(): Promise<void> {
    const leaseId = this.#leaseId;
    this.#timer?.cancel();
    this.#leaseId = null;
    this.#written = null;
    this.#reserved = null;
    this.#checking?.abort();
    this.#stopWatchingClose?.();
    if (leaseId !== null) await revokeLease(this.#context.transport, leaseId);
  }

  #giveUp(): void {
    this.endsAtMs = Math.min(this.endsAtMs, this.#context.runtime.clock.nowMs());
    void this.end();
  }

  /** Queues behind the earlier turns on `keys`. If that fails, it can be called again. */
  async #maybeStart(
    value: string,
    keys: readonly ByteString[],
    signal: AbortSignal,
  ): Promise<boolean> {
    const { clock } = this.#context.runtime;
    const reservations = this.#context.singleton(Reservations);
    // A body may outlast its client.
    this.#stopWatchingClose = onAbort(this.#context.closed, () => void this.end());
    try {
      let listing = await this.#maybeWrite(queuedValue(value), signal);
      if (listing === null) return false;
      const contender = { keys, rank: this.rank, patience: this.#patience, isQueued: true };
      const deadlineMs = clock.nowMs() + listing.items.length * (TURN_MS_MAX + GAP_MS);
      while (clock.nowMs() < deadlineMs) {
        const renewAtMs = clock.nowMs() + RENEWAL_MS;
        if (!(await reservations.maybeWait(listing, contender, renewAtMs, signal))) break;
        listing = await reservations.list(signal);
        await pause(clock, GAP_MS, signal);
        await this.#context.leases.keepAliveOnce(this.#leaseId!, { signal });
      }
      this.#startedAtMs = clock.nowMs();
      this.endsAtMs = this.#startedAtMs + TURN_MS_MAX;
      this.#timer = clock.setTimer(TURN_MS_MAX, () => void this.end(), true);
      return true;
    } finally {
      if (this.#timer === null) void this.end();
    }
  }

  /** @returns the reservations from before the write; null if the slot belongs to another turn */
  async #maybeWrite(value: string, signal: AbortSignal): Promise<RangeResult | null> {
    const context = this.#context;
    this.#leaseId ??= (await context.leases.grant(TURN_MS_MAX, { signal })).leaseId;
    const { key, createRevision } = this.#written ?? {
      key: `${RESERVED_PREFIX}${nextBelow(context.runtime.prng, RESERVATIONS_MAX)}`,
      createRevision: 0,
    };
    // If the response is lost, the turn keeps its rank, or it would wait for its own reservation.
    this.#written &&= { ...this.#written, value: null };
    const { succeeded, revision, results } = await context
      .txn()
      .if(compare({ key }).createRevision.eq(createRevision))
      .then(LIST_RESERVATIONS, op.put(key, value, { leaseId: this.#leaseId }))
      .commitAs("once", { signal, isReroutable: true });
    this.#written = succeeded ? { key, value, createRevision: createRevision || revision } : null;
    return succeeded ? results[0] : null;
  }
}
