import { KV, type RangeResponse } from "@conclave/wire";
import { waitAtMost } from "../../lifecycle/lifecycle.ts";
import { ErrorReporter } from "../../lifecycle/supervisor.ts";
import { checkOptions, mustCount, type Rules } from "../../support/arguments/arguments.ts";
import { type CallOptions, limitsOf } from "../../support/arguments/limits.ts";
import { checkSurplus, rejectSurplus } from "../../support/arguments/surplus.ts";
import { endedBy, onAbort, orAborted } from "../../support/async/abort.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import { printed } from "../../support/observe/printed.ts";
import { Backoff, isKind } from "../../support/runtime/retry.ts";
import type { ClientContext } from "../context.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { type KeyRange, keptRange, type Target, textOf } from "../kv/keys.ts";
import { decoderOf, type ValueCodec } from "../kv/value-codec.ts";
import { followRange } from "./mirror-source.ts";
import { BatchReader, type InvalidPolicy, type MirrorBatch, MirrorState } from "./mirror-state.ts";
import type { Snapshot } from "./snapshot-reader.ts";

/**
 * Options of {@link Client.mirror}.
 *
 * @example
 * ```ts
 * import { z } from "zod";
 *
 * const stop = new AbortController();
 * const flags = await client.mirror("flags/", z.object({ enabled: z.boolean() }), {
 *   invalid: "throw", // fail rather than serve outdated flags
 *   signal: stop.signal,
 *   onError: (error) => console.error("the flags may be stale", error),
 * });
 * console.log(flags.size);
 * await flags.close();
 * ```
 */
export interface MirrorOptions {
  /**
   * How to handle a value that the codec rejects. `"keep-last"` keeps the last valid value and reports the error in the mirror's `invalid`
   * map. `"throw"` ends the mirror with INVALID_VALUE. Default `"keep-last"`.
   */
  readonly invalid?: InvalidPolicy | undefined;
  /** Ends the mirror. Pending calls and loops reject with CANCELLED. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Receives errors that keep the mirror from updating, such as denied credentials. The mirror keeps retrying. Outages are
   * not reported; see `synced`. Default: one process warning for each error code.
   */
  readonly onError?: ((error: unknown) => void) | undefined;
}

export const MIRROR_RULES: Rules<MirrorOptions> = {
  invalid: ["keep-last", "throw"],
  signal: "signal",
  onError: "function",
};

/** The initial and the maximum time that {@link Mirror.atLeast} waits for an event before it queries the server. */
const EVENT_WAIT_MIN_MS = 20;
const EVENT_WAIT_MAX_MS = 500;

/**
 * A local copy of a range of keys that is kept up to date. It is both a map that is read without network requests and a stream of changes.
 * Created by {@link Client.mirror}.
 *
 * - **Consistent**: the mirror advances from one store revision to a later one. Reads with no `await` between them see the same `revision`,
 *   and a transaction is never partially visible, unless one of its values is
 *   {@link MirrorOptions.invalid | invalid}.
 * - **Complete**: an interrupted stream resumes where it stopped. After a compaction, or if the store was wiped or restored, the range is
 *   reloaded and the difference, including deletes, is delivered as one batch with `resync` set.
 * - **Slightly behind**: the mirror lags by the network delay, or by more while `synced` is false. Use {@link Mirror.atLeast} to read your own
 *   writes.
 *
 * Keys are strings without the client's namespace prefix, in no particular order.
 *
 * @example
 * ```ts
 * import { z } from "zod";
 *
 * await using flags = await client.mirror("flags/", z.object({ enabled: z.boolean() }));
 * const { revision } = await client.kv.put("flags/dark-mode", '{ "enabled": true }');
 * await flags.atLeast(revision); // wait for our own write
 * console.log(flags.get("flags/dark-mode")?.enabled);
 *
 * const on = [...flags.values()].filter(({ enabled }) => enabled).length;
 * console.log(`${on} of ${flags.size} as of ${flags.revision}`, [...flags.keys()]);
 * if (!flags.synced) console.log("may be out of date", flags.failure);
 * for (const [key, error] of flags.invalid) console.log(`${key} keeps its last value: ${error.message}`);
 * ```
 */
export class Mirror<T> implements ReadonlyMap<string, T>, AsyncDisposable {
  readonly #context: ClientContext;
  readonly #range: KeyRange;
  readonly #state: MirrorState<T>;
  readonly #stop = new AbortController();
  readonly #readers = new Set<BatchReader<T>>();
  readonly #ready = Promise.withResolvers<void>();
  readonly #listener: (batch: MirrorBatch<T>) => void;
  #hasSnapshot = false;
  #synced = false;
  /** Incremented whenever the store's revision history is discontinuous. */
  #storeEpoch = 0;
  #advanced: PromiseWithResolvers<void> = Promise.withResolvers();
  #confirming: Promise<void> | null = null;
  /** `error` is why it ended; `readerError` is what loops reject with. */
  #over: { readonly error: unknown; readonly readerError: unknown } | null = null;

  /** @internal `listener` receives each batch first, synchronously as it is applied. */
  constructor(
    context: ClientContext,
    target: Target,
    decode: (pair: KeyValue) => T,
    options: MirrorOptions,
    listener: (batch: MirrorBatch<T>) => void = () => {},
  ) {
    checkOptions(options, MIRROR_RULES);
    const { invalid = "keep-last", signal, onError } = options;
    this.#context = context;
    this.#range = keptRange(context.namespace.rangeOf(target));
    this.#state = new MirrorState(context.namespace, decode, invalid);
    this.#listener = listener;
    this.#ready.promise.catch(() => {}); // The creator may never await it.
    const { closed, lifecycle } = context;
    const stops = [
      onAbort(lifecycle.finished, () => this.#end(lifecycle.finished.reason, null)),
      onAbort(closed, () => this.#end(closed.reason)),
      onAbort(signal, () => this.#end(endedBy(signal!, "not-applied"))),
    ];
    for (const stop of stops) onAbort(this.#stop.signal, stop);
    const subject = `the mirror of ${JSON.stringify(textOf(this.#range.key))}`;
    const reporter = new ErrorReporter(subject, "CONCLAVE_MIRROR", onError);
    const supervision = { signal: this.#stop.signal, reporter };
    followRange(context, this.#range, subject, supervision, {
      onSnapshot: (snapshot, isSameStore) => this.#onSnapshot(snapshot, isSameStore),
      onEvents: (events) => this.#publish(this.#state.applyEvents(events)),
      onSynced: (synced) => (this.#synced = synced),
      onFirstReadFailed: this.#ready.reject,
    }).catch((error) => this.#end(error));
  }

  /** The store revision that the mirror reflects. It decreases only if the store's revision does. */
  get revision(): number {
    return this.#state.revision;
  }

  /**
   * Whether the mirror is known to be connected and receiving changes. While this is `false`, the data may be stale. The mirror catches up
   * automatically.
   */
  get synced(): boolean {
    return this.#synced;
  }

  /** The error that ended the mirror, or `null` if it is still running or was closed normally. */
  get failure(): unknown {
    return this.#over?.error ?? null;
  }

  /** The keys whose current value is invalid, with their errors. */
  get invalid(): ReadonlyMap<string, ConclaveError> {
    return this.#state.invalid;
  }

  /** The number of keys. */
  get size(): number {
    return this.#state.entries.size;
  }

  /** Returns the value of a key, or `undefined` if there is none. */
  get(key: string): T | undefined {
    checkSurplus(arguments, 1);
    return this.#state.entries.get(key);
  }

  /** Returns whether the mirror has a valid value for the key. */
  has(key: string): boolean {
    checkSurplus(arguments, 1);
    return this.#state.entries.has(key);
  }

  keys(): MapIterator<string> {
    return this.#state.entries.keys();
  }

  values(): MapIterator<T> {
    return this.#state.entries.values();
  }

  entries(): MapIterator<[string, T]> {
    return this.#state.entries.entries();
  }

  [Symbol.iterator](): MapIterator<[string, T]> {
    return this.#state.entries.entries();
  }

  /**
   * Calls `callback` for each entry.
   * @example
   * ```ts
   * await client.kv.put("flags/beta", "on");
   * await using flags = await client.mirror("flags/", ({ text }) => text);
   * flags.forEach((state, key) => console.log(key, state));
   * console.log(Object.fromEntries(flags.entries())); // a copy that is not updated
   * ```
   */
  forEach(
    callback: (value: T, key: string, map: ReadonlyMap<string, T>) => void,
    thisArg?: unknown,
  ): void {
    checkSurplus(arguments, 2);
    for (const [key, value] of this.#state.entries) callback.call(thisArg, value, key, this);
  }

  /**
   * Iterates over batches of changes. The first batch contains the entire current state. Each later batch contains the changes since the
   * previous one, so a slow reader receives fewer, larger batches and skips superseded values. Any number of readers can iterate
   * independently. Iteration ends without an error when the mirror is closed, or when the client shuts down with a grace period.
   *
   * The mirror itself is not async-iterable, because TypeScript infers the wrong type for an object that is iterated both synchronously and
   * asynchronously.
   * @throws during iteration, the error that ended the mirror: ConclaveError CANCELLED, INVALID_VALUE, or CLOSED if the client was closed
   * without a grace period
   */
  changes(): AsyncIterableIterator<MirrorBatch<T>> {
    checkSurplus(arguments, 0);
    const reader = new BatchReader<T>((left) => this.#readers.delete(left));
    const { entries: puts, invalid, revision } = this.#state;
    if (this.#hasSnapshot)
      reader.push({ puts, deletes: new Set(), invalid, revision, resync: true });
    if (this.#over === null) this.#readers.add(reader);
    else reader.end(this.#over.readerError);
    return reader;
  }

  /**
   * Resolves when the mirror reflects `revision` or a later one. Pass the revision returned by a write to make sure that subsequent reads see
   * that write.
   *
   * @param options a `signal`, and a `timeout` that defaults to the client's
   * @throws ConclaveError TIMEOUT, CANCELLED, or REVISION_REGRESSED if the store was wiped or restored in the meantime; the mirror's error if
   * it has ended
   */
  async atLeast(revision: number, options: CallOptions = {}): Promise<void> {
    checkSurplus(arguments, 2);
    const { runtime, transport } = this.#context;
    mustCount(Number.isSafeInteger(revision), "revision", "an integer", revision);
    const limits = transport.withTimeout(limitsOf(options));
    const epoch = this.#storeEpoch;
    const patience = new Backoff(runtime.prng, EVENT_WAIT_MIN_MS, EVENT_WAIT_MAX_MS);
    using limit = this.#context.limit(`waiting for revision ${revision}`, limits);
    for (;;) {
      if (epoch !== this.#storeEpoch) throw regressedError(revision);
      if (this.revision >= revision) return;
      if (this.#over !== null) throw this.#over.error ?? disposedError();
      limit.signal.throwIfAborted();
      // A revision that changes no key in the range produces no event.
      const event = waitAtMost(runtime.clock, patience.nextDelayMs(), this.#advanced.promise);
      await orAborted(event, limit.signal);
      if (this.revision >= revision || this.#over !== null) continue;
      this.#confirming ??= this.#confirm().finally(() => {
        this.#confirming = null;
      });
      await this.#context.lifecycle.trackCall(orAborted(this.#confirming, limit.signal));
    }
  }

  /** Stops updating the mirror. `await using` does this automatically. Never rejects. */
  close(): Promise<void> {
    return rejectSurplus(arguments, 0) ?? this[Symbol.asyncDispose]();
  }

  /** Ends the watch. The mirrored data remains readable. Never throws. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#end(null);
  }

  /** @internal Resolves after the first snapshot; rejects if the first attempt at it failed, or the mirror ended. */
  ready(): Promise<void> {
    return this.#ready.promise;
  }

  /** @internal Resolves with the first result of `find` that is not null. It is called after every change. */
  async until<Found>(find: () => Found | null, signal: AbortSignal): Promise<Found> {
    for (;;) {
      if (this.#over !== null) throw this.#over.error ?? disposedError();
      const found = find();
      if (found !== null) return found;
      await orAborted(this.#advanced.promise, signal);
    }
  }

  /** @internal {@link changes} for a view of the latest value. Such a loop misses nothing by ending, so it ends with any close. */
  async *changesUntilClosed(): AsyncGenerator<MirrorBatch<T>, void, undefined> {
    try {
      yield* this.changes();
    } catch (error) {
      if (error !== this.#context.closed.reason) throw error;
    }
  }

  #onSnapshot(snapshot: Snapshot, isSameStore: boolean): void {
    // A confirming read may have advanced the revision beyond the last snapshot.
    const continues = isSameStore && snapshot.revision >= this.#state.revision;
    const batch = this.#state.applySnapshot(snapshot, continues);
    if (this.#hasSnapshot && !continues) this.#storeEpoch += 1;
    this.#hasSnapshot = true;
    this.#publish(batch);
    this.#ready.resolve();
  }

  #publish(batch: MirrorBatch<T> | null): void {
    if (batch === null) return;
    this.#listener(batch);
    for (const reader of this.#readers) reader.push(batch);
    this.#wake();
  }

  #wake(): void {
    this.#advanced.resolve();
    this.#advanced = Promise.withResolvers();
  }

  /**
   * Checks with the server that the range is unchanged: no key was written since, and the key count is the same, so none was deleted. Unlike a
   * progress request, whose response can overtake events (etcd#15220), this works on every server.
   * @throws an error that a retry would not fix
   */
  async #confirm(): Promise<void> {
    const { revision, keyCount } = this.#state;
    const epoch = this.#storeEpoch;
    const request = { ...this.#range, minModRevision: revision + 1, limit: 1, keysOnly: true };
    let answer: RangeResponse;
    try {
      answer = await this.#context.transport.call(KV.Range, request, "read");
    } catch (error) {
      if (isKind(error, "denied", "invalid", "stopped")) throw error;
      return;
    }
    const isUnchanged = answer.kvs.length === 0 && answer.count === keyCount;
    const isSameState = revision === this.#state.revision && epoch === this.#storeEpoch;
    if (isUnchanged && isSameState) this.#state.confirm(answer.header?.revision ?? 0);
  }

  #end(error: unknown, readerError: unknown = error): void {
    if (this.#over !== null) return;
    this.#over = { error, readerError };
    this.#synced = false;
    this.#stop.abort();
    this.#ready.reject(error ?? disposedError());
    for (const reader of [...this.#readers]) reader.end(readerError);
    this.#wake();
  }
}

function regressedError(revision: number): ConclaveError {
  const message = `the store was wiped, restored or replaced before the mirror reached revision ${revision}`;
  return new ConclaveError("REVISION_REGRESSED", "not-applied", message);
}

function disposedError(): ConclaveError {
  return new ConclaveError("CLOSED", "not-applied", "the mirror was disposed of");
}

printed(
  Mirror.prototype,
  (mirror: Mirror<unknown>) => Object.fromEntries(mirror),
  (mirror: Mirror<unknown>) => new Map(mirror),
);

/** Returns a new view once it has started. If that fails, the view is disposed of. */
export async function opened<View extends AsyncDisposable>(
  view: View,
  start: (view: View) => Promise<void>,
): Promise<View> {
  try {
    await start(view);
    return view;
  } catch (error) {
    await view[Symbol.asyncDispose]();
    throw error;
  }
}

/** Creates a mirror, and waits for the initial load. */
export function openMirror<T>(
  context: ClientContext,
  target: Target,
  codec: ValueCodec<T>,
  options: MirrorOptions,
): Promise<Mirror<T>> {
  return opened(new Mirror(context, target, decoderOf(codec), options), (mirror) => mirror.ready());
}
