import { setImmediate as nextTurn } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/**
 * Frees unreachable buffers and LevelDB batches now. V8 does not know how much memory LevelDB takes,
 * so it would free them too late. This blocks the thread, so it is only for very large writes.
 */
export async function collectGarbage(): Promise<void> {
  // The caller's own frames may still refer to the garbage.
  await nextTurn();
  collectBuffers();
  // Native objects are finalized after the turn of the collection.
  await nextTurn();
}

/** Frees unreachable buffers before it returns. */
export function collectBuffers(): void {
  const gc = globalThis.gc ?? hiddenGc();
  gc?.();
  // Buffers are freed in the background, which the next collection waits for.
  gc?.();
}

/**
 * Also returns the heap's free pages to the system, of which Node 24 and later keep tens of
 * megabytes. It moves objects, so use it only if {@link collectBuffers} has freed too little.
 */
export function shrinkHeap(): void {
  const gc = globalThis.gc ?? hiddenGc();
  gc?.({ type: "major", execution: "sync", flavor: "last-resort" });
}

/** @returns undefined on a runtime that does not offer it */
function hiddenGc(): typeof globalThis.gc {
  // V8 would abort the process, which for an embedded member is the application.
  if (process.execArgv.some((flag) => /^--freeze.flags.after.init/.test(flag))) return undefined;
  try {
    setFlagsFromString("--expose-gc");
    const gc: typeof globalThis.gc = runInNewContext("globalThis.gc");
    setFlagsFromString("--no-expose-gc");
    return gc;
  } catch {
    return undefined;
  }
}
