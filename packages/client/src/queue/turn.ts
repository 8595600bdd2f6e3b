import { FilterType } from "@conclave/wire";
import { JointSignal } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import type { Lock } from "../locks/locks.ts";
import { Locks } from "../locks/locks.ts";
import { untilEvent } from "../watch/until-event.ts";
import type { QueueKeys } from "./format.ts";
import type { Take, Taken, Taker } from "./taker.ts";

/**
 * A worker that waits for its turn looks by itself after so long, ms: the one whose turn it is may have died, which shows only
 * when its lease runs out.
 */
const PATIENCE_MS = 2_000;

/**
 * Waits for jobs. Of all workers that have nothing to do one watches, and the others stand in line behind it: a new job wakes
 * one of them. So do workers that ran into each other at the head of a line. Who has the turn keeps it until another wants it.
 */
export class Turn implements AsyncDisposable {
  readonly #context: ClientContext;
  readonly #keys: QueueKeys;
  readonly #locks: Locks;
  #held: Lock | null = null;
  #isWanted = false;
  #isTaking = false;

  constructor(context: ClientContext, keys: QueueKeys) {
    this.#context = context;
    this.#keys = keys;
    this.#locks = new Locks(context);
  }

  /**
   * Takes up to `count` jobs, as soon as there is one. Null: the worker's post is gone.
   * @throws the signal's reason; ConclaveError
   */
  async take(taker: Taker, count: number, signal: AbortSignal): Promise<readonly Taken[] | null> {
    this.#isTaking = true;
    try {
      const first = await taker.take(count, signal);
      if (isOver(first)) return jobsOf(first);
      if (this.#held?.lost.aborted === false) {
        return await this.#takeWith(this.#held, first, taker, count, signal);
      }
      return await this.#takeInTurn(taker, count, signal);
    } finally {
      this.#isTaking = false;
      if (this.#isWanted) this.#release();
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#release();
  }

  /** Stands in line for the turn, and looks now and then all the same. */
  async #takeInTurn(taker: Taker, count: number, signal: AbortSignal) {
    const quick = new AbortController();
    using ending = new JointSignal(signal, quick.signal);
    const turn = this.#locks.acquire(this.#keys.of("turn"), { signal: ending.signal });
    let lock: Lock | null = null;
    try {
      for (;;) {
        lock = await this.#orPatience(turn);
        const take = await taker.take(count, signal);
        if (lock !== null) return await this.#takeWith(lock, take, taker, count, signal);
        if (isOver(take)) return jobsOf(take);
      }
    } finally {
      if (lock === null) {
        quick.abort();
        void turn.then((late) => late.release()).catch(() => {});
      }
    }
  }

  async #takeWith(lock: Lock, first: Take, taker: Taker, count: number, signal: AbortSignal) {
    if (this.#held !== lock) this.#hold(lock);
    using over = new JointSignal(signal, lock.lost);
    let take = first;
    while (!isOver(take)) {
      if ("revision" in take) await this.#untilNews(take, over.signal);
      take = await taker.take(count, signal);
    }
    return jobsOf(take);
  }

  #hold(lock: Lock): void {
    this.#held = lock;
    this.#isWanted = false;
    void lock.contended.then(() => {
      if (this.#held !== lock) return;
      this.#isWanted = true;
      if (!this.#isTaking) this.#release();
    });
  }

  #release(): void {
    void this.#held?.release();
    this.#held = null;
    this.#isWanted = false;
  }

  /** The lock, or null after a while. */
  #orPatience(turn: Promise<Lock>): Promise<Lock | null> {
    const { clock, prng } = this.#context.runtime;
    const patienceMs = PATIENCE_MS * (0.5 + prng.nextUint32() / 2 ** 33);
    return new Promise((resolve, reject) => {
      const timer = clock.setTimer(patienceMs, () => resolve(null));
      turn.then(resolve, reject).finally(() => timer.cancel());
    });
  }

  /** Until a job can be taken that could not at the revision of `take`. */
  async #untilNews(take: Take & { readonly revision: number }, signal: AbortSignal): Promise<void> {
    const { hub, namespace } = this.#context;
    const isPaused = take.kind === "paused";
    const range = namespace.rangeOf(this.#keys.of(isPaused ? "paused" : "job/"));
    await untilEvent(signal, (onEvents, onFailed) => [
      hub.open(
        {
          ...range,
          startRevision: take.revision + 1,
          filters: [isPaused ? FilterType.NOPUT : FilterType.NODELETE],
        },
        { onEvents, onFailed },
      ),
    ]);
  }
}

const isOver = ({ kind }: Take): boolean => kind === "taken" || kind === "lost";

const jobsOf = (take: Take): readonly Taken[] | null => (take.kind === "taken" ? take.jobs : null);
