import { assert } from "./assert.ts";

/** Counts observations in buckets with fixed, inclusive, ascending upper bounds. `observe` is on the request path and never allocates. */
export class Histogram {
  readonly upperBounds: Float64Array;
  /** Count per bucket, not cumulative. The extra last element counts values above the highest bound. */
  readonly counts: Float64Array;
  sum = 0;

  constructor(upperBounds: readonly number[]) {
    for (let position = 1; position < upperBounds.length; position += 1) {
      const isAscending = upperBounds[position - 1]! < upperBounds[position]!;
      assert(isAscending, "histogram bounds must be in ascending order");
    }
    this.upperBounds = Float64Array.from(upperBounds);
    this.counts = new Float64Array(upperBounds.length + 1);
  }

  observe(value: number): void {
    // There are few bounds (etcd uses 14) and most values are small, so a linear scan is fastest.
    let bucket = 0;
    while (bucket < this.upperBounds.length && value > this.upperBounds[bucket]!) bucket += 1;
    this.counts[bucket]! += 1;
    this.sum += value;
  }

  /** Total number of observations. */
  get count(): number {
    return this.counts.reduce((sum, count) => sum + count, 0);
  }
}

/** Returns `count` bounds that begin at `start` and grow by `factor`. */
export function exponentialBounds(start: number, factor: number, count: number): number[] {
  return Array.from({ length: count }, (_, power) => start * factor ** power);
}
