/** How many shards are due to each worker. */

/** The options of a worker that decide its share. */
export interface Sized {
  /** Positive. */
  readonly weight: number;
  /** Null or Infinity for no limit. */
  readonly capacity: number | null;
}

/** Less than any real difference between shares, and more than their rounding errors. */
export const SHARE_ERROR = 1e-6;
/** The multiple of its share up to which a worker may stand in for workers with less trust. */
const LOAD_FACTOR_MAX = 1.5;

/** The shards that are due to each worker by weight and capacity, as fractions. */
export function sharesOf<Worker extends Sized>(
  total: number,
  workers: readonly Worker[],
): Map<Worker, number> {
  const shares = new Map<Worker, number>();
  const roomOf = ({ capacity, weight }: Worker) => Math.min(total, capacity ?? total) / weight;
  let weights = workers.reduce((sum, { weight }) => sum + weight, 0);
  let left = total;
  // The workers that are full soonest come first, so that the others divide what they leave.
  for (const worker of workers.toSorted((a, b) => roomOf(a) - roomOf(b))) {
    const share = Math.min(worker.capacity ?? total, (left * worker.weight) / weights);
    shares.set(worker, share);
    left -= share;
    weights -= worker.weight;
  }
  return shares;
}

/**
 * The number of shards above which each worker is overloaded. Fewer than three workers have no
 * bounds, because each of two has to be able to run all shards anyway.
 */
export function boundsOf<Worker extends Sized>(
  total: number,
  workers: readonly Worker[],
): Map<Worker, number> {
  const bounds = new Map<Worker, number>();
  if (workers.length < 3) return bounds;
  for (const [worker, share] of sharesOf(total, workers)) {
    bounds.set(worker, Math.ceil(LOAD_FACTOR_MAX * share - SHARE_ERROR));
  }
  return bounds;
}
