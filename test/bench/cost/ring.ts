/// <reference lib="es2024.sharedmemory" />
/**
 * How a batch is passed to another thread: as a buffer transferred through a MessagePort, or as a copy in shared memory followed by
 * `Atomics.notify`, which creates no garbage.
 */
export type HandOver = "port" | "ring";

const SLOT_BYTES = 2 ** 20;
/** The header holds the batch count and the last batch's length for each direction. */
const HEAD_BYTES = 64;
const SLOTS = {
  request: { count: 0, length: 1, at: HEAD_BYTES },
  answer: { count: 2, length: 3, at: HEAD_BYTES + SLOT_BYTES },
} as const;
type Slot = keyof typeof SLOTS;

export const SHARED_BYTES = HEAD_BYTES + 2 * SLOT_BYTES;

/** Requires: the previous batch has been received. */
export function sendBatch(shared: SharedArrayBuffer, slot: Slot, batch: Uint8Array): void {
  const { count, length, at } = SLOTS[slot];
  const words = new Int32Array(shared, 0, HEAD_BYTES / 4);
  new Uint8Array(shared, at, batch.length).set(batch);
  Atomics.store(words, length, batch.length);
  Atomics.add(words, count, 1);
  Atomics.notify(words, count);
}

/** Waits without blocking the thread for the batch after the first `seen`, and returns a view of the shared memory. */
export async function receiveBatch(
  shared: SharedArrayBuffer,
  slot: Slot,
  seen: number,
): Promise<Uint8Array> {
  const { count, length, at } = SLOTS[slot];
  const words = new Int32Array(shared, 0, HEAD_BYTES / 4);
  while (Atomics.load(words, count) === seen) {
    const waiting = Atomics.waitAsync(words, count, seen);
    if (waiting.async) await waiting.value;
  }
  return new Uint8Array(shared, at, Atomics.load(words, length));
}
