import type { Clock } from "@conclave/base";

/** Compiling takes about a second of CPU, which should not compete with startup and catching up. Milliseconds. */
export const OPTIMIZE_AFTER_MS = 30_000;

/** An eighth of the default. V8 considers a function for optimization each time it has executed this many bytes of bytecode. */
const INTERRUPT_BUDGET = 8_000;

export interface Engine {
  /** As in `process.versions.v8`. */
  readonly version: string;
  readonly nodeFlags: readonly string[];
  setFlags(flags: string): void;
}

/**
 * Makes V8 optimize the request path after hundreds of requests instead of thousands, which take minutes at an ordinary load. This applies
 * only to the V8 of Node 20: later versions select functions by other flags, and print an error for this one.
 */
export function optimizeEarly({ version, nodeFlags, setFlags }: Engine, clock: Clock): void {
  const isSetByUser = nodeFlags.some((flag) => /interrupt[-_]budget/.test(flag));
  if (!version.startsWith("11.3.") || isSetByUser) return;
  clock.setTimer(OPTIMIZE_AFTER_MS, () => setFlags(`--interrupt-budget=${INTERRUPT_BUDGET}`));
}
