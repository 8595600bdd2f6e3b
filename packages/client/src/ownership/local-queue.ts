import { type Deferred, deferred } from "@conclave/base";
import { onAbort } from "../abort.ts";
import { ConclaveError } from "../errors.ts";
import type { KeyValue } from "../kv/key-value.ts";

/** The maximum number of one client's tasks that wait for one name. Beyond it, `enter` is refused with LOCAL_QUEUE_FULL. */
export const LOCAL_WAITERS_MAX = 10_000;
/** Tasks of one client that may be in the server's queue of one name at a time. The others wait locally. */
export const LOCAL_PLACES = 8;
/** After the server reordered two requests, this many entries are created one at a time. */
const SEQUENTIAL_COUNT = 1_000;

/**
 * - `place`: the task queues next to others of its client at the server, and takes over from the previous one
 * - `whole`: the task is the only one of its client in the server's queue
 */
export type Share = "place" | "whole";

interface Waiter {
  readonly share: Share;
  readonly turn: Deferred<LocalTurn>;
  stopListening: () => void;
}

/**
 * The tasks of one client that want one name. Only a few of them have entries at the server (failure mode 16); the others
 * wait here. A task that releases admits the next, which queues behind the waiters of other clients, so no client
 * monopolises a lock.
 *
 * A task whose entry is directly behind that of another local task needs no round trip to take over: no entry can come
 * between them, and the release is known here before the server knows it.
 */
export class LocalQueue {
  readonly #name: string;
  readonly #onIdle: () => void;
  #freePlaces = LOCAL_PLACES;
  /** Tasks without a turn. Arrays, because a queue is created for every uncontended lock and sets cost more. */
  readonly #waiting: Waiter[] = [];
  /** Turns that have not ended. */
  readonly #turns: LocalTurn[] = [];
  /** The last turn with a `place`. */
  #last: LocalTurn | null = null;
  /** Each is called when a task begins to wait. */
  readonly #listeners: (() => void)[] = [];

  /** @internal */
  constructor(name: string, onIdle: () => void) {
    this.#name = name;
    this.#onIdle = onIdle;
  }

  /** Waits for a turn, first come, first served. Rejects with the signal's reason if it aborts first. */
  enter(signal: AbortSignal, share: Share = "whole"): Promise<LocalTurn> {
    if (signal.aborted) {
      this.#dropIfIdle();
      return Promise.reject(signal.reason);
    }
    const turn = this.enterNow(share);
    if (turn !== null) return Promise.resolve(turn);
    if (this.#waiting.length >= LOCAL_WAITERS_MAX) {
      const message = `${LOCAL_WAITERS_MAX} tasks of this client are already waiting for ${JSON.stringify(this.#name)}`;
      return Promise.reject(new ConclaveError("LOCAL_QUEUE_FULL", "not-applied", message));
    }
    const waiter: Waiter = { share, turn: deferred<LocalTurn>(), stopListening: () => {} };
    this.#waiting.push(waiter);
    for (const listener of [...this.#listeners]) listener();
    waiter.stopListening = onAbort(signal, () => {
      remove(this.#waiting, waiter);
      waiter.turn.reject(signal.reason);
      this.#admit(); // The following tasks may need fewer places.
    });
    return waiter.turn.promise;
  }

  /** A turn if there is room and no task waits, else null. */
  enterNow(share: Share): LocalTurn | null {
    return this.#waiting.length === 0 && this.#hasRoom(share) ? this.#take(share) : null;
  }

  /** A turn if no task has or awaits one, else null. */
  tryEnter(share: Share = "whole"): LocalTurn | null {
    return this.#freePlaces === LOCAL_PLACES ? this.enterNow(share) : null;
  }

  /** Calls back whenever a task starts to wait, immediately if one is waiting. Returns a function that stops listening. */
  onWaiting(callback: () => void): () => void {
    this.#listeners.push(callback);
    if (this.#waiting.length > 0) callback();
    return () => {
      remove(this.#listeners, callback);
      this.#dropIfIdle();
    };
  }

  /** The turn whose entry is `found`; null if it belongs to another client or has ended. */
  find(found: Pick<KeyValue, "keyText" | "createRevision">): LocalTurn | null {
    for (const turn of this.#turns) {
      // Keys are reused, but a key and its create revision are unique.
      if (turn.createRevision === found.createRevision && turn.key === found.keyText) return turn;
    }
    return null;
  }

  /** @internal */
  onLeft(share: Share): void {
    this.#freePlaces += placesOf(share);
    this.#admit();
  }

  /** @internal */
  onEnded(turn: LocalTurn): void {
    remove(this.#turns, turn);
    this.#dropIfIdle();
  }

  /** @internal */
  onAnswered(): void {
    this.#dropIfIdle();
  }

  #hasRoom(share: Share): boolean {
    return this.#freePlaces >= placesOf(share);
  }

  #take(share: Share): LocalTurn {
    this.#freePlaces -= placesOf(share);
    const turn = new LocalTurn(this, share, this.#last);
    this.#turns.push(turn);
    if (share === "place") this.#last = turn;
    return turn;
  }

  /** Gives free places to the waiters in order. None overtakes a task that needs more places. */
  #admit(): void {
    while (this.#waiting.length > 0 && this.#hasRoom(this.#waiting[0]!.share)) {
      const waiter = this.#waiting.shift()!;
      waiter.stopListening();
      waiter.turn.resolve(this.#take(waiter.share));
    }
  }

  #dropIfIdle(): void {
    const inUse = this.#turns.length + this.#waiting.length + this.#listeners.length;
    if (inUse === 0 && (this.#last === null || this.#last.isAnswered)) this.#onIdle();
  }
}

/** The local queues of one client. */
export class LocalQueues {
  readonly #lines = new Map<string, LocalQueue>();
  /** How many more entries wait for the previous one's response before they are sent. */
  #sequentialCount = 0;

  /** The queue of a name. Use it immediately: an idle queue is dropped. */
  of(name: string): LocalQueue {
    const known = this.#lines.get(name);
    if (known !== undefined) return known;
    const line: LocalQueue = new LocalQueue(name, () => {
      if (this.#lines.get(name) === line) this.#lines.delete(name);
    });
    this.#lines.set(name, line);
    return line;
  }

  /**
   * The local turn whose entry is `found` in the queue of `name`, or null. Entries of other names do not count: the holder
   * of `order/42` blocks `order`, but cannot hand it over.
   */
  find(name: string, found: Pick<KeyValue, "keyText" | "createRevision">): LocalTurn | null {
    return this.#lines.get(name)?.find(found) ?? null;
  }

  /**
   * Whether to assume that concurrent requests take effect in the order in which they were sent. They do at a Conclave
   * server; etcd handles each on its own thread, and a request that is retried on another connection is late on any server.
   */
  reliesOnOrder(): boolean {
    if (this.#sequentialCount === 0) return true;
    this.#sequentialCount -= 1;
    return false;
  }

  /** Records that the server reordered two requests. */
  onReordered(): void {
    this.#sequentialCount = SEQUENTIAL_COUNT;
  }
}

function remove<T>(list: T[], one: T): void {
  const at = list.indexOf(one);
  if (at !== -1) list.splice(at, 1);
}

function placesOf(share: Share): number {
  return share === "place" ? 1 : LOCAL_PLACES;
}

/** How a hold ended, as the next task sees it. */
type HoldEnd = "given-up" | "otherwise";

/** The turn of one task, from before its entry is requested until the entry has left the server's queue. */
export class LocalTurn {
  /** The key of its entry. Empty until the entry is requested. */
  key = "";
  /** When the entry was last requested, on the client's clock. */
  sentAtMs = 0;
  /** Null until the entry is known to be in the queue. */
  createRevision: number | null = null;
  /** The previous task, while neither its entry nor this one has a response. */
  ahead: LocalTurn | null;
  /** Whether the outcome of the entry's creation is known. */
  isAnswered = false;
  readonly #line: LocalQueue;
  readonly #share: Share;
  #hasLeft = false;
  #wasRepeated = false;
  #fate: HoldEnd | null = null;
  /** Each checks the condition of one pending wait. */
  readonly #waiting: (() => void)[] = [];

  /** @internal */
  constructor(line: LocalQueue, share: Share, last: LocalTurn | null) {
    this.#line = line;
    this.#share = share;
    this.ahead = last?.isAnswered === false ? last : null;
  }

  /** Whether the first request for the entry is in flight. */
  get isInFlight(): boolean {
    return this.key !== "" && !this.#wasRepeated && !this.isAnswered;
  }

  /** Whether the first request created the entry. */
  get wasCreatedFirstTime(): boolean {
    return this.createRevision !== null && !this.#wasRepeated;
  }

  /** Records that the entry is being requested. */
  send(key: string, sentAtMs: number): void {
    this.key = key;
    this.sentAtMs = sentAtMs;
  }

  /** Records that the request will be retried. */
  repeat(): void {
    this.#wasRepeated = true;
  }

  /** Records that the entry is in the queue. */
  markQueued(createRevision: number): void {
    this.createRevision = createRevision;
    this.#answer();
  }

  /** Hands the name over to the next local task. */
  giveUp(): void {
    this.#fate ??= "given-up";
    this.#tell();
  }

  /** Frees the turn's places for other tasks. Idempotent. */
  leave(): void {
    if (this.#hasLeft) return;
    this.#hasLeft = true;
    this.#line.onLeft(this.#share);
  }

  /**
   * Ends the turn once its entry has left the queue. The next task has to ask the server, unless the name was handed over.
   * If the entry was never created, the next task still waits for the response of the previous one.
   */
  end(): void {
    this.#fate ??= "otherwise";
    if (this.ahead === null || this.isAnswered) this.#answer();
    else void this.ahead.untilAnswered().then(() => this.#answer());
    this.leave();
    this.#line.onEnded(this);
  }

  /** Resolves when the entry is in the queue or gone. @throws the signal's reason */
  untilAnswered(signal?: AbortSignal): Promise<void> {
    return this.#until(() => this.isAnswered, signal);
  }

  /** Resolves when the hold is handed over or ends in another way. @throws the signal's reason */
  async untilOver(signal: AbortSignal): Promise<HoldEnd> {
    await this.#until(() => this.#fate !== null, signal);
    return this.#fate!;
  }

  #answer(): void {
    this.ahead = null;
    this.isAnswered = true;
    this.#tell();
    this.#line.onAnswered();
  }

  #tell(): void {
    if (this.#waiting.length > 0) for (const look of [...this.#waiting]) look();
  }

  #until(isSo: () => boolean, signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      const look = () => {
        if (isSo()) leave(resolve);
      };
      const leave = (settle: () => void) => {
        remove(this.#waiting, look);
        stop();
        settle();
      };
      let stop = () => {};
      this.#waiting.push(look);
      stop = onAbort(signal, () => leave(() => reject(signal?.reason)));
      look();
    });
  }
}
