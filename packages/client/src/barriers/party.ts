import { EventType, type Event as WireEvent } from "@conclave/wire";
import { inDoubt, OperationLimit, pause } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { ConclaveError, type Outcome } from "../errors.ts";
import { compare } from "../kv/compare.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { textOf } from "../kv/keys.ts";
import { op, type RangeResult } from "../kv/op.ts";
import { discardEntry } from "../ownership/cleanup.ts";
import { abandon, type Creation, entryKey, queuePrefix, sendCreation } from "../ownership/entry.ts";
import { disagreementError } from "../ownership/order.ts";
import { Backoff, FOREGROUND_DELAY, isOutage, isUncertain, retry } from "../retry.ts";
import { drawNonce } from "../runtime.ts";
import { assertHadSpace, isFull } from "../session/full-store.ts";
import type { Session } from "../session/session.ts";
import { onFirst, untilEvent } from "../watch/until-event.ts";
import {
  type Arrival,
  arrivalOf,
  arrivalsAmong,
  arrivalText,
  arrivedBetween,
  type Glance,
  type GlanceResults,
  glanceOf,
  glanceReads,
  Roster,
  type Round,
  type Rounds,
  readBefore,
  readFront,
  roundsKey,
  type Step,
} from "./rounds.ts";

const TRIP_UNKNOWN = "whether the barrier tripped could not be found out";

/** Where a party stands, and for whom. */
export interface PartyTerms {
  readonly name: string;
  readonly parties: number;
  readonly session: Session;
  /** Whether to go on trying to arrive while the cluster is away, until the signal aborts. */
  readonly isPatient: boolean;
}

/** A party whose key is there. */
interface Arrived {
  readonly arrival: Arrival;
  /** Of its key. */
  readonly leaseId: bigint;
  /** The generation that had ended when it arrived. */
  readonly after: number;
  /** Whether an attempt to create the key was answered by silence, so that it may come late. */
  readonly wasUncertain: boolean;
  readonly glance: Glance;
}

/**
 * Puts a party's key.
 * @throws ConclaveError (FAILED_PRECONDITION: those before it wait for another number of parties), SessionLostError,
 *   or the signal's reason, with outcome `"unknown"` if the others may have counted on this party. The key is gone then,
 *   or will be.
 */
export async function arrive(
  context: ClientContext,
  terms: PartyTerms,
  signal: AbortSignal,
): Promise<Arrived> {
  const { name, parties, session, isPatient } = terms;
  const { runtime } = context;
  const persist = <Result>(step: () => Promise<Result>) =>
    isPatient ? retry(runtime, { signal }, step) : step();
  const leaseId = await persist(() => session.open({ signal }));
  const key = entryKey(name, leaseId, drawNonce(runtime.prng));
  let isUnderWay = false;
  const creation: Creation = { session, leaseId, wasUncertain: false, inFlight: null };
  let refusal: unknown = null;
  const backoff = new Backoff(runtime.prng, FOREGROUND_DELAY.minMs, FOREGROUND_DELAY.maxMs);
  try {
    const before = await persist(() => readBefore(context, name, { signal }));
    let { rounds, roundsRevision } = before;
    const after = rounds.generation;
    assertAgreement(name, { key, revision: Number.POSITIVE_INFINITY, parties }, before.first);
    for (;;) {
      try {
        isUnderWay = true;
        // Guarded by the rounds, so that a request that comes late, when this party has gone on, is no party.
        const isSame = compare({ key: roundsKey(name) }).modRevision.eq(roundsRevision);
        const reads = glanceReads(name, key, rounds);
        const txn = context.txn();
        // A full store refuses every transaction that may write.
        const arriving = isFull(refusal)
          ? txn.then(...reads)
          : txn
              .if(compare({ key }).absent(), isSame)
              .then(op.put(key, arrivalText(parties), { leaseId }), ...reads)
              .else(...reads);
        const { results } = await sendCreation<{ readonly results: readonly unknown[] }>(
          creation,
          (options) => arriving.commit(options),
          signal,
        );
        isUnderWay = false;
        const glance = glanceOf(name, results.slice(-reads.length) as unknown as GlanceResults);
        ({ rounds, roundsRevision } = glance);
        if (glance.own === null) {
          assertHadSpace(refusal);
          continue; // A round ended meanwhile.
        }
        const arrival = { key, revision: glance.own.createRevision, parties };
        assertAgreement(name, arrival, glance.first);
        return { arrival, leaseId, after, wasUncertain: creation.wasUncertain, glance };
      } catch (error) {
        // The same key again: two arrivals cannot come of it.
        const mayAskAgain = isUncertain(error) || (isPatient && isOutage(error));
        if (!mayAskAgain || signal.aborted) throw error;
        creation.wasUncertain ||= isUncertain(error);
        refusal = error;
        await pause(runtime.clock, backoff.nextDelayMs(), signal);
      }
    }
  } catch (error) {
    const reason = abandon(context, creation, [key], signal, error);
    throw isUnderWay && (signal.aborted || isUncertain(error))
      ? inDoubt(reason, TRIP_UNKNOWN)
      : reason;
  }
}

/** @throws ConclaveError FAILED_PRECONDITION */
function assertAgreement(name: string, own: Arrival, first: Arrival | null): void {
  if (first === null || first.revision > own.revision || first.parties === own.parties) return;
  throw disagreementError(name, `it is for ${first.parties} parties, not for ${own.parties}`);
}

/** How long one who gives up may take to learn whether the barrier has tripped meanwhile, ms. */
const GIVE_UP_MS = 1_000;
/** Keys that are read to find one party that has not left, at first: other barriers below the name may lie among them. Count. */
const LEFT_MIN = 8;

/**
 * One party of a cyclic barrier, from its arrival until it leaves: a key on its session's lease, of the same form as a
 * lock's. A round is ended by one write to the key of the rounds, guarded by the write before it; so all parties agree on
 * how it ended, whatever each of them saw.
 *
 * The first of a round watches all others, and breaks the round when one of them goes. The others watch the first, so that
 * their work does not grow with their number. Whoever may be the last looks at all once, and trips the barrier if it is.
 */
export class Party {
  readonly #context: ClientContext;
  readonly #terms: PartyTerms;
  readonly #own: Arrival;
  readonly #leaseId: bigint;
  readonly #wasUncertain: boolean;
  readonly #after: number;
  readonly #roster: Roster;
  #glance: Glance;
  /** Whoever arrived first of those who wait now. Null: it watches all by itself, for it is the first, or does not see who is. */
  #first: Arrival | null = null;

  constructor(context: ClientContext, terms: PartyTerms, arrived: Arrived) {
    this.#context = context;
    this.#terms = terms;
    this.#own = arrived.arrival;
    this.#leaseId = arrived.leaseId;
    this.#wasUncertain = arrived.wasUncertain;
    this.#after = arrived.after;
    this.#glance = arrived.glance;
    this.#roster = new Roster(arrived.arrival);
    this.#beginRound();
  }

  get session(): Session {
    return this.#terms.session;
  }

  /** Whether it was the last to arrive of a round that tripped. Exactly one party is. */
  isLastOf(round: Round): boolean {
    return this.#own.revision === round.upTo;
  }

  /**
   * Waits until its round has ended.
   * @throws ConclaveError BARRIER_BROKEN if its key was deleted; the signal's reason
   */
  async untilRoundEnded(signal: AbortSignal): Promise<Round> {
    await this.#lookAtAll(signal);
    for (;;) {
      if (this.#glance.own === null) this.session.renewNow(); // Its lease may have gone, and the key with it.
      const round = this.#ownRound();
      if (round !== null) return this.#assertCounted(round);
      if (this.#glance.own === null) throw this.#broken("its key was deleted", "not-applied");
      const step = this.#roster.nextStep(this.#glance.revision);
      if (step.kind === "wait") await this.#untilNews(signal);
      else await this.#end(step, signal);
      await this.#look(signal);
    }
  }

  /**
   * Breaks its round, for it waits no longer because of `reason`, and leaves.
   * @param telling ends with that reason as the caller is to see it; it is found out beside the breaking
   * @returns the round if it tripped all the same
   * @throws what `telling` ended with, with the outcome `"unknown"` if it could not be found out whether the barrier tripped
   */
  async giveUp(reason: unknown, telling: Promise<unknown>): Promise<Round> {
    const { clock } = this.#context.runtime;
    using limit = new OperationLimit(clock, "giving up", { timeoutMs: GIVE_UP_MS });
    limit.alsoEndWith(this.session.signal);
    let round: Round | null;
    try {
      round = await this.#breakRound(limit.signal);
    } catch {
      this.leave();
      const error = await telling;
      throw reason === this.session.signal.reason ? error : inDoubt(error, TRIP_UNKNOWN);
    }
    if (round?.tripped && this.#glance.own !== null) return round;
    this.leave();
    const error = await telling;
    throw round?.tripped ? inDoubt(error, TRIP_UNKNOWN) : error;
  }

  /** Takes its key away, in the background. */
  leave(): void {
    const footing = { session: this.session, leaseId: this.#leaseId };
    discardEntry(this.#context, footing, this.#own.key, { again: this.#wasUncertain });
  }

  /** Takes its key away, and waits until nobody of its round is left: for one of them at a time, for they leave together. */
  async untilAllLeft(round: Round, signal: AbortSignal): Promise<void> {
    const { runtime, kv } = this.#context;
    const { name } = this.#terms;
    const { key } = this.#own;
    const after = this.#glance.rounds.upToBefore(round.generation);
    let limit = LEFT_MIN;
    for (;;) {
      const { results, revision } = await retry(runtime, { signal }, () =>
        this.#context
          .txn()
          .then(op.get(key), arrivedBetween(name, after + 1, round.upTo, limit))
          .commit({ signal }),
      );
      const [own, { items, more }] = results as [KeyValue | null, RangeResult];
      const [left] = arrivalsAmong(name, items);
      if (own !== null) await settled(kv.delete(key, { signal }));
      else if (left !== undefined) {
        await untilEvent(signal, (resolve, onFailed) => [
          onFirst(this.#context, "delete", left.key, revision + 1, resolve, onFailed),
        ]);
      } else if (more) limit *= 8;
      else return;
    }
  }

  async #breakRound(signal: AbortSignal): Promise<Round | null> {
    for (;;) {
      await this.#look(signal);
      const round = this.#ownRound();
      if (round !== null) return round;
      this.#roster.remove(this.#own.key);
      const step = this.#roster.nextStep(this.#glance.revision);
      if (step.kind !== "break") {
        if (this.#glance.own === null) return null;
        await this.#stepOut(signal);
      } else await this.#end(step, signal);
    }
  }

  /** @throws ConclaveError BARRIER_BROKEN if that is no longer known */
  #ownRound(): Round | null {
    const round = this.#glance.rounds.roundOf(this.#own.revision, this.#after);
    if (round !== "forgotten") return round;
    throw this.#broken(
      "it was cut off for so long that the end of its round is forgotten",
      "unknown",
    );
  }

  /**
   * A key that was deleted while its party could not look counted for nobody, or for a round that has gone on without it.
   * @throws ConclaveError BARRIER_BROKEN
   */
  #assertCounted(round: Round): Round {
    if (!round.tripped || this.#glance.own !== null) return round;
    throw this.#broken("its key was deleted", "unknown");
  }

  #broken(why: string, outcome: Outcome): ConclaveError {
    const message = `${JSON.stringify(this.#terms.name)}: a party cannot go on, for ${why}`;
    return new ConclaveError("BARRIER_BROKEN", outcome, message);
  }

  /** Resolves when the rounds were written, or somebody whom it watches is gone. */
  #untilNews(signal: AbortSignal): Promise<void> {
    const { hub, namespace } = this.#context;
    const rounds = roundsKey(this.#terms.name);
    const first = this.#first;
    const startRevision = this.#glance.revision + 1;
    return untilEvent(signal, (resolve, onFailed) => {
      if (first !== null) {
        const range = namespace.rangeOf({ key: rounds });
        return [
          hub.open({ ...range, startRevision }, { onEvents: resolve, onFailed }),
          onFirst(this.#context, "delete", first.key, startRevision, resolve, onFailed),
        ];
      }
      const onEvents = (events: readonly WireEvent[]) => {
        const news = events.filter((event) => {
          const key = textOf(namespace.strip(event.kv!.key));
          return key === rounds || this.#isLoss(event, key);
        });
        if (news.length > 0) resolve();
      };
      const range = namespace.rangeOf({ prefix: queuePrefix(this.#terms.name) });
      return [hub.open({ ...range, startRevision }, { onEvents, onFailed })];
    });
  }

  /** Takes note of who comes and goes. @returns whether somebody has gone who counted */
  #isLoss({ type, kv }: WireEvent, key: string): boolean {
    if (type === EventType.DELETE) return this.#roster.remove(key);
    const { createRevision, lease: leaseId, value } = kv!;
    const found = { createRevision, leaseId, text: textOf(value) };
    this.#roster.add(arrivalOf(this.#terms.name, key, found));
    return false;
  }

  async #look(signal: AbortSignal): Promise<void> {
    const before = this.#glance;
    this.#glance = await this.#readGlance(before.rounds, signal);
    if (this.#glance.roundsRevision !== before.roundsRevision) {
      if (this.#ownRound() !== null) return;
      // It waits for a later round. Who is first in that, is read from where the last one ended.
      this.#glance = await this.#readGlance(this.#glance.rounds, signal);
      this.#beginRound();
    } else if (this.#first !== null && this.#first.key !== this.#glance.first?.key) {
      this.#roster.remove(this.#first.key);
    }
    await this.#lookAtAll(signal);
  }

  async #readGlance(ended: Rounds, signal: AbortSignal): Promise<Glance> {
    const { name } = this.#terms;
    const { results } = await retry(this.#context.runtime, { signal }, () =>
      this.#context
        .txn()
        .then(...glanceReads(name, this.#own.key, ended))
        .commit({ signal }),
    );
    return glanceOf(name, results as unknown as GlanceResults);
  }

  #beginRound(): void {
    const { first } = this.#glance;
    const isWatched = first?.parties === this.#own.parties && first.key !== this.#own.key;
    this.#first = isWatched ? first : null;
    this.#roster.clear();
    this.#roster.add(this.#first);
    this.#roster.add(this.#own);
  }

  /** Reads who is in the round, if it is the first of it, or may be the last. */
  async #lookAtAll(signal: AbortSignal): Promise<void> {
    const { name, parties } = this.#terms;
    const { rounds, roundsRevision, partiesMax } = this.#glance;
    if (this.#first !== null && partiesMax < parties) return;
    const front = await retry(this.#context.runtime, { signal }, () =>
      readFront(this.#context, name, rounds, parties, signal),
    );
    if (front.roundsRevision !== roundsRevision) return this.#look(signal);
    this.#glance = { ...this.#glance, revision: front.revision };
    this.#roster.takeIn(front);
  }

  /** Goes, unless a round has ended meanwhile, which may be its own. */
  async #stepOut(signal: AbortSignal): Promise<void> {
    const { key } = this.#own;
    const isSame = compare({ key: roundsKey(this.#terms.name) }).modRevision;
    await settled(
      this.#context
        .txn()
        .if(isSame.eq(this.#glance.roundsRevision))
        .then(op.delete(key))
        .commit({ signal }),
    );
  }

  /** Ends the round, unless somebody else has. A lost answer does not matter: the next look tells. */
  async #end(step: Exclude<Step, { kind: "wait" }>, signal: AbortSignal): Promise<void> {
    const key = roundsKey(this.#terms.name);
    const { rounds, roundsRevision } = this.#glance;
    const text = rounds.with(step.upTo, step.kind === "trip").toText();
    await settled(
      this.#context
        .txn()
        .if(compare({ key }).modRevision.eq(roundsRevision))
        .then(op.put(key, text))
        .commit({ signal }),
    );
  }
}

/** Waits for a write whose effect is looked up afterwards. @throws what it would be refused with again */
async function settled(write: Promise<unknown>): Promise<void> {
  try {
    await write;
  } catch (error) {
    if (isFull(error) || !(isUncertain(error) || isOutage(error))) throw error;
  }
}
