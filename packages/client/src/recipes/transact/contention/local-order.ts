import { assert, type Timer } from "@conclave/base";
import type { Runtime } from "../../../support/runtime/runtime.ts";
import { LOCAL_PLACES_MAX, TURN_MS_MAX } from "./limits.ts";

/** A place runs for twice the time of its lost attempt, and this much more. ms */
const RUN_SLACK_MS = 250;
/** The places at the front of a queue that may run. It limits the search for one. Count. */
const CANDIDATES_MAX = 128;
/** The later places, one after another, for which a place waits before none may pass it. Count. */
const OVERTAKEN_MAX = 3;

/** The position of a transaction in the queues of its names. */
export interface Place {
  readonly queues: readonly Queue[];
  /** Resolves when the state is not `waiting` any more. */
  readonly ready: PromiseWithResolvers<void>;
  /** The duration of the attempt that it has lost. */
  readonly attemptMs: number;
  state: "waiting" | "running" | "left";
  /** When it began to wait or to run. */
  sinceMs: number;
  /** Lower ones run first. Unique among the places that have not left. */
  ticket: number;
  /** Whether its ticket is that of an abandoned place. */
  isPromoted: boolean;
  /** Whether an expired place has ended during its current attempt, and may have defeated it. */
  isDisturbed: boolean;
  overtakenCount: number;
  /** The {@link Queue.startedCount} of each of its queues when it joined. */
  readonly startedBefore: readonly number[];
  /** Ends the state `running`, or checks the progress of a waiting place. */
  timer: Timer | null;
}

interface Queue {
  readonly name: string;
  running: Place | null;
  /** In the order of their tickets. */
  readonly waiting: Place[];
  startedCount: number;
  /** The first place that has expired. If all bodies have become slower, no other should. */
  expired: Place | null;
}

type OrderRuntime = Pick<Runtime, "clock" | "checkAfterStep">;

/**
 * Runs the conflicting transactions of one client one at a time, with a queue for each name.
 * A place takes all its names at once, and occupies none while it waits. So there is no cycle, and
 * a slow transaction does not delay other names through those that wait for it.
 */
export class LocalOrder {
  readonly #runtime: OrderRuntime;
  readonly #places = new Set<Place>();
  readonly #queues = new Map<string, Queue>();
  #lastTicket = 0;

  constructor({ runtime }: { readonly runtime: OrderRuntime }) {
    this.#runtime = runtime;
  }

  get isEmpty(): boolean {
    return this.#places.size === 0;
  }

  /** Whether a new place with these names would have to wait. */
  isTaken(names: readonly string[]): boolean {
    return names.some((name) => {
      const queue = this.#queues.get(name);
      return queue !== undefined && !isFreeFor(null, queue);
    });
  }

  /** Requires: the names are distinct. @returns null if there is no name or no room */
  maybeJoin(names: readonly string[], attemptMs: number): Place | null {
    if (names.length === 0 || this.#places.size >= LOCAL_PLACES_MAX) return null;
    const queues = names.map(
      (name) =>
        this.#queues.get(name) ?? {
          name,
          running: null,
          waiting: [],
          startedCount: 0,
          expired: null,
        },
    );
    const place: Place = {
      queues,
      ready: Promise.withResolvers(),
      attemptMs,
      state: "waiting",
      sinceMs: this.#runtime.clock.nowMs(),
      ticket: ++this.#lastTicket,
      isPromoted: false,
      isDisturbed: false,
      overtakenCount: 0,
      startedBefore: queues.map(({ startedCount }) => startedCount),
      timer: null,
    };
    for (const queue of queues) this.#queues.set(queue.name, queue);
    this.#places.add(place);
    enqueue(place);
    if (mayRun(place)) this.#start(place);
    this.#runtime.checkAfterStep?.(this);
    return place;
  }

  leave(place: Place): void {
    if (this.#maybeRemove(place)) this.#advance(place.queues);
    else this.#extendSuccessors(place);
  }

  /** An attempt that has lost to an expired place does not count toward the time of this one. */
  onConflict(place: Place): void {
    if (place.isDisturbed && place.state === "running") this.#expireLater(place);
    place.isDisturbed = false;
  }

  /**
   * Leaves because the caller has given up, and passes the position to the newest waiter. In an
   * overloaded queue, every place would otherwise start just before its own caller gives up.
   */
  abandon(place: Place): void {
    // A position that passed from one cancelled run to the next would starve those behind it.
    if (place.isPromoted && place.state === "running") this.leave(place);
    if (!this.#maybeRemove(place)) return;
    const promoted = place.queues
      .map(({ waiting }) => waiting.at(-1) ?? place)
      .reduce((newest, last) => (last.ticket > newest.ticket ? last : newest), place);
    if (promoted !== place) {
      dequeue(promoted);
      promoted.ticket = place.ticket;
      promoted.isPromoted = true;
      enqueue(promoted);
    }
    this.#advance([...place.queues, ...promoted.queues]);
  }

  /**
   * Leaves once the queues advance too slowly to serve a place within `periodsMax` times its wait
   * so far, and their running transaction takes longer than its own, so it can be overtaken.
   * A burst of equal transactions stays, because its conflicts would take longer than the queue.
   */
  leaveIfSlow(place: Place, periodsMax: number): void {
    const { clock } = this.#runtime;
    const periodMs = Math.max(clock.nowMs() - place.sinceMs, place.attemptMs, 1);
    const check = (periods: number): void => {
      const isSlow = (queue: Queue, at: number): boolean => {
        const { running, startedCount } = queue;
        if (isFreeFor(place, queue)) return false;
        if (running !== null && clock.nowMs() - running.sinceMs <= place.attemptMs) return false;
        const served = startedCount - place.startedBefore[at]!;
        return served / (served + positionOf(place, queue) + 1) < periods / periodsMax;
      };
      if (place.queues.some(isSlow)) this.leave(place);
      else place.timer = clock.setTimer(periodMs, () => check(periods + 1));
    };
    if (place.state === "waiting") check(1);
  }

  /** Lets all transactions continue. */
  clear(): void {
    for (const place of [...this.#places].reverse()) this.#maybeRemove(place);
    this.#queues.clear();
  }

  assertInvariants(): void {
    let entries = 0;
    for (const { running, waiting } of this.#queues.values()) {
      assert(running !== null || waiting.length > 0, "an empty queue is removed");
      const isOrdered = waiting.every(({ ticket }, at) => ticket > (waiting[at - 1]?.ticket ?? 0));
      assert(isOrdered, "places wait in the order of their tickets");
      entries += waiting.length + (running === null ? 0 : 1);
    }
    for (const place of this.#places) {
      const isWaiting = place.state === "waiting";
      assert(isWaiting ? !mayRun(place) : place.timer !== null, "a place is blocked, or expires");
      for (const queue of place.queues) {
        assert(this.#queues.get(queue.name) === queue, "a name has one queue");
        const entry = isWaiting ? queue.waiting[positionOf(place, queue)] : queue.running;
        assert(entry === place, "a place has the same state in all its queues");
      }
      entries -= place.queues.length;
    }
    assert(entries === 0, "a place that has left is in no queue");
  }

  #maybeRemove(place: Place): boolean {
    if (!this.#places.delete(place)) return false;
    if (place.state === "waiting") dequeue(place);
    else release(place);
    place.state = "left";
    place.timer?.cancel();
    place.ready.resolve();
    return true;
  }

  /** Starts the places of these queues that can run, oldest first. */
  #advance(queues: readonly Queue[]): void {
    for (let next = oldestReadyIn(queues); next; next = oldestReadyIn(queues)) this.#start(next);
    for (const queue of queues) {
      if (queue.running !== null || queue.waiting.length > 0) continue;
      this.#queues.delete(queue.name);
      queue.expired = null; // Expired places and their queues could form an endless chain.
    }
    this.#runtime.checkAfterStep?.(this);
  }

  #start(place: Place): void {
    const { clock } = this.#runtime;
    dequeue(place);
    for (const queue of place.queues) {
      assert(queue.running === null, "one place runs for each name");
      queue.running = place;
      queue.startedCount += 1;
    }
    place.state = "running";
    place.sinceMs = clock.nowMs();
    this.#expireLater(place);
    place.ready.resolve();
  }

  /** An expired place has ended after all, so the time of those that run beside it starts now. */
  #extendSuccessors(place: Place): void {
    for (const { expired, running } of place.queues) {
      if (expired !== place || running === null) continue;
      running.isDisturbed = true;
      this.#expireLater(running);
    }
  }

  /** Its body may hang, await a transaction that is behind it, or lose every attempt. */
  #expireLater(place: Place): void {
    const isFirst = place.queues.every(({ expired }) => expired === null);
    const runMs = isFirst ? Math.min(TURN_MS_MAX, shortRunMsOf(place)) : TURN_MS_MAX;
    const expire = (): void => {
      for (const queue of place.queues) queue.expired ??= place;
      this.leave(place);
    };
    place.timer?.cancel();
    place.timer = this.#runtime.clock.setTimer(runMs, expire, true);
  }
}

const shortRunMsOf = ({ attemptMs }: Place): number => 2 * attemptMs + RUN_SLACK_MS;

/** Whether a body has become too slow for the place that it had, but would fit a new one. */
export function isOutgrown(place: Place, bodyMs: number): boolean {
  return place.state === "left" && bodyMs > shortRunMsOf(place) && bodyMs < TURN_MS_MAX;
}

/** A place with many names might never find them all free, so in the end they are kept for it. */
function isFreeFor(place: Place | null, { running, waiting }: Queue): boolean {
  const lastCandidate = waiting[CANDIDATES_MAX - 1];
  if (lastCandidate && (place === null || place.ticket > lastCandidate.ticket)) return false;
  const oldest = waiting[0];
  const isKept = oldest !== undefined && oldest.overtakenCount >= OVERTAKEN_MAX;
  return running === null && (!isKept || oldest === place);
}

const mayRun = (place: Place): boolean => place.queues.every((queue) => isFreeFor(place, queue));

function oldestReadyIn(queues: readonly Queue[]): Place | undefined {
  return queues
    .filter(({ running }) => running === null)
    .flatMap(({ waiting }) => waiting.slice(0, CANDIDATES_MAX).find(mayRun) ?? [])
    .sort((a, b) => a.ticket - b.ticket)[0];
}

function release(place: Place): void {
  for (const queue of place.queues) queue.running = null;
  const hasRunLonger = ({ running }: Queue) => running !== null && running.sinceMs <= place.sinceMs;
  for (const oldest of new Set(place.queues.map(({ waiting }) => waiting[0]))) {
    if (oldest === undefined || oldest.ticket > place.ticket) continue;
    // It has lost nothing if another transaction has blocked it all the time.
    if (!oldest.queues.some(hasRunLonger)) oldest.overtakenCount += 1;
  }
}

function enqueue(place: Place): void {
  for (const queue of place.queues) queue.waiting.splice(positionOf(place, queue), 0, place);
}

function dequeue(place: Place): void {
  for (const queue of place.queues) {
    const [removed] = queue.waiting.splice(positionOf(place, queue), 1);
    assert(removed === place, "a waiting place is in all its queues");
  }
}

/** The number of waiting places with a lower ticket. */
function positionOf({ ticket }: Place, { waiting }: Queue): number {
  let [low, high] = [0, waiting.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (waiting[middle]!.ticket < ticket) low = middle + 1;
    else high = middle;
  }
  return low;
}
