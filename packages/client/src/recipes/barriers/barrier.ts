import { type Event, EventType } from "@conclave/wire";
import { type ClientContext, sessionFor } from "../../etcd/context.ts";
import { asOutcome, type Comparison, compare } from "../../etcd/kv/compare.ts";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { textOf } from "../../etcd/kv/keys.ts";
import { type Op, op } from "../../etcd/kv/op.ts";
import { assertHadSpace } from "../../etcd/session/full-store.ts";
import type { Session } from "../../etcd/session/session.ts";
import { refuseInBody } from "../../lifecycle/transaction-body.ts";
import { DIAGNOSIS_TIMEOUT_MS } from "../../ownership/acquisition/explain-timeout.ts";
import { checkOptions, nameOf, type Rules } from "../../support/arguments/arguments.ts";
import { CALL_RULES, type CallOptions } from "../../support/arguments/limits.ts";
import { checkSurplus } from "../../support/arguments/surplus.ts";
import { inDoubt, orAborted } from "../../support/async/abort.ts";
import { ConclaveError, hasCode, type Outcome } from "../../support/errors/errors.ts";
import { isKind, isUncertain } from "../../support/runtime/retry.ts";
import { drawNonce } from "../../support/runtime/runtime.ts";
import { type CyclicBarrier, NamedCyclicBarrier } from "./cyclic-barrier.ts";
import { ticketKey } from "./hold-format.ts";
import { limiterFor, positiveCount, waitForKey } from "./waits.ts";

/** Options of {@link Barrier.hold}. */
export interface HoldBarrierOptions extends CallOptions {
  /**
   * Ties the barrier to a session: if the session is lost, waiters reject with BARRIER_BROKEN. Default: none; the barrier is
   * held until it is released, even if this process dies.
   */
  readonly session?: "shared" | Session | undefined;
}

/**
 * Blocks waiters until any client releases it. It is one key that exists while the barrier is held, compatible with Go's
 * `recipe.Barrier`. Created by {@link Client.barrier} without `parties`.
 */
export interface Barrier {
  /**
   * Holds the barrier. If the outcome is unknown, call `hold` again or `release`: either cancels a delayed request.
   * @throws ConclaveError ALREADY_EXISTS if it is already held; outcome `"unknown"` if this call may have taken effect
   * @example
   * ```ts
   * const barrier = client.barrier("maintenance");
   * await barrier.hold({ session: "shared" }); // ends with this process
   * const writer = client.barrier("maintenance").wait({ timeout: "1m" });
   * console.log(await barrier.isHeld()); // true
   * // … maintenance
   * await barrier.release();
   * await writer;
   * ```
   */
  hold(options?: HoldBarrierOptions): Promise<void>;
  /**
   * Lets all waiters continue. Resolves to whether the barrier was held.
   * @throws ConclaveError, with outcome `"unknown"` if it may have been released
   */
  release(options?: CallOptions): Promise<boolean>;
  /**
   * Waits until the barrier is not held. Without `timeout` or `signal` it waits indefinitely, through outages.
   * @throws ConclaveError BARRIER_BROKEN if it was tied to a session, and that was lost or the key was deleted
   */
  wait(options?: CallOptions): Promise<void>;
  /**
   * Whether the barrier is held now.
   * @throws ConclaveError UNAVAILABLE, TIMEOUT, CANCELLED
   */
  isHeld(options?: CallOptions): Promise<boolean>;
}

/** Written to a leased key before it is deleted, so that waiters can tell a release from an expiry. */
const RELEASED = "released";

const RULES: Rules<HoldBarrierOptions> = { ...CALL_RULES, session: 0 };

/**
 * A released barrier leaves no key, so nothing would stop a delayed `hold` request from holding it again, for good. A request
 * is therefore conditional on a ticket, a key that is deleted whenever a `hold` ends and by every `release`.
 */
class KeyBarrier implements Barrier {
  readonly #context: ClientContext;
  readonly #key: string;
  readonly #ticket: string;
  readonly #limit: ReturnType<typeof limiterFor>;

  constructor(context: ClientContext, key: string) {
    this.#context = context;
    this.#key = key;
    this.#ticket = ticketKey(key);
    this.#limit = limiterFor(context, key);
  }

  async hold(options: HoldBarrierOptions = {}): Promise<void> {
    checkSurplus(arguments, 1);
    refuseInBody(this.#context.lifecycle, "barrier.hold()");
    const { sessions, runtime, kv } = this.#context;
    using limit = this.#limit("holding", options, RULES);
    const { signal } = limit;
    const session = options.session === undefined ? null : sessionFor(sessions, options.session);
    const leaseId = session === null ? 0n : await session.open({ signal });
    const nonce = drawNonce(runtime.prng);
    try {
      await this.#create(nonce, leaseId, signal);
    } catch (error) {
      await orAborted(this.#deleteTicket(), signal).catch(() => {});
      if (hasCode(error, "LEASE_NOT_FOUND") && session !== null) {
        session.onLeaseNotFound();
        throw session.internalSignal.reason;
      }
      if (!isUncertain(error) || signal.aborted) throw error;
      const found = await kv.get(this.#key, { signal }).catch((failure: unknown) => {
        throw inDoubt(failure, "the barrier may be held");
      });
      if (found?.text === nonce) return;
      assertHadSpace(error);
      throw error;
    }
  }

  async #create(nonce: string, leaseId: bigint, signal: AbortSignal): Promise<void> {
    const key = this.#key;
    const ticket = this.#ticket;
    let found: KeyValue | null = null;
    // A release that failed halfway leaves RELEASED behind.
    while (found === null || found.text === RELEASED) {
      const isFree: Comparison = found
        ? compare({ key }).value.eq(RELEASED)
        : compare({ key }).absent();
      const issued = await this.#context.kv
        .put(ticket, "", { signal, previous: true })
        .catch(nullIfDenied);
      const revision = issued?.previous?.createRevision ?? issued?.revision;
      const txn = this.#context
        .txn()
        .if(isFree, ...(revision ? [compare({ key: ticket }).createRevision.eq(revision)] : []))
        .then(op.put(key, nonce, { leaseId }), ...(revision ? [op.delete(ticket)] : []))
        .else(op.get(key));
      const done = await txn.commit({ signal });
      if (done.succeeded) return;
      [found] = done.results;
    }
    const message = `the barrier ${JSON.stringify(key)} is already held`;
    throw new ConclaveError("ALREADY_EXISTS", "not-applied", message);
  }

  #deleteTicket(options: CallOptions = {}): Promise<unknown> {
    return this.#context.kv.delete(this.#ticket, options).catch(nullIfDenied);
  }

  async release(options: CallOptions = {}): Promise<boolean> {
    checkSurplus(arguments, 1);
    refuseInBody(this.#context.lifecycle, "barrier.release()");
    using limit = this.#limit("releasing", options);
    const { signal } = limit;
    const key = this.#key;
    await this.#deleteTicket({ signal });
    const held = await this.#context.kv.get(key, { signal });
    if (held === null) return false;
    // The conditions keep a delayed request away from a later hold, which may have replaced RELEASED in the same key.
    const ifSame = this.#context.txn().if(compare({ key }).createRevision.eq(held.createRevision));
    const write = async (conditions: Comparison[], change: Op<unknown>) => {
      const txn = ifSame.if(...conditions).then(change);
      return (await txn.commit({ signal })).succeeded;
    };
    if (held.leaseId === 0n && held.text !== RELEASED) return await write([], op.delete(key));
    const { value } = compare({ key });
    const mark = op.put(key, RELEASED, { keepLease: true });
    const wasHeld =
      held.text !== RELEASED && (await write([value.ne(RELEASED), asOutcome(key)], mark));
    await write([value.eq(RELEASED)], op.delete(key)).catch((error: unknown) => {
      throw wasHeld ? inDoubt(error, "the barrier was released, but its key remains") : error;
    });
    return wasHeld;
  }

  async wait(options: CallOptions = {}): Promise<void> {
    checkSurplus(arguments, 1);
    using limit = this.#limit("waiting at", options);
    let awaited: KeyValue | null = null;
    let hasExpired = false;
    const broken = (outcome: Outcome) => {
      const message = `the barrier ${JSON.stringify(this.#key)} was deleted without being released`;
      return new ConclaveError("BARRIER_BROKEN", outcome, message);
    };
    const isOver = (pair: KeyValue | null): boolean => {
      if (pair?.text === RELEASED) return true;
      if (pair !== null && pair.createRevision === (awaited ?? pair).createRevision) {
        awaited = pair;
        return false;
      }
      // Without a lease, only a release removes the key.
      if (awaited === null || awaited.leaseId === 0n) return true;
      throw broken("unknown");
    };
    const onEvent = ({ type, kv }: Event) => {
      if (type !== EventType.DELETE && textOf(kv!.value) !== RELEASED) return "read";
      hasExpired = type === EventType.DELETE && awaited?.leaseId !== 0n;
      return "over";
    };
    const describe = async () =>
      (await this.isHeld({ timeout: DIAGNOSIS_TIMEOUT_MS }))
        ? "it is held and has not been released"
        : null;
    await waitForKey(this.#context, this.#key, limit, { isOver, onEvent, describe });
    if (hasExpired) throw broken("not-applied");
  }

  async isHeld(options: CallOptions = {}): Promise<boolean> {
    checkSurplus(arguments, 1);
    checkOptions(options, CALL_RULES);
    const pair = await this.#context.kv.get(this.#key, options);
    return pair !== null && pair.text !== RELEASED;
  }
}

/** A user without permission for the SDK's own keys can still hold a barrier, without a ticket. */
function nullIfDenied(error: unknown): null {
  if (isKind(error, "denied")) return null;
  throw error;
}

/** Options of {@link Client.barrier} that create a {@link CyclicBarrier}. */
export interface BarrierOptions {
  /** The number of parties that wait for each other: 1 or more, and the same in all of them. */
  readonly parties: number;
}

/** @throws TypeError or RangeError for an invalid argument */
export function openBarrier(
  context: ClientContext,
  name: string,
  options?: BarrierOptions,
): Barrier | CyclicBarrier {
  if (options === undefined) return new KeyBarrier(context, nameOf(name));
  checkOptions(options, { parties: 0 } satisfies Rules<BarrierOptions>);
  return new NamedCyclicBarrier(context, nameOf(name), positiveCount(options.parties, "parties"));
}
