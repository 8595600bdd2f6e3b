/** Up to this length, an array is a good queue. Count. */
const SHORT_LENGTH_MAX = 1_024;

/**
 * A first-in, first-out queue whose operations take constant time on average. An array is no
 * substitute: beyond about 16,000 items, V8 moves all of them on every `shift()`.
 */
export class Fifo<T> {
  /** The items start at `#first`. */
  #slots: (T | undefined)[] = [];
  #first = 0;

  get length(): number {
    return this.#slots.length - this.#first;
  }

  /** Returns the item that has `position` items before it, without removing it. */
  at(position: number): T | undefined {
    return this.#slots[this.#first + position];
  }

  push(item: T): void {
    this.#slots.push(item);
  }

  /** Removes and returns the newest item. */
  pop(): T | undefined {
    return this.length === 0 ? undefined : this.#slots.pop();
  }

  /** Removes and returns the oldest item. */
  shift(): T | undefined {
    const slots = this.#slots;
    // For a short array, V8 only moves the start.
    if (this.#first === 0 && slots.length <= SHORT_LENGTH_MAX) return slots.shift();
    const item = slots[this.#first];
    slots[this.#first] = undefined;
    this.#first += 1;
    if (2 * this.#first >= slots.length) {
      this.#slots = slots.slice(this.#first);
      this.#first = 0;
    }
    return item;
  }
}
