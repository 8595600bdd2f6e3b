import { type ByteString, NO_BYTES } from "@conclave/base";
import { KeyTree } from "./key-tree.ts";

/** A map with byte string keys, in byte order. */
export class OrderedMap<V> {
  /** Maps each key to its index in {@link #values}. */
  readonly #places = new KeyTree();
  #values: (V | undefined)[] = [];
  #freePlaces: number[] = [];

  get size(): number {
    return this.#places.size;
  }

  get(key: ByteString): V | undefined {
    return this.#places.find(key) ? this.#values[this.#places.foundNumber()] : undefined;
  }

  set(key: ByteString, value: V): void {
    if (this.#places.find(key)) {
      this.#values[this.#places.foundNumber()] = value;
      return;
    }
    const place = this.#freePlaces.pop() ?? this.#values.length;
    this.#places.insertFound(key, place, true);
    this.#values[place] = value;
  }

  delete(key: ByteString): boolean {
    if (!this.#places.find(key)) return false;
    const place = this.#places.foundNumber();
    this.#values[place] = undefined;
    this.#freePlaces.push(place);
    return this.#places.delete(key);
  }

  clear(): void {
    this.#places.clear();
    this.#values = [];
    this.#freePlaces = [];
  }

  /** All values, in the order of their keys. */
  values(): V[] {
    return this.#places.numbers().map((place) => this.#values[place] as V);
  }

  /** Entries of `[start, end)` in order; the map must not change while they are read. */
  *entries(
    start: ByteString = NO_BYTES,
    end: ByteString | null = null,
  ): IterableIterator<[ByteString, V]> {
    for (const [key, place] of this.#places.entries(start, end)) {
      yield [key, this.#values[place] as V];
    }
  }
}
