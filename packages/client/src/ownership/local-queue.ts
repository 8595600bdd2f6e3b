import { byteStringOf, type Deferred, deferred } from "@conclave/base";
import { onAbort } from "../abort.ts";
import { ConclaveError } from "../errors.ts";
import { bytesToSend } from "../kv/keys.ts";
import type { StoredEntry } from "./entry.ts";
import type { Place } from "./order.ts";

/** The maximum number of one client's tasks that wait for one name. Beyond it, `enter` is refused with LOCAL_QUEUE_FULL. */
export const LOCAL_WAITERS_MAX = 10_000;
/** Tasks of one client that may be in the server's queue of one name at a time. The others wait locally. */
export const LOCAL_PLACES = 8;

type Sent = Pick<StoredEntry, "keys" | "createRevision">;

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
 */
export class LocalQueue {
  readonly #name: string;
  readonly #onIdle: () => void;
  #freePlaces = LOCAL_PLACES;
  /** Tasks without a turn. Arrays, because a queue is created for every uncontended lock and sets cost more. */
  readonly #waiting: Waiter[] = [];
  /** The turns with a `place` that have not ended, in order. */
  readonly #places: LocalTurn[] = [];
  /** The last of them to hand over and end. The next task may look for it only afterwards. */
  #handedOver: LocalTurn | null = null;
  /** All turns that have not ended. Count. */
  #turnCount = 0;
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

  /** The turn whose entry is `found`; null if it belongs to another client, or has ended without a handover. */
  find({ key, createRevision }: Omit<Place, "claim">): LocalTurn | null {
    // Keys are reused, but a key and its create revision are unique.
    const isFound = ({ entry }: LocalTurn) =>
      entry?.createRevision === createRevision && byteStringOf(bytesToSend(entry.keys[0]!)) === key;
    if (this.#handedOver !== null && isFound(this.#handedOver)) return this.#handedOver;
    return this.#places.find(isFound) ?? null;
  }

  /** @internal */
  before(turn: LocalTurn): LocalTurn | undefined {
    const at = this.#places.indexOf(turn);
    return at > 0 ? this.#places[at - 1] : undefined;
  }

  /** @internal */
  onLeft(share: Share): void {
    this.#freePlaces += placesOf(share);
    this.#admit();
  }

  /** @internal */
  onEnded(turn: LocalTurn): void {
    remove(this.#places, turn);
    if (turn.state === "handed-over") this.#handedOver = turn;
    this.#turnCount -= 1;
    this.#dropIfIdle();
  }

  #hasRoom(share: Share): boolean {
    return this.#freePlaces >= placesOf(share);
  }

  #take(share: Share): LocalTurn {
    this.#freePlaces -= placesOf(share);
    this.#turnCount += 1;
    const turn = new LocalTurn(this, share);
    if (share === "place") this.#places.push(turn);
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
    if (this.#turnCount + this.#waiting.length + this.#listeners.length === 0) this.#onIdle();
  }
}

/** The local queues of one client. */
export class LocalQueues {
  readonly #lines = new Map<string, LocalQueue>();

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
  find(name: string, found: Omit<Place, "claim">): LocalTurn | null {
    return this.#lines.get(name)?.find(found) ?? null;
  }
}

function remove<T>(list: T[], one: T): void {
  const at = list.indexOf(one);
  if (at !== -1) list.splice(at, 1);
}

function placesOf(share: Share): number {
  return share === "place" ? 1 : LOCAL_PLACES;
}

/**
 * - `waiting`: its entry has not been requested, or has to be requested again
 * - `sent`: the request has no response yet
 * - `queued`: its entry is in the server's queue
 * - `handed-over`: it has held the lock, and none of its guarded writes can still be applied. Final
 * - `ended`: it is over in any other way. Final
 */
export type TurnState = "waiting" | "sent" | "queued" | "handed-over" | "ended";

/** The turn of one task, from before its entry is requested until the entry has left the server's queue. */
export class LocalTurn {
  state: TurnState = "waiting";
  /** Null until it is requested. */
  entry: Sent | null = null;
  /** When the entry was last requested, on the client's clock. */
  sentAtMs = 0;
  readonly #line: LocalQueue;
  readonly #share: Share;
  #hasLeft = false;
  #hasEnded = false;
  /** Each is called at the next change of the state. */
  readonly #listeners: (() => void)[] = [];

  /** @internal */
  constructor(line: LocalQueue, share: Share) {
    this.#line = line;
    this.#share = share;
  }

  /** The task before it, while that one's entry is not known to be in the queue. */
  get previous(): LocalTurn | null {
    const turn = this.#line.before(this);
    return turn?.state === "waiting" || turn?.state === "sent" ? turn : null;
  }

  send(entry: Sent, sentAtMs: number): void {
    this.entry = entry;
    this.sentAtMs = sentAtMs;
    this.moveTo("sent");
  }

  moveTo(state: TurnState): void {
    if (this.#isOver) return;
    this.state = state;
    for (const listener of this.#listeners.splice(0)) listener();
  }

  /** Frees the turn's places for other tasks. Idempotent. */
  leave(): void {
    if (this.#hasLeft) return;
    this.#hasLeft = true;
    this.#line.onLeft(this.#share);
  }

  /** Ends the turn once its entry has left the queue. Idempotent. */
  end(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.moveTo("ended");
    this.leave();
    this.#line.onEnded(this);
  }

  /** @throws the signal's reason */
  untilChanged(signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      const listener = () => {
        stop();
        resolve();
      };
      this.#listeners.push(listener);
      const stop = onAbort(signal, () => {
        remove(this.#listeners, listener);
        reject(signal.reason);
      });
    });
  }

  /** Resolves when the state is final. @throws the signal's reason */
  async untilOver(signal: AbortSignal): Promise<void> {
    while (!this.#isOver) await this.untilChanged(signal);
  }

  get #isOver(): boolean {
    return this.state === "handed-over" || this.state === "ended";
  }
}
