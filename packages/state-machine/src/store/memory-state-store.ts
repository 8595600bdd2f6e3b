import type { ByteString } from "@conclave/base";
import { OrderedMap } from "./ordered-map.ts";
import type { StateStore } from "./state-store.ts";

/**
 * A StateStore backed by an ordered map, for memory mode, simulations and tests. Writes since the last `seal` can be discarded to simulate
 * a crash.
 */
export class MemoryStateStore implements StateStore {
  readonly #records = new OrderedMap<Uint8Array>();
  /** The previous values of the keys in the open batch, or undefined for a key that did not exist. */
  #before = new Map<string, Uint8Array | undefined>();

  get size(): number {
    return this.#records.size;
  }

  get(key: string): Uint8Array | undefined {
    return this.#records.get(key as ByteString);
  }

  put(key: string, value: Uint8Array): void {
    if (!this.#before.has(key)) this.#before.set(key, this.#records.get(key as ByteString));
    this.#records.set(key as ByteString, value);
  }

  delete(key: string): void {
    if (!this.#before.has(key)) this.#before.set(key, this.#records.get(key as ByteString));
    this.#records.delete(key as ByteString);
  }

  /** Closes the open batch, so that its writes survive {@link crash}. */
  seal(): void {
    this.#before.clear();
  }

  /** Rolls back the open batch, as a crash would. */
  crash(): void {
    const before = this.#before;
    this.#before = new Map();
    for (const [key, value] of before) {
      if (value === undefined) this.#records.delete(key as ByteString);
      else this.#records.set(key as ByteString, value);
    }
  }

  /** The records of [start, end) in key order. A null end means no upper bound. */
  entries(start = "", end: string | null = null): IterableIterator<[string, Uint8Array]> {
    return this.#records.entries(start as ByteString, end as ByteString | null);
  }

  clear(): void {
    this.#records.clear();
    this.#before.clear();
  }
}
