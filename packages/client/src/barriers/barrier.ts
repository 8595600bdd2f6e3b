import { type Event, EventType } from "@conclave/wire";
import { OperationLimit } from "../abort.ts";
import { checkOptions, mustCount, nameOf, type Rules } from "../arguments.ts";
import { type ClientContext, sessionFor } from "../context.ts";
import { ConclaveError, type Outcome } from "../errors.ts";
import { compare } from "../kv/compare.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { textOf } from "../kv/keys.ts";
import { op, type RangeResult } from "../kv/op.ts";
import { CALL_RULES, type CallOptions, limitsOf } from "../limits.ts";
import { isTimeout, LOOK_MS, withFinding } from "../locks/explain-timeout.ts";
import { isUncertain, retry } from "../retry.ts";
import { drawNonce } from "../runtime.ts";
import { assertHadSpace } from "../session/full-store.ts";
import type { Session } from "../session/session.ts";
import { untilEvent } from "../watch/until-event.ts";
import { type CyclicBarrier, NamedCyclicBarrier } from "./cyclic-barrier.ts";
import { KeyLatch, type Latch } from "./latch.ts";

/** What {@link Barrier.hold} takes. */
export interface HoldBarrierOptions extends CallOptions {
  /**
   * Ties the barrier to a session: if that is lost, those who wait are told that the barrier is broken. Default: none; the
   * barrier stays up, even when this process dies, until somebody releases it.
   */
  readonly session?: "shared" | Session;
}

/**
 * Keeps everyone waiting until it is released, by whoever: a key that is there while the barrier is up. Go's
 * `recipe.Barrier` of the same key takes part. Made by {@link Client.barrier} without `parties`.
 */
export interface Barrier {
  /**
   * Puts the barrier up.
   * @throws ConclaveError ALREADY_EXISTS if it is up; with outcome `"unknown"` if it may have been put up
   * @example
   * ```ts
   * const barrier = client.barrier("maintenance");
   * await barrier.hold({ session: "shared" }); // comes down with this process
   * const writer = client.barrier("maintenance").wait({ timeout: "1m" });
   * console.log(await barrier.isHeld()); // true
   * // … maintain
   * await barrier.release();
   * await writer;
   * ```
   */
  hold(options?: HoldBarrierOptions): Promise<void>;
  /**
   * Lets everyone through; says whether the barrier was up.
   * @throws ConclaveError, with outcome `"unknown"` if it may have been released
   */
  release(options?: CallOptions): Promise<boolean>;
  /**
   * Waits until the barrier is not up. It takes `signal` and `timeout` as other calls do, but has no limit of its own.
   * @throws ConclaveError BARRIER_BROKEN if the session of the one who held it was lost, or someone deleted its key
   */
  wait(options?: CallOptions): Promise<void>;
  /**
   * Whether it is up now.
   * @throws ConclaveError UNAVAILABLE, TIMEOUT, CANCELLED
   */
  isHeld(options?: CallOptions): Promise<boolean>;
}

/** What the key of a barrier on a lease holds before it is deleted, so that it can be told from one that expired. */
const RELEASED = "released";

const RULES: Rules<HoldBarrierOptions> = { ...CALL_RULES, session: 0 };

/** The {@link Barrier} of one key. */
export class KeyBarrier implements Barrier {
  readonly #context: ClientContext;
  readonly #key: string;

  constructor(context: ClientContext, key: string) {
    this.#context = context;
    this.#key = key;
  }

  async hold(options: HoldBarrierOptions = {}): Promise<void> {
    const { sessions, runtime } = this.#context;
    using limit = this.#limit("holding", options);
    const { signal } = limit;
    const session = options.session === undefined ? null : sessionFor(sessions, options.session);
    const leaseId = session === null ? 0n : await session.open({ signal });
    const key = this.#key;
    const nonce = drawNonce(runtime.prng);
    const isOurs = async () => (await this.#context.kv.get(key, { signal }))?.text === nonce;
    try {
      const { succeeded } = await this.#context
        .txn()
        .if(compare({ key }).absent())
        .then(op.put(key, nonce, { leaseId }))
        .commit({ signal });
      if (succeeded) return;
      // A release that got lost half way left the key behind.
      const replaced = await this.#context
        .txn()
        .if(compare({ key }).value.eq(RELEASED))
        .then(op.put(key, nonce, { leaseId }))
        .commit({ signal });
      if (replaced.succeeded) return;
    } catch (error) {
      if (error instanceof ConclaveError && error.code === "LEASE_NOT_FOUND" && session !== null) {
        session.onLeaseNotFound();
        throw session.signal.reason;
      }
      if (!isUncertain(error) || signal.aborted) throw error;
      if (await isOurs()) return;
      assertHadSpace(error);
      throw error;
    }
    const message = `the barrier ${JSON.stringify(key)} is up`;
    throw new ConclaveError("ALREADY_EXISTS", "not-applied", message);
  }

  async release(options: CallOptions = {}): Promise<boolean> {
    using limit = this.#limit("releasing", options);
    const { signal } = limit;
    const { kv } = this.#context;
    const key = this.#key;
    const up = await kv.get(key, { signal });
    if (up === null) return false;
    const guarded = this.#context.txn().if(compare({ key }).createRevision.eq(up.createRevision));
    if (up.leaseId !== 0n && up.text !== RELEASED) {
      await guarded.then(op.put(key, RELEASED, { keepLease: true })).commit({ signal });
    }
    const { succeeded } = await guarded.then(op.delete(key)).commit({ signal });
    return succeeded && up.text !== RELEASED;
  }

  async wait(options: CallOptions = {}): Promise<void> {
    try {
      await this.#untilReleased(options);
    } catch (error) {
      if (!isTimeout(error)) throw error;
      throw await withFinding(error, async () =>
        (await this.isHeld({ timeout: LOOK_MS })) ? "it is up, and nobody has released it" : null,
      );
    }
  }

  async #untilReleased(options: CallOptions): Promise<void> {
    using limit = this.#limit("waiting at", options);
    const { kv, lifecycle, runtime } = this.#context;
    limit.alsoEndWith(lifecycle.signal);
    const { signal } = limit;
    let waitedFor: KeyValue | null = null;
    for (;;) {
      const look = () => kv.getAll({ key: this.#key }, { signal });
      const isPatient: boolean = waitedFor !== null || options.timeout !== undefined;
      const { items, revision }: RangeResult = await (isPatient
        ? retry(runtime, { signal }, look)
        : look());
      const up: KeyValue | null = items[0] ?? null;
      if (up?.text === RELEASED) return;
      if (up === null || (waitedFor !== null && up.createRevision !== waitedFor.createRevision)) {
        // One that was put up for good only goes when it is released.
        if (waitedFor === null || waitedFor.leaseId === 0n) return;
        throw this.#brokenError("unknown");
      }
      waitedFor = up;
      const end = await this.#untilEnd(revision + 1, signal);
      if (end === EventType.DELETE && up.leaseId !== 0n) throw this.#brokenError("not-applied");
      if (end !== null) return;
    }
  }

  /** What happened to the key first; null if that may have been compacted away. */
  async #untilEnd(startRevision: number, signal: AbortSignal): Promise<EventType | null> {
    const { hub, namespace } = this.#context;
    const spec = { ...namespace.rangeOf({ key: this.#key }), startRevision };
    let end: EventType | null = null;
    await untilEvent(signal, (resolve, onFailed) => {
      const onEvents = ([first]: readonly Event[]) => {
        const { type, kv } = first!;
        // Some other write to the key lifts nothing: then look again.
        if (type === EventType.DELETE || textOf(kv!.value) === RELEASED) end = type;
        resolve();
      };
      return [hub.open(spec, { onEvents, onFailed })];
    });
    return end;
  }

  #brokenError(outcome: Outcome): ConclaveError {
    const message = `the barrier ${JSON.stringify(this.#key)} went away without being released`;
    return new ConclaveError("BARRIER_BROKEN", outcome, message);
  }

  async isHeld(options: CallOptions = {}): Promise<boolean> {
    const up = await this.#context.kv.get(this.#key, options);
    return up !== null && up.text !== RELEASED;
  }

  #limit(what: string, options: CallOptions): OperationLimit {
    const { clock } = this.#context.runtime;
    return new OperationLimit(
      clock,
      `${what} ${JSON.stringify(this.#key)}`,
      limitsOf(options, RULES),
    );
  }
}

/** What {@link Client.barrier} takes to make a {@link CyclicBarrier}. */
export interface BarrierOptions {
  /** How many wait for each other: a whole number from 1 on, the same for all of them. */
  readonly parties: number;
}

/** What {@link Client.latch} takes besides the name. */
export interface LatchOptions {
  /** What to count down from, a whole number from 1 on; who only waits need not know it. */
  readonly count?: number;
}

/** @throws TypeError or RangeError for a wrong argument */
export function openBarrier(
  context: ClientContext,
  name: string,
  options?: BarrierOptions,
): Barrier | CyclicBarrier {
  if (options === undefined) return new KeyBarrier(context, nameOf(name));
  checkOptions(options, { parties: 0 } satisfies Rules<BarrierOptions>);
  return new NamedCyclicBarrier(context, nameOf(name), fromOne(options.parties, "parties"));
}

/** @throws TypeError or RangeError for a wrong argument */
export function openLatch(context: ClientContext, name: string, options: LatchOptions): Latch {
  checkOptions(options, { count: 0 } satisfies Rules<LatchOptions>);
  const { count } = options;
  const counted = count === undefined ? undefined : fromOne(count, "count");
  return new KeyLatch(context, nameOf(name), counted);
}

function fromOne(value: number, what: string): number {
  mustCount(Number.isSafeInteger(value) && value >= 1, what, "a whole number from 1 up", value);
  return value;
}
