import type { KeepAlive, StartKeepAlive } from "./keep-alive.ts";

const ignore = (): void => {};

/** For a worker that needs no substitute when it exits. */
export const NO_KEEP_ALIVE: KeepAlive = { takeUpdate: () => null, renewNow: ignore, stop: ignore };

/**
 * Renews a lease from both threads. The program has not asked for the worker, so only its successes
 * count: if it cannot connect, or stops after a stall, the session lasts as it would without it.
 */
export function backedUp(startHere: StartKeepAlive, startInWorker: StartKeepAlive): StartKeepAlive {
  return (lease, listener) => {
    const here = startHere(lease, listener);
    const backup = startInWorker(lease, { ...listener, onLate: ignore, onFailed: ignore });
    return {
      takeUpdate() {
        const [own, other] = [here.takeUpdate(), backup.takeUpdate()];
        if (other === null || other === "stalled" || own === "stalled") return own;
        return own !== null && own.sentAtMs > other.sentAtMs ? own : other;
      },
      renewNow: () => here.renewNow(),
      stop() {
        here.stop();
        backup.stop();
      },
    };
  };
}
