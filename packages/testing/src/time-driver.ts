import type { Cluster } from "./cluster/index.ts";
import { RealIo } from "./real-io.ts";

/** How often a caller that is not advancing time checks its condition. Virtual ms. */
const POLL_MS = 10;

/** Advances virtual time while callers wait. One of them advances it for all; when that one finishes, the next takes over. */
export class TimeDriver {
  readonly realIo: RealIo = new RealIo();
  readonly #cluster: Cluster;
  readonly #limitMs: number;
  readonly #replay: string;
  /** The other callers, oldest first. Only one is woken at a time, so that many concurrent waits cost linear time. */
  readonly #waiting = new Set<PromiseWithResolvers<void>>();
  #isAdvancing = false;
  #giveUpMs = 0;

  /** @param replay tells the user how to reproduce a wait that exceeded `limitMs` */
  constructor(cluster: Cluster, limitMs: number, replay: string) {
    this.#cluster = cluster;
    this.#limitMs = limitMs;
    this.#replay = replay;
  }

  /** Resolves after `delayMs`, provided that something advances time. */
  after(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.#cluster.clock.setTimer(delayMs, resolve));
  }

  /** Starts to count the limit `delayMs` from now. */
  allow(delayMs: number): void {
    const nowMs = this.#cluster.clock.nowMs();
    this.#giveUpMs = Math.max(this.#giveUpMs, nowMs + delayMs + this.#limitMs);
  }

  /** Settles with `promise`, but not before `condition` is true. */
  async until<Result>(
    promise: Promise<Result>,
    condition: () => boolean = () => true,
  ): Promise<Result> {
    let isSettled = false;
    const settled = promise.then(
      () => {},
      () => {},
    );
    void settled.then(() => {
      isSettled = true;
    });
    const isOver = () => isSettled && condition();
    try {
      while (!isOver()) {
        if (this.#isAdvancing) {
          const turn = Promise.withResolvers<void>();
          this.#waiting.add(turn);
          await Promise.race([turn.promise, isSettled ? this.after(POLL_MS) : settled]);
          this.#waiting.delete(turn);
        } else await this.#advance(isOver);
      }
    } finally {
      const [next] = this.#waiting;
      if (!this.#isAdvancing) next?.resolve();
    }
    return promise;
  }

  async #advance(isOver: () => boolean): Promise<void> {
    this.#isAdvancing = true;
    try {
      this.allow(0);
      const isDone = () => isOver() || this.#cluster.clock.nowMs() > this.#giveUpMs;
      const onEvent = () => this.realIo.maybeSample(this.#cluster.clock.nowMs());
      await this.#cluster.run(Number.POSITIVE_INFINITY, { onEvent }, isDone);
      if (isOver()) return;
      throw new Error(
        `timed out after ${this.#limitMs} ms of virtual time; ${this.#replay}${this.realIo.hint}`,
      );
    } finally {
      this.#isAdvancing = false;
    }
  }
}
