import { Heap } from "@conclave/base";

/** {@link Protections.untilMs} while nothing is protected. */
export const UNPROTECTED: number = Number.NEGATIVE_INFINITY;

interface Limit {
  readonly untilMs: number;
}

/** The locks, jobs and phases of one session, for which it is renewed while the event loop is blocked. */
export class Protections {
  readonly #onChange: (untilMs: number) => void;
  /** Those without a limit. Count. */
  #unlimited = 0;
  readonly #limits = new Set<Limit>();
  /** The limits, the latest first, and at most as many that have ended. The first has not ended. */
  #queue = this.#newQueue();
  #untilMs = UNPROTECTED;

  constructor(onChange: (untilMs: number) => void) {
    this.#onChange = onChange;
  }

  /** The latest limit, so that the limit of one does not end the protection of another. Monotonic ms. */
  get untilMs(): number {
    return this.#untilMs;
  }

  /** @returns a function that ends the protection. Requires: it is called once */
  add(untilMs: number): () => void {
    const limit = untilMs === Number.POSITIVE_INFINITY ? null : { untilMs };
    if (limit === null) this.#unlimited += 1;
    else {
      this.#limits.add(limit);
      this.#queue.push(limit);
    }
    this.#update();
    return () => {
      if (limit === null) this.#unlimited -= 1;
      else this.#remove(limit);
      this.#update();
    };
  }

  #remove(limit: Limit): void {
    this.#limits.delete(limit);
    if (this.#queue.size > 2 * this.#limits.size) this.#queue = this.#newQueue();
    while (this.#queue.size > 0 && !this.#limits.has(this.#queue.peek()!)) this.#queue.pop();
  }

  #update(): void {
    const latestMs = this.#queue.peek()?.untilMs ?? UNPROTECTED;
    const untilMs = this.#unlimited > 0 ? Number.POSITIVE_INFINITY : latestMs;
    if (untilMs === this.#untilMs) return;
    this.#untilMs = untilMs;
    this.#onChange(untilMs);
  }

  #newQueue(): Heap<Limit> {
    const queue = new Heap<Limit>((a, b) => a.untilMs > b.untilMs);
    for (const limit of this.#limits) queue.push(limit);
    return queue;
  }
}
