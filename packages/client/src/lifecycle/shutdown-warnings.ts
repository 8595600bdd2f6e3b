/** The warnings of a shutdown, which name the work that it could not wait for. */
import { listOf, warn, warnAtExit } from "../support/errors/warn.ts";

/** Warns about work that is still running after the grace period, if there is any. */
export function warnOfOverrun(work: readonly string[], graceMs: number): void {
  if (work.length === 0) return;
  warn(
    "CONCLAVE_SHUTDOWN",
    `the grace period of ${graceMs} ms ended before this work had finished: ${listOf(work)}. ` +
      "Increase grace, or end the work when its signal aborts. For an event stream or a long " +
      "poll, use the signal that closeOnSignals returns",
  );
}

/** For a listener of the `exit` event, which reports what is still held, if anything is. */
export function warnOfEarlyExit(holders: readonly string[]): void {
  if (holders.length === 0) return;
  const message =
    `the process exited before the shutdown had released ${listOf(holders)}; others now wait for ` +
    'the TTL. Await `closed` before you exit, or pass server: "framework" to closeOnSignals';
  warnAtExit("CONCLAVE_SHUTDOWN", message);
}

/** For a `close` without a caller, which would get the error of an unseen loss. */
export function warnOfUnseenLoss(loss: Error): void {
  warn("CONCLAVE_SHUTDOWN", `${loss.message}. The program did not notice before the client closed`);
}
