import type { ConclaveError } from "../../support/errors/errors.ts";
import { warn } from "../../support/errors/warn.ts";

/**
 * For how long the main thread must succeed while the worker fails, ms. After an outage, the worker
 * may be one reconnection delay behind. One that has never connected has no such delay to wait for.
 */
const PROOF_MS = { unconnected: 250, otherwise: 8_000 } as const;

/** Warns once if a client's backup worker cannot renew leases while its main thread can. */
export class BackupCheck {
  /** Whether the worker has renewed a lease, or the warning was given. Until then, it is probed. */
  isSettled = false;
  /** Null unless the worker has failed since its last success. */
  #failure: {
    /** Send times of the main thread's first and last success since, without a failure between. */
    proven: { readonly fromMs: number; readonly toMs: number } | null;
    cause: ConclaveError | null;
  } | null = null;

  onWorkerRenewed(): void {
    this.isSettled = true;
    this.#failure = null;
  }

  /** @param cause null if its renewal is late */
  onWorkerFailed(cause: ConclaveError | null): void {
    this.#failure ??= { proven: null, cause };
    const failure = this.#failure;
    failure.cause = cause ?? failure.cause;
    if (failure.proven === null) return;
    const isUnconnected = !this.isSettled && cause?.code === "UNAVAILABLE";
    const neededMs = isUnconnected ? PROOF_MS.unconnected : PROOF_MS.otherwise;
    if (failure.proven.toMs - failure.proven.fromMs < neededMs) return;
    this.isSettled = true;
    const why = failure.cause?.message ?? "no response";
    const message = `the keep-alive worker cannot reach the cluster, although the main thread can: ${why}. Redlock's using loses its lock if the event loop is blocked for longer than the session survives; pass the connection's settings as options of the client`;
    warn("CONCLAVE_KEEPALIVE_WORKER", message, { owner: this });
  }

  onMainRenewed(sentAtMs: number): void {
    const failure = this.#failure;
    if (failure === null) return;
    failure.proven = { fromMs: failure.proven?.fromMs ?? sentAtMs, toMs: sentAtMs };
  }

  onMainFailed(): void {
    if (this.#failure !== null) this.#failure.proven = null;
  }
}
