import { Heap } from "@conclave/base";
import { KeyValueView } from "./key-value.ts";
import { pairWorkOf } from "./pair-work.ts";
import { type Sorting, sortingOf } from "./sliced-sort.ts";

/** The memory of the values that are sorted together. Bytes. */
export const RUN_BYTES = 16 * 1024 * 1024;
/** Bytes of a Uint8Array object, without its contents. */
const VIEW_BYTES = 96;

export interface ValueSortOptions {
  readonly size: number;
  /** The number of leading positions that will be read. At most `size`. */
  readonly wanted: number;
  readonly isDescending: boolean;
  /** The encoded pair at a position. It may be read twice. */
  readonly pairAt: (position: number) => Uint8Array;
  /** Default {@link RUN_BYTES}. */
  readonly runBytes?: number;
}

/** The positions of a sorted run that are not merged yet, and the value of the first. */
interface Run {
  readonly order: Uint32Array;
  next: number;
  value: Uint8Array;
  valueBytes: number;
}

/**
 * An incremental, stable sort by value. It sorts one run of values at a time, keeps only their
 * order, and then merges the runs. Loading all values instead would leave their memory with the
 * allocator afterwards, in pieces that neither V8's heap nor one large buffer can reuse.
 */
export class ValueSort implements Sorting {
  order: ArrayLike<number> = [];
  /** The memory of the values that are loaded now. */
  heldBytes = 0;
  readonly #o: ValueSortOptions;
  #readBytes = 0;
  /** The work of the current step. */
  #work = 0;
  /** The first position of the run that is being loaded or sorted. */
  #start = 0;
  #values: Uint8Array[] = [];
  #runSort: Sorting | null = null;
  /** Sorted runs whose first value is not loaded. */
  readonly #sorted: Uint32Array[] = [];
  #merging: Heap<Run> | null = null;
  readonly #merged: number[] = [];
  #isDone = false;

  constructor(options: ValueSortOptions) {
    this.#o = options;
  }

  /** The size of the pairs that were read so far. 0 once all runs are sorted. */
  get readBytes(): number {
    return this.#start < this.#o.size ? this.#readBytes : 0;
  }

  step(workMax: number): { readonly isDone: boolean; readonly work: number } {
    this.#work = 0;
    while (!this.#isDone && this.#work < workMax) {
      if (this.#runSort !== null) this.#sortRun(this.#runSort, workMax - this.#work);
      else if (this.#start < this.#o.size) this.#load();
      else this.#merge();
    }
    return { isDone: this.#isDone, work: this.#work };
  }

  /** Adds one value to the current run, and starts to sort that if it is complete. */
  #load(): void {
    const { size, wanted, runBytes = RUN_BYTES } = this.#o;
    const values = this.#values;
    const pair = this.#read(this.#start + values.length);
    values.push(valueIn(pair));
    this.#readBytes += pair.length;
    this.heldBytes += VIEW_BYTES + pair.length;
    if (this.heldBytes < runBytes && this.#start + values.length < size) return;
    this.#runSort = sortingOf(values.length, Math.min(wanted, values.length), (a, b) =>
      this.#compare(values[a]!, values[b]!),
    );
  }

  #sortRun(sort: Sorting, workMax: number): void {
    const { isDone, work } = sort.step(workMax);
    this.#work += work;
    if (!isDone) return;
    const [start, { length }] = [this.#start, this.#values];
    const order = new Uint32Array(Math.min(this.#o.wanted, length));
    for (let at = 0; at < order.length; at += 1) order[at] = start + sort.order[at]!;
    this.#start += length;
    this.#values = [];
    this.#runSort = null;
    this.heldBytes = 0;
    if (length === this.#o.size) this.#finish(order);
    else this.#sorted.push(order);
  }

  /** Loads the first value of one more run, or moves the first position of all to the result. */
  #merge(): void {
    this.#merging ??= new Heap((a, b) => this.#isBefore(a, b));
    const runs = this.#merging;
    const order = this.#sorted.pop();
    if (order !== undefined) {
      runs.push(this.#withValue({ order, next: 0, value: NO_VALUE, valueBytes: 0 }));
      return;
    }
    const run = runs.peek()!;
    this.#merged.push(run.order[run.next]!);
    run.next += 1;
    this.heldBytes -= run.valueBytes;
    this.#work += 2 * Math.log2(runs.size + 1);
    if (this.#merged.length === this.#o.wanted) this.#finish(this.#merged);
    else if (run.next < run.order.length) runs.replaceFirst(this.#withValue(run));
    else runs.pop();
  }

  #withValue(run: Run): Run {
    const pair = this.#read(run.order[run.next]!);
    run.value = valueIn(pair);
    run.valueBytes = VIEW_BYTES + pair.length;
    this.heldBytes += run.valueBytes;
    return run;
  }

  #finish(order: ArrayLike<number>): void {
    this.order = order;
    this.#merging = null;
    this.heldBytes = 0;
    this.#isDone = true;
  }

  #read(position: number): Uint8Array {
    const pair = this.#o.pairAt(position);
    this.#work += pairWorkOf(pair.length);
    return pair;
  }

  #isBefore(a: Run, b: Run): boolean {
    return (this.#compare(a.value, b.value) || a.order[a.next]! - b.order[b.next]!) < 0;
  }

  #compare(a: Uint8Array, b: Uint8Array): number {
    return this.#o.isDescending ? Buffer.compare(b, a) : Buffer.compare(a, b);
  }
}

const NO_VALUE = new Uint8Array(0);

function valueIn(pair: Uint8Array): Uint8Array {
  return new KeyValueView().read(pair).value();
}
