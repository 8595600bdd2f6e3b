import { type Deferred, deferred } from "@conclave/base";
import { onAbort } from "../abort.ts";
import { ConclaveError } from "../errors.ts";
import type { KeyValue } from "../kv/key-value.ts";

/** Tasks of one client that may wait for one name. Beyond it, `enter` is refused with LOCAL_QUEUE_FULL. */
export const LOCAL_WAITERS_MAX = 10_000;
/** Tasks of one client that may stand in the server's queue of one name at once. Those beyond it wait here. */
export const LOCAL_PLACES = 8;
/** Entries that are asked for one after the other once the server took two in another order. Count. */
const CAREFUL_FOR = 1_000;

/**
 * - `place`: a task that stands next to others in the server's queue, and takes over from the one before it
 * - `whole`: one that has the name for itself among the tasks of its client
 */
export type Share = "place" | "whole";

interface Waiter {
  readonly share: Share;
  readonly turn: Deferred<LocalTurn>;
  stopListening: () => void;
}

/**
 * The tasks of one client that want one name. However many there are, a few entries stand for them at the server (failure
 * mode 16), and the others wait here. A task lets the next one have its turn when it gives up its hold, and queues up anew
 * behind the waiters of other clients: no client keeps a lock to itself.
 *
 * A task whose entry stands directly behind that of another task of its client needs no server to learn that it is next:
 * nobody can come between, and that the other gave up its hold is known here before the server knows it.
 */
export class LocalQueue {
  readonly #name: string;
  readonly #onIdle: () => void;
  #freePlaces = LOCAL_PLACES;
  /** Tasks without a turn. Lists, for a line is made for each task that comes alone, and sets cost more. */
  readonly #waiting: Waiter[] = [];
  /** Turns that have not ended. */
  readonly #turns: LocalTurn[] = [];
  /** The last of those with a `place`. */
  #last: LocalTurn | null = null;
  /** Each is called when a task begins to wait. */
  readonly #listeners: (() => void)[] = [];

  /** @internal */
  constructor(name: string, onIdle: () => void) {
    this.#name = name;
    this.#onIdle = onIdle;
  }

  /** Waits for the turn, first come first served. Rejects with the signal's reason if it aborts first. */
  enter(signal: AbortSignal, share: Share = "whole"): Promise<LocalTurn> {
    if (signal.aborted) {
      this.#lookWhetherIdle();
      return Promise.reject(signal.reason);
    }
    const turn = this.enterNow(share);
    if (turn !== null) return Promise.resolve(turn);
    if (this.#waiting.length >= LOCAL_WAITERS_MAX) {
      const message = `${LOCAL_WAITERS_MAX} tasks of this client wait for ${JSON.stringify(this.#name)}`;
      return Promise.reject(new ConclaveError("LOCAL_QUEUE_FULL", "not-applied", message));
    }
    const waiter: Waiter = { share, turn: deferred<LocalTurn>(), stopListening: () => {} };
    this.#waiting.push(waiter);
    for (const listener of [...this.#listeners]) listener();
    waiter.stopListening = onAbort(signal, () => {
      remove(this.#waiting, waiter);
      waiter.turn.reject(signal.reason);
      this.#admit(); // Those behind may need less room.
    });
    return waiter.turn.promise;
  }

  /** The turn if there is room for it and nobody waits, else null. */
  enterNow(share: Share): LocalTurn | null {
    return this.#waiting.length === 0 && this.#hasRoom(share) ? this.#take(share) : null;
  }

  /** The turn if no task has or awaits one, else null. */
  tryEnter(share: Share = "whole"): LocalTurn | null {
    return this.#freePlaces === LOCAL_PLACES ? this.enterNow(share) : null;
  }

  /** Calls back whenever a task begins to wait here, at once if one does. Returns the way to stop listening. */
  onWaiting(callback: () => void): () => void {
    this.#listeners.push(callback);
    if (this.#waiting.length > 0) callback();
    return () => {
      remove(this.#listeners, callback);
      this.#lookWhetherIdle();
    };
  }

  /** The task whose entry was read as `found`; null if it is not of this client, or its turn has ended. */
  find(found: Pick<KeyValue, "keyText" | "createRevision">): LocalTurn | null {
    for (const turn of this.#turns) {
      // Keys are used again, but each revision creates a key once.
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
    this.#lookWhetherIdle();
  }

  /** @internal */
  onAnswered(): void {
    this.#lookWhetherIdle();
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

  /** Gives the places that are free to those who wait, in their order: nobody overtakes one who needs more room. */
  #admit(): void {
    while (this.#waiting.length > 0 && this.#hasRoom(this.#waiting[0]!.share)) {
      const waiter = this.#waiting.shift()!;
      waiter.stopListening();
      waiter.turn.resolve(this.#take(waiter.share));
    }
  }

  #lookWhetherIdle(): void {
    const inUse = this.#turns.length + this.#waiting.length + this.#listeners.length;
    if (inUse === 0 && (this.#last === null || this.#last.isAnswered)) this.#onIdle();
  }
}

/** The lines of one client. */
export class LocalQueues {
  readonly #lines = new Map<string, LocalQueue>();
  /** Entries that still wait for the answer of the one before them, after the server took requests in another order. */
  #carefulFor = 0;

  /** The line for a name. It is forgotten when it is idle: to be used at once. */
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
   * The task of this client whose entry was read as `found` in the queue of `name`, or null. An entry of another queue is none: what
   * holds `order/42` is in the way of `order`, but whoever gives it up does not hold that.
   */
  find(name: string, found: Pick<KeyValue, "keyText" | "createRevision">): LocalTurn | null {
    return this.#lines.get(name)?.find(found) ?? null;
  }

  /**
   * Whether to rely on it that requests which are under way at once come into effect in the order in which they were made. At our
   * server they do; etcd has a thread for each, and a request that is made again on another connection comes late anywhere.
   */
  reliesOnOrder(): boolean {
    if (this.#carefulFor === 0) return true;
    this.#carefulFor -= 1;
    return false;
  }

  /** They did not. */
  noteDisorder(): void {
    this.#carefulFor = CAREFUL_FOR;
  }
}

function remove<T>(list: T[], one: T): void {
  const at = list.indexOf(one);
  if (at !== -1) list.splice(at, 1);
}

function placesOf(share: Share): number {
  return share === "place" ? 1 : LOCAL_PLACES;
}

/** What became of a hold, for the task behind it. */
type Fate = "given-up" | "otherwise";

/** The turn of one task, from before its entry is asked for until that is gone from the server's queue. */
export class LocalTurn {
  /** Of its entry. Empty while that was not asked for. */
  key = "";
  /** When the entry was asked for last, on the client's clock. */
  sentAtMs = 0;
  /** Null while the entry is not known to stand in the queue. */
  createRevision: number | null = null;
  /** The task whose entry was asked for before, if that has no answer; null from its own answer on. */
  ahead: LocalTurn | null;
  /** Whether it is known what became of the entry. */
  isAnswered = false;
  readonly #line: LocalQueue;
  readonly #share: Share;
  #hasLeft = false;
  #wasRepeated = false;
  #fate: Fate | null = null;
  /** Each looks whether what it waits for has happened. */
  readonly #waiting: (() => void)[] = [];

  /** @internal */
  constructor(line: LocalQueue, share: Share, last: LocalTurn | null) {
    this.#line = line;
    this.#share = share;
    this.ahead = last?.isAnswered === false ? last : null;
  }

  /** Whether the first request for the entry was made, and it is not known yet what became of it. */
  get isUnderWay(): boolean {
    return this.key !== "" && !this.#wasRepeated && !this.isAnswered;
  }

  /** Whether the entry stands in the queue by the first request for it. */
  get stoodAtOnce(): boolean {
    return this.createRevision !== null && !this.#wasRepeated;
  }

  /** The entry is asked for now. */
  send(key: string, sentAtMs: number): void {
    this.key = key;
    this.sentAtMs = sentAtMs;
  }

  /** The entry will be asked for again. */
  repeat(): void {
    this.#wasRepeated = true;
  }

  /** The entry stands in the queue. */
  stand(createRevision: number): void {
    this.createRevision = createRevision;
    this.#answer();
  }

  /** The task held the name until now, and gives it up: whoever is next holds it from here. */
  giveUp(): void {
    this.#fate ??= "given-up";
    this.#tell();
  }

  /** Lets the next task have its turn. Calling it again changes nothing. */
  leave(): void {
    if (this.#hasLeft) return;
    this.#hasLeft = true;
    this.#line.onLeft(this.#share);
  }

  /**
   * The task has left, and its entry is gone from the queue. Who is behind it has to ask the server, unless the hold was given up. If
   * the entry never came to stand there, who asked after it still comes after the one before it.
   */
  end(): void {
    this.#fate ??= "otherwise";
    if (this.ahead === null || this.isAnswered) this.#answer();
    else void this.ahead.untilAnswered().then(() => this.#answer());
    this.leave();
    this.#line.onEnded(this);
  }

  /** Resolves when the entry stands in the queue or is gone. @throws the signal's reason */
  untilAnswered(signal?: AbortSignal): Promise<void> {
    return this.#until(() => this.isAnswered, signal);
  }

  /** Resolves when the hold is given up, or ended otherwise. @throws the signal's reason */
  async untilOver(signal: AbortSignal): Promise<Fate> {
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
    for (const look of [...this.#waiting]) look();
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
