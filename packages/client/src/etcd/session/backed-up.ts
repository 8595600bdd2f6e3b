import type { ConclaveError } from "../../support/errors/errors.ts";
import type { BackupCheck } from "./backup-check.ts";
import type { KeepAlive, StartKeepAlive } from "./keep-alive.ts";

const ignore = (): void => {};

/** For a worker that needs no substitute when it exits. */
export const NO_KEEP_ALIVE: KeepAlive = {
  takeUpdate: () => null,
  stalledAfterMs: () => Number.NEGATIVE_INFINITY,
  renewNow: ignore,
  stop: ignore,
};

/**
 * Renews a lease from both threads. The program has not asked for the worker, so only its successes
 * count: if it cannot connect, or stops after a stall, the session lasts as it would without it.
 */
export function backedUp(
  startHere: StartKeepAlive,
  startInWorker: StartKeepAlive,
  check: BackupCheck,
): StartKeepAlive {
  return (lease, listener) => {
    let worker: "untried" | "renewing" | "stalled" = "untried";
    const here = startHere(lease, {
      ...listener,
      onLate() {
        check.onMainFailed();
        listener.onLate();
      },
      onFailed(error) {
        check.onMainFailed();
        listener.onFailed(error);
      },
    });
    const onFailed = (cause: ConclaveError | null = null): void => {
      if (worker === "stalled") return; // It withholds its renewals.
      check.onWorkerFailed(cause);
      if (!check.isSettled && cause !== null) here.renewNow();
    };
    const backup = startInWorker(lease, { ...listener, onLate: onFailed, onFailed });
    // Otherwise, its first attempt might come during the block in which it is needed.
    if (!check.isSettled) backup.renewNow();
    return {
      takeUpdate() {
        const [own, other] = [here.takeUpdate(), backup.takeUpdate()];
        if (other !== null) worker = other === "stalled" ? other : "renewing";
        if (own !== null && own !== "stalled") check.onMainRenewed(own.sentAtMs);
        if (other === null || other === "stalled" || own === "stalled") return own;
        check.onWorkerRenewed();
        return own !== null && own.sentAtMs > other.sentAtMs ? own : other;
      },
      stalledAfterMs() {
        const ownMs = here.stalledAfterMs();
        return worker === "renewing" ? Math.max(ownMs, backup.stalledAfterMs()) : ownMs;
      },
      renewNow: () => here.renewNow(),
      stop() {
        here.stop();
        backup.stop();
      },
    };
  };
}
