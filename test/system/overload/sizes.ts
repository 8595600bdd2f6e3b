import { readFileSync } from "node:fs";
import { scaled } from "../../support/scale.ts";

/** Any `CONCLAVE_SCALE` above 1 runs the loads at full size. By default they are small enough for every test run. */
export const isFull = scaled(1) > 1;

const size = (usual: number, full: number): number => (isFull ? full : usual);

export const FLOOD_CONNECTIONS = size(40, 200);
export const FLOOD_MS = size(4_000, 15_000);
const CONNECTIONS_WANTED = size(1_500, 9_900);
/** File descriptors reserved for other uses. */
const OTHER_FILES = 200;

/** Node raises its soft limit on open files to the hard limit, which is therefore the maximum. */
export const CONNECTIONS = Math.min(CONNECTIONS_WANTED, openFilesMax() - OTHER_FILES);
/** A note for the report if the connection count had to be reduced. */
export const CONNECTIONS_REMARK =
  CONNECTIONS < CONNECTIONS_WANTED
    ? `reduced from ${CONNECTIONS_WANTED}: ulimit -Hn is ${openFilesMax()}`
    : "";

function openFilesMax(): number {
  try {
    const [, hard = ""] =
      /^Max open files +\d+ +(\d+)/m.exec(readFileSync("/proc/self/limits", "utf8")) ?? [];
    return hard === "" ? Number.POSITIVE_INFINITY : Number(hard);
  } catch {
    return Number.POSITIVE_INFINITY; // not Linux, so the limit is unknown
  }
}

export const WATCHES = size(10_000, 100_000);
export const LEASES = size(10_000, 100_000);
export const KEYS = size(150_000, 1_000_000);
