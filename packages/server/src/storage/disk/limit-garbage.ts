/** A container's limit also counts the kernel's tables and buffers. */
const SPARE_PART = 1 / 32;
/** Less garbage than this is not worth a collection. */
const GARBAGE_PART_MIN = 1 / 64;

export type LimitGarbage = (garbageBytes: number) => void;

/**
 * Returns a function to which long work reports its garbage. It collects that before it takes half
 * of the memory that was free. V8 paces its collections only by the size of its own heap.
 */
export function garbageLimiter(
  memoryBytes: number,
  usedBytes: () => number,
  collect: () => void,
): LimitGarbage {
  let totalBytes = 0;
  return (garbageBytes) => {
    totalBytes += garbageBytes;
    if (totalBytes < GARBAGE_PART_MIN * memoryBytes) return;
    // The process may keep the memory of collected garbage, so only the reports show its amount.
    if (totalBytes < (1 - SPARE_PART) * memoryBytes - usedBytes()) return;
    collect();
    totalBytes = 0;
  };
}
