import { assert } from "@conclave/base";
import { DEFAULT_TXN_OPS_MAX } from "@conclave/wire";

/** Operations of the items in one transaction. A server accepts 128, and the batch as a whole needs up to 14. Count. */
const OPS_MAX = 112;
assert(OPS_MAX + 14 <= DEFAULT_TXN_OPS_MAX, "a batch must fit one transaction");
/** Values in one transaction, unless a single one is larger. A server accepts 1.5 MiB. */
const BYTES_MAX = 512 * 1024;

export interface Entry<Item, Result> {
  readonly item: Item;
  readonly settled: PromiseWithResolvers<Result>;
}

interface BatchWriter<Item, Result> {
  /** The item's share of a transaction. `ops` is fractional if items share an operation. */
  costOf(item: Item): { readonly ops: number; readonly bytes: number };
  /** Items with the same id never share a batch. */
  idOf?(item: Item): string | undefined;
  /** Settles every entry. If it rejects, the unsettled entries reject too. */
  write(entries: readonly Entry<Item, Result>[]): Promise<void>;
}

/** Writes items in batches, one batch at a time. Items that arrive during a write join the next batch. */
export class Batcher<Item, Result> {
  readonly #writer: BatchWriter<Item, Result>;
  #waiting: Entry<Item, Result>[] = [];
  #isRunning = false;

  constructor(writer: BatchWriter<Item, Result>) {
    this.#writer = writer;
  }

  /** Items that are not in a batch yet. */
  get waiting(): number {
    return this.#waiting.length;
  }

  add(item: Item): Entry<Item, Result> {
    const entry = { item, settled: Promise.withResolvers<Result>() };
    this.#waiting.push(entry);
    if (!this.#isRunning) void this.#run();
    return entry;
  }

  /** Returns false if the entry is already in a batch. */
  withdraw(entry: Entry<Item, Result>): boolean {
    const at = this.#waiting.indexOf(entry);
    if (at >= 0) this.#waiting.splice(at, 1);
    return at >= 0;
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    await null; // Items added in the same tick join the first batch.
    while (this.#waiting.length > 0) {
      const batch = this.#take();
      try {
        await this.#writer.write(batch);
      } catch (error) {
        for (const { settled } of batch) settled.reject(error);
      }
    }
    this.#isRunning = false;
  }

  #take(): readonly Entry<Item, Result>[] {
    const ids = new Set<string>();
    let opsLeft = OPS_MAX;
    let bytesLeft = BYTES_MAX;
    let count = 0;
    for (const { item } of this.#waiting) {
      const { ops, bytes } = this.#writer.costOf(item);
      const id = this.#writer.idOf?.(item);
      opsLeft -= ops;
      bytesLeft -= bytes;
      const fits = opsLeft >= 0 && bytesLeft >= 0 && (id === undefined || !ids.has(id));
      if (count > 0 && !fits) break;
      if (id !== undefined) ids.add(id);
      count += 1;
    }
    return this.#waiting.splice(0, count);
  }
}
