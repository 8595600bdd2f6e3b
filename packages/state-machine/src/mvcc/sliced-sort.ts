/** The length of the initial runs, which are then merged in pairs. */
const RUN = 1_024;
/** If at most this many results are wanted, they are selected in one pass instead of sorting. */
const PICKED_MAX = 4;

type Comparison = (a: number, b: number) => number;

/** An incremental, stable sort of the positions 0 … size − 1. */
export interface Sorting {
  /** Requires: {@link step} has reported that it is done. */
  readonly order: ArrayLike<number>;
  /** Continues for about `workMax` comparisons. @returns whether it is done, and the work performed */
  step(workMax: number): { readonly isDone: boolean; readonly work: number };
}

/** @param wanted the number of leading positions that will be read */
export function sortingOf(size: number, wanted: number, compare: Comparison): Sorting {
  return wanted <= PICKED_MAX
    ? new SlicedPick(size, wanted, compare)
    : new SlicedSort(size, compare);
}

/** Finds the first few positions in linear time, as when a lock reads the oldest or newest entries of its queue. */
class SlicedPick implements Sorting {
  readonly order: number[] = [];
  readonly #size: number;
  readonly #wanted: number;
  readonly #compare: Comparison;
  #next = 0;

  constructor(size: number, wanted: number, compare: Comparison) {
    this.#size = size;
    this.#wanted = wanted;
    this.#compare = compare;
  }

  step(workMax: number): { readonly isDone: boolean; readonly work: number } {
    const { order } = this;
    let work = 0;
    for (; this.#next < this.#size && work < workMax; this.#next += 1) {
      let at = order.length;
      for (; at > 0 && this.#compare(this.#next, order[at - 1]!) < 0; at -= 1) {
        if (at < this.#wanted) order[at] = order[at - 1]!;
      }
      if (at < this.#wanted) order[at] = this.#next;
      work += this.#wanted;
    }
    return { isDone: this.#next === this.#size, work };
  }
}

/** A bottom-up merge sort that can pause, so that a million positions do not block the event loop. */
class SlicedSort implements Sorting {
  order: Uint32Array;
  readonly #compare: Comparison;
  #spare: Uint32Array;
  /** The current run length, or 0 while the initial runs are being sorted. */
  #run = 0;
  /** The position in the current round. */
  #at = 0;
  /** The next positions in the left and right runs of the current merge. */
  #left = 0;
  #right = 0;

  constructor(size: number, compare: Comparison) {
    this.order = new Uint32Array(size);
    for (let i = 0; i < size; i += 1) this.order[i] = i;
    this.#spare = new Uint32Array(size);
    this.#compare = (a, b) => compare(a, b) || a - b;
  }

  step(workMax: number): { readonly isDone: boolean; readonly work: number } {
    let work = 0;
    while (work < workMax && !this.#isDone()) {
      work += this.#run === 0 ? this.#sortRun() : this.#merge(workMax - work);
    }
    return { isDone: this.#isDone(), work };
  }

  #isDone(): boolean {
    return this.#run >= this.order.length;
  }

  #sortRun(): number {
    const end = Math.min(this.order.length, this.#at + RUN);
    this.order.subarray(this.#at, end).sort(this.#compare);
    const work = (end - this.#at) * 10; // log2(RUN) comparisons each
    this.#at = end;
    if (end === this.order.length) this.#beginRound(RUN);
    return work;
  }

  #beginRound(run: number): void {
    this.#run = run;
    this.#beginMerge(0);
  }

  #beginMerge(at: number): void {
    this.#at = at;
    this.#left = at;
    this.#right = Math.min(this.order.length, at + this.#run);
  }

  /** Merges the two runs at `at`, or a part of them. */
  #merge(workMax: number): number {
    const { order } = this;
    const size = order.length;
    const start = this.#at;
    const middle = Math.min(size, start + this.#run);
    const end = Math.min(size, middle + this.#run);
    let left = this.#left;
    let right = this.#right;
    let to = left + right - middle;
    const until = Math.min(end, to + workMax);
    const work = until - to;
    for (; to < until; to += 1) {
      const takesLeft =
        right === end || (left < middle && this.#compare(order[left]!, order[right]!) < 0);
      this.#spare[to] = takesLeft ? order[left]! : order[right]!;
      if (takesLeft) left += 1;
      else right += 1;
    }
    this.#left = left;
    this.#right = right;
    if (to === end) this.#endMerge(end);
    return work;
  }

  #endMerge(end: number): void {
    if (end < this.order.length) {
      this.#beginMerge(end);
      return;
    }
    [this.order, this.#spare] = [this.#spare, this.order];
    this.#beginRound(this.#run * 2);
  }
}
