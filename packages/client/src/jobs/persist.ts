import { pause } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { ConclaveError, type ErrorCode } from "../errors.ts";
import { Backoff, isOutage } from "../retry.ts";

/** Errors that trying again cannot mend. */
const FINAL: ReadonlySet<ErrorCode> = new Set([
  "INVALID_ARGUMENT",
  "PERMISSION_DENIED",
  "UNAUTHENTICATED",
  "UNIMPLEMENTED",
]);

const PAUSE_MIN_MS = 100;
const PAUSE_MAX_MS = 10_000;

/**
 * Repeats a step until it returns null or `stopping` aborts, after as many ms as it returns. A step that fails is repeated after growing
 * pauses: a schedule outlives whatever happens to the cluster.
 * @throws what trying again cannot mend
 */
export async function persist(
  { runtime: { clock, prng }, closed, lifecycle }: ClientContext,
  name: string,
  stopping: AbortSignal,
  step: () => Promise<number | null>,
): Promise<void> {
  const backoff = new Backoff(prng, PAUSE_MIN_MS, PAUSE_MAX_MS);
  const isOver = () => stopping.aborted || closed.aborted || lifecycle.signal.aborted;
  while (!isOver()) {
    let waitMs: number | null;
    try {
      waitMs = await step();
      backoff.reset();
    } catch (error) {
      if (isOver()) return;
      if (error instanceof ConclaveError && FINAL.has(error.code)) throw error;
      if (!isOutage(error)) warnOf(error, name);
      waitMs = backoff.nextDelayMs();
    }
    if (waitMs === null) return;
    if (waitMs > 0) await pause(clock, waitMs, stopping).catch(() => {});
  }
}

function warnOf(error: unknown, name: string): void {
  const message = `the schedule ${JSON.stringify(name)} met an error, and goes on: ${error}`;
  process.emitWarning(message, { code: "CONCLAVE_JOB" });
}
