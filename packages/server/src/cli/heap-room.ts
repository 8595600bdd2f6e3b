import { getHeapSpaceStatistics, setFlagsFromString } from "node:v8";
import type { Clock } from "@conclave/base";

const MIB = 1024 * 1024;

/**
 * How much a small heap may grow between full collections. V8 allows 8 MiB, including buffers, and
 * then collects a 10 MiB heap five times per second under load. It starts a minor collection only
 * after 32 MiB of new buffers. With no more room than that, the short-lived buffers of large values
 * are therefore all freed by full collections.
 */
const ROOM_BYTES = 80 * MIB;
/** A process with little memory gets this part of it, but at least {@link ROOM_BYTES_MIN}. */
const ROOM_PART_MAX = 1 / 16;
const ROOM_BYTES_MIN = 32 * MIB;
/** V8 lets a large heap grow by a tenth, as long as collections take less than 3% of the time. */
const GROWING_PERCENT_MIN = 50;
const GROWING_PERCENT_MAX = 800;
/** The percentage is rounded to this step, so that it rarely changes. */
const PERCENT_STEP = 50;
/** Interval between checks of the heap size. */
const CHECK_INTERVAL_MS = 1_000;

/** The heap of V8, without its young generation. */
export interface Heap {
  usedBytes(): number;
  /** Sets how much the heap may grow before the next full collection. */
  setGrowingPercent(percent: number): void;
}

/**
 * Adjusts the heap's growth limit for the lifetime of the process.
 * @param memoryBytes the memory that the process may use
 */
export function giveHeapRoom(heap: Heap, clock: Clock, memoryBytes: number): void {
  const roomBytes = Math.max(ROOM_BYTES_MIN, Math.min(ROOM_BYTES, ROOM_PART_MAX * memoryBytes));
  let before = 0;
  const check = (): void => {
    const percent = growingPercentOf(heap.usedBytes(), roomBytes);
    if (percent !== before) heap.setGrowingPercent(percent);
    before = percent;
    clock.setTimer(CHECK_INTERVAL_MS, check);
  };
  check();
}

function growingPercentOf(usedBytes: number, roomBytes: number): number {
  const percent = Math.floor((100 * roomBytes) / usedBytes / PERCENT_STEP) * PERCENT_STEP;
  return Math.max(GROWING_PERCENT_MIN, Math.min(percent, GROWING_PERCENT_MAX));
}

/** The read-only space and the young generation do not count. */
const OTHER_SPACES: ReadonlySet<string> = new Set([
  "read_only_space",
  "new_space",
  "new_large_object_space",
]);

/** The heap of this process. V8 reads the flag whenever it computes the next limit. */
export function processHeap(): Heap {
  return {
    usedBytes: () => {
      let bytes = 0;
      for (const { space_name, space_used_size } of getHeapSpaceStatistics()) {
        if (!OTHER_SPACES.has(space_name)) bytes += space_used_size;
      }
      return bytes;
    },
    setGrowingPercent: (percent) => setFlagsFromString(`--heap-growing-percent=${percent}`),
  };
}

/** Whether the user has set the heap's growth with a Node flag. */
export function isHeapGrowthSet(
  nodeFlags: readonly string[],
  nodeOptions: string | undefined,
): boolean {
  return [...nodeFlags, nodeOptions ?? ""].some((text) => /heap[-_]growing[-_]percent/.test(text));
}
