import { assert } from "@conclave/base";

/** A power of two, so that positions may overflow. */
const RING_BYTES = 1024 * 1024;
/** The reader gets no more at once: it has other work. */
const TAKEN_BYTES_MAX = 256 * 1024;

/** Positions count all bytes that ever went through, modulo 2^32. */
const Slot = { written: 0, freed: 1, isReaderWaiting: 2, count: 3 } as const;
const CONTROL_BYTES = 4 * Slot.count;

/**
 * Bytes on their way from one thread to another, in memory that both see. Buffers that are transferred count for the collector of the thread
 * that gets them: with a million keys on its heap, it would look through them every few dozen megabytes.
 *
 * Invariant: `freed` ≤ `written` ≤ `freed` + RING_BYTES. Only the writer moves `written`, only the reader `freed`.
 */
abstract class RingEnd {
  readonly memory: SharedArrayBuffer;
  protected readonly slots: Int32Array;
  protected readonly bytes: Buffer;

  constructor(memory: SharedArrayBuffer) {
    this.memory = memory;
    this.slots = new Int32Array(memory, 0, Slot.count);
    this.bytes = Buffer.from(memory, CONTROL_BYTES);
  }
}

/** The end of the thread that has nothing else to do. */
export class RingWriter extends RingEnd {
  readonly #wake: () => void;

  /** @param wake tells the reader that there is something, after it found nothing */
  constructor(memory: SharedArrayBuffer, wake: () => void) {
    super(memory);
    this.#wake = wake;
  }

  /** Copies all of it. Holds up this thread while there is no room. */
  write(piece: Uint8Array): void {
    const { slots, bytes } = this;
    for (let from = 0; from < piece.length; ) {
      const written = Atomics.load(slots, Slot.written);
      const freed = Atomics.load(slots, Slot.freed);
      const room = RING_BYTES - ((written - freed) | 0);
      if (room === 0) {
        Atomics.wait(slots, Slot.freed, freed);
        continue;
      }
      const at = written & (RING_BYTES - 1);
      const length = Math.min(piece.length - from, room, RING_BYTES - at);
      // `set` would write shared memory byte by byte.
      bytes.fill(piece.subarray(from, from + length), at, at + length);
      from += length;
      Atomics.store(slots, Slot.written, (written + length) | 0);
      if (Atomics.exchange(slots, Slot.isReaderWaiting, 0) === 1) this.#wake();
    }
  }
}

export class RingReader extends RingEnd {
  #taken = 0;

  constructor() {
    super(new SharedArrayBuffer(CONTROL_BYTES + RING_BYTES));
  }

  /** The next bytes, valid until {@link keepLast} gives them up. Null: there are none yet, and the writer will tell. */
  take(): Buffer | null {
    const piece = this.#next();
    if (piece !== null) return piece;
    Atomics.store(this.slots, Slot.isReaderWaiting, 1);
    return this.#next(); // the writer may have looked a moment before
  }

  /** Gives up all that was taken, except for the last so many bytes. */
  keepLast(count: number): void {
    const { slots } = this;
    const freed = Atomics.load(slots, Slot.freed);
    const held = (this.#taken - freed) | 0;
    if (count >= held) return;
    assert(count >= 0, "count must not be negative");
    Atomics.store(slots, Slot.freed, (this.#taken - count) | 0);
    Atomics.notify(slots, Slot.freed);
  }

  #next(): Buffer | null {
    const ready = (Atomics.load(this.slots, Slot.written) - this.#taken) | 0;
    if (ready === 0) return null;
    const at = this.#taken & (RING_BYTES - 1);
    const length = Math.min(ready, RING_BYTES - at, TAKEN_BYTES_MAX);
    this.#taken = (this.#taken + length) | 0;
    return this.bytes.subarray(at, at + length);
  }
}
