/**
 * Watches on the queues of locks. The tasks of a client share them, and reuse them, because a watch
 * costs more than a lock.
 */
import { assert, type Timer } from "@conclave/base";
import { FilterType } from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import { KeyValue } from "../../etcd/kv/key-value.ts";
import type { Target } from "../../etcd/kv/keys.ts";
import type { Subscription, WatchSink } from "../../etcd/watch/subscription.ts";
import type { ConclaveError } from "../../support/errors/errors.ts";
import { isEntry, queuePrefix } from "../mutex/order.ts";

/** How long a watch without listeners is kept for the next one, ms. */
const LINGER_MS = 150;
/**
 * Changes that a watch remembers for the next listener. A watch that receives this many events
 * without a listener is closed.
 */
const RECENT_MAX = 16;
/**
 * A `requested` watch also receives the puts of nested names, which may be the locks of every other
 * client. These watches of a client may receive this many events for each of its requests with
 * `retain`, and save up to the maximum. One that exceeds that is closed.
 */
const EVENTS_PER_REQUEST = 32;
export const SAVED_EVENTS_MAX = 1_000;

/**
 * - `deleted`: a key below the name is deleted
 * - `queued`: an entry is created below the name, which includes those of nested names
 * - `requested`: an entry is created for the name itself
 */
type Change = "deleted" | "queued" | "requested";

type Events = Parameters<WatchSink["onEvents"]>[0];

interface Listener extends Pick<WatchSink, "onFailed" | "onInterrupted"> {
  /** The last revision that it does not need. */
  readonly after: number;
  /** Whole revisions, in order. May be called before `open` returns. */
  onChanges(pairs: readonly KeyValue[]): void;
}

/** What the watches of one client share. */
interface WatchTable {
  readonly context: ClientContext;
  /** The newest watch for each change and name. Only that one gets new listeners. */
  readonly current: Map<string, QueueWatch>;
  /** The events that `requested` watches may still receive: see {@link EVENTS_PER_REQUEST}. */
  savedEvents: number;
}

/** The watches of one client. */
export class QueueWatches {
  readonly #table: WatchTable;

  constructor(context: ClientContext) {
    this.#table = { context, current: new Map(), savedEvents: SAVED_EVENTS_MAX };
  }

  onRetainRequest(): void {
    const table = this.#table;
    table.savedEvents = Math.min(table.savedEvents + EVENTS_PER_REQUEST, SAVED_EVENTS_MAX);
  }

  open(change: Change, name: string, listener: Listener): { close(): void } {
    const watch = this.#watchFor(change, name, listener.after);
    watch.add(listener);
    return { close: () => watch.remove(listener) };
  }

  #watchFor(change: Change, name: string, after: number): QueueWatch {
    const id = idOf(change, name);
    const known = this.#table.current.get(id);
    if (known?.canServe(after)) return known;
    const watch = new QueueWatch(this.#table, change, name, after);
    this.#table.current.set(id, watch);
    return watch;
  }
}

type WatchState =
  | { readonly kind: "in-use" }
  | { readonly kind: "idle"; readonly timer: Timer; eventCount: number }
  | { readonly kind: "closed" };

const IN_USE: WatchState = { kind: "in-use" };
const CLOSED: WatchState = { kind: "closed" };

/** One kind of change in one queue. */
class QueueWatch {
  readonly #table: WatchTable;
  readonly #change: Change;
  readonly #id: string;
  readonly #prefix: string;
  /** The endpoint that it preferred when it was opened. */
  readonly #leader: string | undefined;
  readonly #listeners = new Set<Listener>();
  /** The oldest first. */
  readonly #recent: KeyValue[] = [];
  readonly #subscription: Subscription;
  /** Every change after this revision is in `#recent`, or has yet to arrive. */
  #completeAfter: number;
  #state = IN_USE;

  constructor(table: WatchTable, change: Change, name: string, completeAfter: number) {
    const { namespace, handoverHub, transport } = table.context;
    this.#table = table;
    this.#change = change;
    this.#id = idOf(change, name);
    this.#prefix = queuePrefix(name);
    this.#leader = transport.leaderForWatches;
    this.#completeAfter = completeAfter;
    const range = namespace.rangeOf(targetOf(change, this.#prefix));
    const filters = [change === "deleted" ? FilterType.NOPUT : FilterType.NODELETE];
    const spec = { ...range, startRevision: completeAfter + 1, filters };
    this.#subscription = handoverHub.open(spec, {
      onEvents: (events) => this.#onEvents(events),
      onInterrupted: () => this.#onInterrupted(),
      onFailed: (error) => this.#onFailed(error),
    });
  }

  /** Whether a listener that needs every change after this revision can use it. */
  canServe(after: number): boolean {
    // Under constant contention, a watch would otherwise stay with a former leader.
    if (this.#leader !== this.#table.context.transport.leaderForWatches) return false;
    return this.#completeAfter <= after;
  }

  add(listener: Listener): void {
    this.#setState(IN_USE);
    this.#listeners.add(listener);
    notify(listener, this.#recent);
  }

  remove(listener: Listener): void {
    if (!this.#listeners.delete(listener) || this.#listeners.size > 0) return;
    // A watch that has been replaced will get no further listener.
    if (!this.#isCurrent) {
      this.#close();
      return;
    }
    const timer = this.#table.context.runtime.clock.setTimer(LINGER_MS, () => this.#close());
    this.#setState({ kind: "idle", timer, eventCount: 0 });
  }

  get #isCurrent(): boolean {
    return this.#table.current.get(this.#id) === this;
  }

  #onEvents(events: Events): void {
    this.#closeIfBusyWhileIdle(events.length);
    const { namespace } = this.#table.context;
    const all = events.map(({ kv }) => new KeyValue(namespace, kv!));
    const pairs = all.filter((pair) => this.#isWanted(pair));
    this.#remember(pairs);
    for (const listener of this.#listeners) notify(listener, pairs);
    if (this.#change === "requested") this.#spendSavedEvents(events.length);
  }

  #closeIfBusyWhileIdle(eventCount: number): void {
    if (this.#state.kind !== "idle") return;
    this.#state.eventCount += eventCount;
    if (this.#state.eventCount >= RECENT_MAX) this.#close();
  }

  #isWanted(pair: KeyValue): boolean {
    if (this.#change === "deleted") return true;
    const isNested = pair.keyText.includes("/", this.#prefix.length);
    if (this.#change === "requested" && isNested) return false;
    return pair.createRevision === pair.modRevision && isEntry(pair);
  }

  #remember(pairs: readonly KeyValue[]): void {
    for (const pair of pairs) this.#recent.push(pair);
    const forgotten = this.#recent.splice(0, this.#recent.length - RECENT_MAX);
    this.#completeAfter = forgotten.at(-1)?.modRevision ?? this.#completeAfter;
    this.#table.context.runtime.checkAfterStep?.(this);
  }

  #spendSavedEvents(eventCount: number): void {
    this.#table.savedEvents = Math.max(this.#table.savedEvents - eventCount, 0);
    if (this.#table.savedEvents > 0) return;
    this.#close();
    this.#onInterrupted();
  }

  #onInterrupted(): void {
    for (const listener of this.#listeners) listener.onInterrupted?.();
  }

  #onFailed(error: ConclaveError): void {
    this.#close();
    for (const listener of this.#listeners) listener.onFailed(error);
  }

  #close(): void {
    this.#subscription.close();
    this.#setState(CLOSED);
    if (this.#isCurrent) this.#table.current.delete(this.#id);
  }

  #setState(state: WatchState): void {
    assert(this.#state !== CLOSED || state === CLOSED, "a closed watch is not used again");
    // The timer would keep the process alive after the client has closed.
    if (this.#state.kind === "idle") this.#state.timer.cancel();
    this.#state = state;
    this.#table.context.runtime.checkAfterStep?.(this);
  }

  assertInvariants(): void {
    const { kind } = this.#state;
    assert(this.#recent.length <= RECENT_MAX, "a watch remembers a limited number of changes");
    assert(
      kind !== "in-use" || this.#listeners.size > 0,
      "an unused watch is closed or has a timer",
    );
    assert(kind !== "idle" || this.#listeners.size === 0, "no timer closes a watch that is in use");
    assert(kind !== "closed" || !this.#isCurrent, "no new listener gets a closed watch");
  }
}

const idOf = (change: Change, name: string): string => `${change} ${name}`;

function targetOf(change: Change, prefix: string): Target {
  // The key of an entry continues with a lease id in hexadecimal, so nested names that start
  // otherwise are outside this range.
  return change === "requested" ? { from: `${prefix}-`, to: `${prefix}g` } : { prefix };
}

function notify(listener: Listener, pairs: readonly KeyValue[]): void {
  const later = pairs.filter(({ modRevision }) => modRevision > listener.after);
  if (later.length > 0) listener.onChanges(later);
}
