import { Heap } from "@conclave/base";

/** {@link Protections.untilMs} while nothing is protected. */
export const UNPROTECTED: number = Number.NEGATIVE_INFINITY;

interface Limit {
  readonly untilMs: number;
}

/** The locks and jobs of one session, for which it is renewed while the event loop is blocked. */
export class Protections {
  readonly #onChange: (untilMs: number) => void;
  #count = 0;
  readonly #limits = new Set<Limit>();
  /** The limits by time, and at most as many that have ended. The first has not ended. */
  #queue = this.#newQueue();
  #untilMs = UNPROTECTED;

  constructor(onChange: (untilMs: number) => void) {
    this.#onChange = onChange;
  }

  /** The earliest limit, because none of them can end without the event loop. Monotonic ms. */
  get untilMs(): number {
    return this.#untilMs;
  }

  /** @returns a function that ends the protection. Requires: it is called once */
  add(untilMs: number): () => void {
    this.#count += 1;
    const limit = untilMs === Number.POSITIVE_INFINITY ? null : { untilMs };
    if (limit !== null) {
      this.#limits.add(limit);
      this.#queue.push(limit);
    }
    this.#update();
    return () => {
      this.#count -= 1;
      if (limit !== null) this.#remove(limit);
      this.#update();
    };
  }

  #remove(limit: Limit): void {
    this.#limits.delete(limit);
    if (this.#queue.size > 2 * this.#limits.size) this.#queue = this.#newQueue();
    while (this.#queue.size > 0 && !this.#limits.has(this.#queue.peek()!)) this.#queue.pop();
  }

  #update(): void {
    const limitMs = this.#queue.peek()?.untilMs ?? Number.POSITIVE_INFINITY;
    const untilMs = this.#count === 0 ? UNPROTECTED : limitMs;
    if (untilMs === this.#untilMs) return;
    this.#untilMs = untilMs;
    this.#onChange(untilMs);
  }

  #newQueue(): Heap<Limit> {
    const queue = new Heap<Limit>((a, b) => a.untilMs < b.untilMs);
    for (const limit of this.#limits) queue.push(limit);
    return queue;
  }
}
