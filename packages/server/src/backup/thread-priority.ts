import { readlinkSync } from "node:fs";
import { constants, getPriority, setPriority } from "node:os";
import { basename } from "node:path";

/**
 * Gives precedence to the thread that serves clients when CPU is scarce. Relative to the process's priority, as with `nice`, so that the
 * backups of a prioritized member still outrank other programs.
 */
const NICENESS = 8;

/** Lowers the priority of this thread on Linux, where priorities are per thread. Does nothing on other platforms. */
export function lowerThreadPriority(): void {
  try {
    const niceness = Math.min(getPriority() + NICENESS, constants.priority.PRIORITY_LOW);
    setPriority(Number(basename(readlinkSync("/proc/thread-self"))), niceness);
  } catch {}
}
