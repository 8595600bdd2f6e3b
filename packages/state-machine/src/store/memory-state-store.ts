import { type ByteString, NO_BYTES } from "@conclave/base";
import { OrderedMap } from "./ordered-map.ts";
import type { StateStore } from "./state-store.ts";

/**
 * A StateStore backed by an ordered map, for memory mode, simulations and tests. Writes since the last `seal` can be discarded to simulate
 * a crash.
 */
export class MemoryStateStore implements StateStore {
  readonly #records = new OrderedMap<Uint8Array>();
  /** The previous values of the keys in the open batch, or undefined for a key that did not exist. */
  #before = new Map<ByteString, Uint8Array | undefined>();

  get size(): number {
    return this.#records.size;
  }

  get(key: ByteString): Uint8Array | undefined {
    return this.#records.get(key);
  }

  put(key: ByteString, value: Uint8Array): void {
    if (!this.#before.has(key)) this.#before.set(key, this.#records.get(key));
    this.#records.set(key, value);
  }

  delete(key: ByteString): void {
    if (!this.#before.has(key)) this.#before.set(key, this.#records.get(key));
    this.#records.delete(key);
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
      if (value === undefined) this.#records.delete(key);
      else this.#records.set(key, value);
    }
  }

  /** The records of [start, end) in key order. A null end means no upper bound. */
  entries(
    start = NO_BYTES,
    end: ByteString | null = null,
  ): IterableIterator<[ByteString, Uint8Array]> {
    return this.#records.entries(start, end);
  }

  clear(): void {
    this.#records.clear();
    this.#before.clear();
  }
}
