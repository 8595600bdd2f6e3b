import { EventType, FilterType, type Event as WireEvent } from "@conclave/wire";
import { checkOptions, mustCount, type Rules } from "../../support/arguments/arguments.ts";
import { rejectSurplus } from "../../support/arguments/surplus.ts";
import { endedBy, onAbort } from "../../support/async/abort.ts";
import { AsyncReader } from "../../support/async/async-reader.ts";
import type { ConclaveError } from "../../support/errors/errors.ts";
import { printed } from "../../support/observe/printed.ts";
import { KeyValue } from "../kv/key-value.ts";
import type { Namespace, Target } from "../kv/keys.ts";
import type { Subscription } from "./subscription.ts";
import type { WatchHub } from "./watch-hub.ts";

/**
 * A change to one key.
 *
 * @example
 * ```ts
 * const { revision } = await client.kv.put("orders/1", '{ "state": "paid" }');
 * for await (const event of client.watch("orders/", { from: revision })) {
 *   if (event.type === "put") console.log(event.keyText, event.json(), event.text);
 *   console.log(event.kv.version, event.revision, event.key.length + event.value.length, "bytes");
 *   break; // to resume later: client.watch("orders/", { from: event.next })
 * }
 * ```
 */
export class WatchEvent {
  /** The kind of change. A lease expiry is reported as `"delete"`, because the protocol does not distinguish them. */
  readonly type: "put" | "delete";
  /** The key-value pair after the change. For a delete, only the key and `modRevision`, the revision of the delete, are set. */
  readonly kv: KeyValue;
  /**
   * The key-value pair before the change. `null` if the `previous` option was not set, the key did not exist, or its previous revision was
   * compacted.
   */
  readonly previous: KeyValue | null;
  /** The revision of the change. */
  readonly revision: number;
  /**
   * The revision to pass as `from` to resume after this event. If more events of the same revision follow, it is that same revision, so
   * resuming after a crash may repeat events but never loses any.
   */
  readonly next: number;

  constructor(namespace: Namespace, wire: WireEvent, isLastOfRevision: boolean) {
    const kv = wire.kv!;
    this.type = wire.type === EventType.DELETE ? "delete" : "put";
    this.kv = new KeyValue(namespace, kv);
    this.previous = wire.prevKv === null ? null : new KeyValue(namespace, wire.prevKv);
    this.revision = kv.modRevision;
    this.next = isLastOfRevision ? kv.modRevision + 1 : kv.modRevision;
  }

  /** The key, without the client's namespace prefix. */
  get key(): Uint8Array {
    return this.kv.key;
  }

  /** The key, decoded as UTF-8. */
  get keyText(): string {
    return this.kv.keyText;
  }

  /** The value after the change. Empty for a delete. */
  get value(): Uint8Array {
    return this.kv.value;
  }

  /** The value, decoded as UTF-8. */
  get text(): string {
    return this.kv.text;
  }

  /** Parses the value as JSON. @throws SyntaxError if the value is not valid JSON, for example after a delete */
  json(): unknown {
    return this.kv.json();
  }
}

printed(WatchEvent.prototype, ({ type, revision, kv, previous }) => ({
  type,
  revision,
  kv,
  previous,
}));

/** The events of one response, in order. */
function watchEvents(namespace: Namespace, events: readonly WireEvent[]): WatchEvent[] {
  return events.map((event, at) => {
    const following = events[at + 1];
    const isLast = following?.kv?.modRevision !== event.kv?.modRevision;
    return new WatchEvent(namespace, event, isLast);
  });
}

/**
 * Options of {@link Client.watch}.
 *
 * @example
 * ```ts
 * const stop = new AbortController();
 * await using gone = client.watch("carts/", {
 *   only: "delete",
 *   previous: true, // include the deleted values
 *   signal: stop.signal,
 *   bufferedEventsMax: 100, // the watch pauses at either limit until the reader catches up
 *   bufferedBytesMax: 2 ** 20,
 * });
 * await gone.started(); // every later change will be delivered
 * await client.kv.put("carts/7", "tea");
 * await client.kv.delete("carts/7");
 * const { value: event } = await gone.next();
 * console.log(event?.keyText, event?.previous?.text); // carts/7 tea
 * ```
 */
export interface WatchOptions {
  /**
   * The first revision to deliver, inclusive. Default: the next revision on the member that creates the watch. That member may lag, so a
   * write that has just completed can still be delivered. To exclude it, pass its revision plus one.
   */
  readonly from?: number | undefined;
  /** Delivers only this type of event. Default: both types. */
  readonly only?: "put" | "delete" | undefined;
  /** Includes the previous key-value pair in each event. Default `false`. */
  readonly previous?: boolean | undefined;
  /** Ends the watch. A pending read rejects with CANCELLED. */
  readonly signal?: AbortSignal | undefined;
  /**
   * The maximum number of events buffered for a slow reader; the last response may exceed it. At this limit the watch pauses, and it resumes
   * when half of the events have been read. No events are lost, but a reader that falls behind the store's compaction fails with COMPACTED.
   * Default 4096.
   */
  readonly bufferedEventsMax?: number | undefined;
  /** The corresponding limit on the total size of the buffered keys and values, in bytes. Default 16 MiB. */
  readonly bufferedBytesMax?: number | undefined;
}

const RULES: Rules<WatchOptions> = {
  from: 0,
  only: ["put", "delete"],
  previous: 0,
  signal: "signal",
  bufferedEventsMax: 0,
  bufferedBytesMax: 0,
};

function sizeBytesOf({ kv, previous }: WatchEvent): number {
  return kv.key.length + kv.value.length + (previous?.value.length ?? 0);
}

/**
 * A stream of changes to a key or a range. Events are delivered in revision order, exactly once and without gaps, even across broken
 * connections, member changes and server restarts.
 *
 * The watch is requested when it is created, not when it is first read. Without `from`, it can miss
 * changes made before {@link started} resolves. It supports one reader. It ends without an error
 * when the client shuts down with a grace period, and with CLOSED when it is closed without one.
 *
 * @throws during iteration: CompactedError if the revision to resume from was compacted; ConclaveError CANCELLED, CLOSED, PERMISSION_DENIED,
 * REVISION_REGRESSED
 * @example
 * ```ts
 * let { revision: cursor } = await client.kv.put("orders/1", "paid");
 * for await (const event of client.watch("orders/", { from: cursor })) {
 *   console.log(event.type, event.keyText, event.text);
 *   cursor = event.next; // store this to resume later
 *   break;
 * }
 * ```
 */
export class Watch implements AsyncIterableIterator<WatchEvent>, AsyncDisposable {
  readonly #subscription: Subscription;
  readonly #bufferedEventsMax: number;
  readonly #bufferedBytesMax: number;
  readonly #stops: (() => void)[] = [];
  readonly #buffer: (WatchEvent | undefined)[] = [];
  #unreadBytes = 0;
  /** The index of the first unread event. Shifting the array for each event would take linear time. */
  #read = 0;
  readonly #reader = new AsyncReader<WatchEvent>(
    () => this.#takeBuffered(),
    () => this.#leave(null),
  );
  readonly #starters: PromiseWithResolvers<number>[] = [];
  #startedAt: number | null = null;
  /** The revision of the first event that was dropped unread; null if none was. */
  #droppedFrom: number | null = null;
  #over: { readonly error: ConclaveError | null } | null = null;

  /** @internal `finished` ends it without an error. */
  constructor(
    hub: WatchHub,
    namespace: Namespace,
    target: Target,
    options: WatchOptions,
    finished?: AbortSignal,
  ) {
    checkOptions(options, RULES);
    const { signal, only, from } = options;
    const eventsMax = options.bufferedEventsMax ?? 4_096;
    const bytesMax = options.bufferedBytesMax ?? 16 * 2 ** 20;
    mustCount(eventsMax >= 1, "bufferedEventsMax", "at least 1", eventsMax);
    mustCount(bytesMax >= 1, "bufferedBytesMax", "at least 1", bytesMax);
    this.#bufferedEventsMax = eventsMax;
    this.#bufferedBytesMax = bytesMax;
    const isRevision = from === undefined || (Number.isSafeInteger(from) && from >= 1);
    mustCount(isRevision, "from", "a revision (a positive integer)", from);
    const left = only === "put" ? [FilterType.NODELETE] : [FilterType.NOPUT];
    this.#subscription = hub.open(
      {
        ...namespace.rangeOf(target),
        startRevision: from ?? null,
        isExactStart: true,
        filters: only === undefined ? [] : left,
        prevKv: options.previous ?? false,
      },
      {
        onCreated: (storeRevision) => this.#onCreated(storeRevision),
        onEvents: (events) => this.#onEvents(watchEvents(namespace, events)),
        onFailed: (error) => this.#end(error),
      },
    );
    const cancel = () => this.#leave(endedBy(signal!, "not-applied"));
    const finish = () => {
      this.#reader.end(null);
      this.#end(finished!.reason);
    };
    this.#stops.push(onAbort(finished, finish));
    if (this.#over === null) this.#stops.push(onAbort(signal, cancel));
  }

  /**
   * Resolves with the store revision at which the server first confirmed the watch. Every later change will be delivered.
   * @throws TypeError if the watch is closed before it starts; otherwise the errors listed for the class
   */
  started(): Promise<number> {
    const refusal = rejectSurplus(arguments, 0);
    if (refusal !== null) return refusal;
    if (this.#startedAt !== null) return Promise.resolve(this.#startedAt);
    if (this.#over !== null) return Promise.reject(this.#over.error ?? endedEarly());
    const starter = Promise.withResolvers<number>();
    this.#starters.push(starter);
    return starter.promise;
  }

  /**
   * The revision to pass as `from` to resume after the events that have been read. Unlike {@link WatchEvent.next}, it also advances while
   * the watched keys do not change, about once a minute. Store it regularly, so that the stored position is not compacted. It never passes
   * an unread event, but it does pass the one that is being processed. Without `from`, it is `null` until the watch has started.
   *
   * @example
   * ```ts
   * const { revision } = await client.kv.put("orders/1", "paid");
   * await using watch = client.watch("orders/", { from: revision });
   * console.log(watch.cursor === revision); // true
   * const { value: event } = await watch.next();
   * console.log(watch.cursor === event?.next); // true
   * ```
   */
  get cursor(): number | null {
    return (
      this.#droppedFrom ?? this.#buffer[this.#read]?.revision ?? this.#subscription.cursor.next
    );
  }

  /** Returns the next event. Called by `for await`. @throws the errors listed for the class */
  next(): Promise<IteratorResult<WatchEvent, undefined>> {
    return this.#reader.next();
  }

  /**
   * Ends the watch. `for await` calls this when the loop exits. Never rejects.
   * @example
   * ```ts
   * const watch = client.watch("orders/");
   * process.nextTick(() => watch.return());
   * for await (const event of watch) console.log(event.keyText); // ends without an error
   * ```
   */
  return(): Promise<IteratorResult<WatchEvent, undefined>> {
    return this.#reader.return();
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.return();
  }

  #onCreated(storeRevision: number): void {
    this.#startedAt ??= storeRevision;
    for (const starter of this.#starters.splice(0)) starter.resolve(this.#startedAt);
  }

  #onEvents(events: readonly WatchEvent[]): void {
    for (const event of events) {
      this.#buffer.push(event);
      this.#unreadBytes += sizeBytesOf(event);
    }
    this.#reader.wake();
    const unread = this.#buffer.length - this.#read;
    if (unread >= this.#bufferedEventsMax || this.#unreadBytes >= this.#bufferedBytesMax) {
      this.#subscription.pause();
    }
  }

  #takeBuffered(): IteratorYieldResult<WatchEvent> | null {
    const value = this.#buffer[this.#read];
    if (value === undefined) return null;
    this.#buffer[this.#read] = undefined;
    this.#read += 1;
    this.#unreadBytes -= sizeBytesOf(value);
    const unread = this.#buffer.length - this.#read;
    if (unread === 0 || (this.#read >= 64 && this.#read >= unread)) {
      this.#buffer.splice(0, this.#read);
      this.#read = 0;
    }
    if (unread <= this.#bufferedEventsMax / 2 && this.#unreadBytes <= this.#bufferedBytesMax / 2) {
      this.#subscription.resume();
    }
    return { done: false, value };
  }

  /** Ends the watch, and drops its unread events. */
  #leave(error: ConclaveError | null): void {
    this.#droppedFrom ??= this.#buffer[this.#read]?.revision ?? null;
    this.#buffer.length = 0;
    this.#unreadBytes = 0;
    this.#read = 0;
    this.#end(error);
  }

  #end(error: ConclaveError | null): void {
    if (this.#over !== null) return;
    this.#over = { error };
    this.#subscription.close();
    for (const stop of this.#stops.splice(0)) stop();
    for (const starter of this.#starters.splice(0)) starter.reject(error ?? endedEarly());
    this.#reader.end(error);
  }
}

function endedEarly(): TypeError {
  return new TypeError("the watch was closed before it started");
}
