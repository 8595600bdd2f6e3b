import { escaped } from "@conclave/base";
import { type ClientContext, sessionFor } from "../../etcd/context.ts";
import type { Session } from "../../etcd/session/session.ts";
import { OwnershipSignal } from "../../lifecycle/ownership-signal.ts";
import { endWithShutdown } from "../../lifecycle/work-context.ts";
import {
  DIAGNOSIS_TIMEOUT_MS,
  isTimeout,
  withDiagnosis,
} from "../../ownership/acquisition/explain-timeout.ts";
import { queuePrefix } from "../../ownership/mutex/order.ts";
import { checkOptions, type Rules } from "../../support/arguments/arguments.ts";
import {
  CALL_RULES,
  type CallOptions,
  type Duration,
  limitsOf,
} from "../../support/arguments/limits.ts";
import { checkSurplus } from "../../support/arguments/surplus.ts";
import { inDoubt, orAborted } from "../../support/async/abort.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import { maybeDeleteRounds } from "./idle-barriers.ts";
import { Party } from "./party.ts";
import { arrivalsAmong, oldestAfter, type Round, Rounds, roundsKey } from "./rounds.ts";
import { stepOf, stepsError } from "./steps.ts";
import { checkCallerName, limiterFor } from "./waits.ts";

/**
 * Options of {@link CyclicBarrier.arriveAndWait} and {@link CyclicBarrier.enter}.
 *
 * @example
 * ```ts
 * const stop = new AbortController(); // aborts when our caller does
 * const own = client.session.fork({ ttl: "5s" }); // the others learn within 5 s that we died
 * const arrive = () =>
 *   client
 *     .barrier("loaded", { parties: 2 })
 *     .arriveAndWait({ session: own, signal: stop.signal, timeout: "1m" });
 * await Promise.all([arrive(), arrive()]);
 * await own.close();
 * ```
 */
export interface ArriveOptions {
  /**
   * Identifies the party, so that it counts once in a generation. If an earlier call with this name
   * is still waiting, that generation is broken, and this call joins the next. It requires a
   * {@link step}. Default: every call is a party.
   */
  readonly by?: string | undefined;
  /**
   * The step of the work that this party has reached. If two parties differ, as after a restart,
   * the barrier does not open, and the calls reject with FAILED_PRECONDITION.
   */
  readonly step?: string | number | undefined;
  /** Cancels the wait, which breaks the generation for the other parties. */
  readonly signal?: AbortSignal | undefined;
  /** Like `signal`, after this time. Default: none; the wait continues through outages while the session lives. */
  readonly timeout?: Duration | undefined;
  /** The session of this party. If it is lost, the generation is broken. Default `"shared"`. */
  readonly session?: "shared" | Session | undefined;
}

/** The result of a wait in which all parties arrived. */
export interface Tripped {
  /**
   * The number of the generation, from 1. Broken generations count too. If the parties give their
   * `step`, it starts again after the barrier has been idle.
   */
  readonly generation: number;
  /** Whether this party arrived last. True for exactly one party, so it can be used to choose one. */
  readonly isLast: boolean;
}

/** The time between entering and leaving together. */
export interface BarrierPhase extends Tripped, AsyncDisposable {
  /** Aborts when the session is lost. The other parties then no longer wait for this one to leave. */
  readonly signal: AbortSignal;
  /** The same signal, under the name that it has on a lock. */
  readonly lost: AbortSignal;
  /**
   * Leaves the phase, and waits until all parties have left or died. It can be called again after a timeout.
   * @throws ConclaveError TIMEOUT, CANCELLED: this party has left, but others may not have
   * @example
   * ```ts
   * const barrier = client.barrier("copy", { parties: 2 });
   * const copy = async (shard: number) => {
   *   const phase = await barrier.enter({ timeout: "1m" });
   *   console.log(`shard ${shard} copied in round ${phase.generation}`, phase.lost.aborted ? "after the barrier broke" : "in time");
   *   await phase.leave({ timeout: "10m" }); // until the other has copied, too
   * };
   * await Promise.all([copy(1), copy(2)]);
   * ```
   */
  leave(options?: CallOptions): Promise<void>;
}

/**
 * A fixed number of parties wait for each other, repeatedly. Each round is a generation. If a party cancels or dies before
 * all have arrived, the generation is broken, its waiters reject, and the next one starts. Created by {@link Client.barrier}
 * with `parties`.
 *
 * The outcomes of recent generations are stored under `<name>/rounds` until {@link remove}. If the
 * parties give their `step`, they delete that key when they close or have been idle for a minute.
 */
export interface CyclicBarrier {
  /**
   * Waits until all parties have arrived.
   * @throws ConclaveError BARRIER_BROKEN if another party cancelled or died; FAILED_PRECONDITION if the waiting parties
   *   expect a different number, or are at different steps; TIMEOUT or CANCELLED, up to a second
   *   late, with outcome `"unknown"` if the other parties may have continued; SessionLostError
   * @example
   * ```ts
   * const parties = [1, 2, 3].map(async (part) => {
   *   // … load a part, then
   *   const { generation, isLast } = await client
   *     .barrier("loaded", { parties: 3 })
   *     .arriveAndWait({ timeout: "1m" });
   *   if (isLast) console.log(`part ${part} was the last of generation ${generation}`);
   * });
   * await Promise.all(parties);
   * ```
   */
  arriveAndWait(options?: ArriveOptions): Promise<Tripped>;
  /**
   * Waits until all parties have entered. They also leave together (a double barrier). A party that
   * dies inside counts as having left once its session expires; one that blocks its event loop
   * keeps its phase, like a lock. The phase is left with
   * {@link BarrierPhase.leave}, or by `await using`.
   * @throws as `arriveAndWait` does
   */
  enter(options?: ArriveOptions): Promise<BarrierPhase>;
  /**
   * The number of parties that are waiting now.
   * @throws ConclaveError UNAVAILABLE, TIMEOUT, CANCELLED
   */
  waiting(options?: CallOptions): Promise<number>;
  /**
   * Deletes the stored state of a barrier that is no longer needed.
   * @throws ConclaveError FAILED_PRECONDITION while parties are present. A party of another client
   *   is present until shortly after its call has returned
   * @example
   * ```ts
   * const barrier = client.barrier("end-of-season", { parties: 1 });
   * await barrier.arriveAndWait();
   * console.log(await barrier.waiting()); // 0
   * await barrier.remove();
   * ```
   */
  remove(options?: CallOptions): Promise<void>;
}

const RULES: Rules<ArriveOptions> = { ...CALL_RULES, session: 0, by: 0, step: 0 };
/** The most parties listed in the message of a timeout. Count. */
const NAMED_MAX = 20;

export class NamedCyclicBarrier implements CyclicBarrier {
  readonly #context: ClientContext;
  readonly #name: string;
  readonly #parties: number;
  readonly #limit: ReturnType<typeof limiterFor>;

  constructor(context: ClientContext, name: string, parties: number) {
    this.#context = context;
    this.#name = name;
    this.#parties = parties;
    this.#limit = limiterFor(context, name);
  }

  async arriveAndWait(options: ArriveOptions = {}): Promise<Tripped> {
    checkSurplus(arguments, 1);
    const { party, round } = await this.#arrive(options);
    party.leave();
    return { generation: round.generation, isLast: party.isLastOf(round) };
  }

  async enter(options: ArriveOptions = {}): Promise<BarrierPhase> {
    checkSurplus(arguments, 1);
    const { party, round } = await this.#arrive(options, true);
    // Reading the session's `signal` would keep the promise hook installed after the phase.
    const { internalSignal } = party.session;
    const phase = OwnershipSignal.following(internalSignal);
    const guardedSignal = (): AbortSignal => {
      phase.startGuard();
      return internalSignal;
    };
    let unprotect: (() => void) | null = party.session.protect();
    const end = (): void => {
      party.leave();
      phase[Symbol.dispose]();
      unprotect?.();
      unprotect = null;
    };
    const leave = async (limits: CallOptions = {}) => {
      using limit = this.#limit("leaving", limits);
      try {
        await party.untilAllLeft(round, limit.signal);
      } catch (error) {
        throw inDoubt(error, "this party has left, but others may not have");
      } finally {
        end(); // Even after an error, the others must not wait for this party.
      }
    };
    const entered: BarrierPhase & Disposable = {
      generation: round.generation,
      isLast: party.isLastOf(round),
      get signal() {
        return guardedSignal();
      },
      get lost() {
        return guardedSignal();
      },
      leave,
      [Symbol.asyncDispose]: () => leave(),
      // Without it, `using` would throw at once, and the others would wait for this party for ever.
      [Symbol.dispose]: () => {
        end();
        throw new TypeError(
          "a phase waits for the other parties when it ends; write `await using`",
        );
      },
    };
    return entered;
  }

  async waiting(options: CallOptions = {}): Promise<number> {
    checkSurplus(arguments, 1);
    checkOptions(options, CALL_RULES);
    const name = this.#name;
    const { items } = await this.#context.kv.getAll({ prefix: queuePrefix(name) }, options);
    const stored = items.find(({ keyText }) => keyText === roundsKey(name));
    const { upTo } = Rounds.read(name, stored);
    return arrivalsAmong(name, items).filter(({ revision }) => revision > upTo).length;
  }

  async remove(options: CallOptions = {}): Promise<void> {
    checkSurplus(arguments, 1);
    if (await maybeDeleteRounds(this.#context, this.#name, limitsOf(options))) return;
    const message = `${JSON.stringify(this.#name)}: parties are waiting at the barrier`;
    throw new ConclaveError("FAILED_PRECONDITION", "not-applied", message);
  }

  async #arrive(options: ArriveOptions, isPhase = false): Promise<{ party: Party; round: Round }> {
    const { lifecycle, sessions } = this.#context;
    const session = sessionFor(sessions, options.session);
    using limit = this.#limit("waiting at", options, RULES);
    checkCallerName(options.by);
    const named = { by: options.by, step: stepOf(options) };
    endWithShutdown(lifecycle, limit);
    limit.alsoEndWith(session.internalSignal);
    const moving = isPhase ? sessions.beforeProtecting(session) : null;
    if (moving !== null) await orAborted(moving, limit.signal);
    const party = new Party(this.#context, this.#name, this.#parties, session, named);
    await party.arrive(limit.signal).catch(async (error: unknown) => {
      throw await this.#explained(error, null);
    });
    const { rounds } = party;
    const round = await party.untilRoundEnded(limit.signal).catch(async (error: unknown) => {
      const reason = limit.signal.aborted ? limit.signal.reason : error;
      return party.giveUp(this.#explained(reason, rounds));
    });
    if (round.tripped) return { party, round };
    party.leave();
    const differing =
      named.step === undefined
        ? null
        : await stepsError(this.#context, this.#name, party.rounds, round);
    if (differing !== null) throw differing;
    const what = `generation ${round.generation} of ${JSON.stringify(this.#name)}`;
    const who = party.departed?.who ?? "one of its parties";
    const message = escaped(`${what} is broken: ${who} cancelled or died`);
    throw new ConclaveError("BARRIER_BROKEN", "not-applied", message);
  }

  /** Adds to a timeout which parties have arrived since the last of `rounds`. Null reads them. */
  async #explained(error: unknown, rounds: Rounds | null): Promise<unknown> {
    if (!isTimeout(error)) return error;
    const total = `of ${this.#parties} parties have arrived`;
    return await withDiagnosis(error, async () => {
      if (rounds === null)
        return `${await this.waiting({ timeout: DIAGNOSIS_TIMEOUT_MS })} ${total}`;
      const { items, more } = await this.#context.kv.getAll(
        { prefix: queuePrefix(this.#name) },
        { ...oldestAfter(rounds), limit: NAMED_MAX, timeout: DIAGNOSIS_TIMEOUT_MS },
      );
      const names = arrivalsAmong(this.#name, items).map(({ who }) => who ?? "unknown");
      return `${more ? "more than " : ""}${names.length} ${total}: ${names.join(", ")}`;
    });
  }
}
