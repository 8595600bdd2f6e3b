import type { Caller, Failover, Prober } from "@conclave/rpc";
import { Cluster, PROBE_INTERVAL_TRAILER } from "@conclave/wire";
import { isKind } from "../retry.ts";
import { errorOfStatus } from "./status-errors.ts";

/**
 * A linearizable read that needs no permission. Only a member that reaches a majority and has applied the log answers it.
 * etcd 3.4 answers from local state, but refuses once it knows that it has no leader.
 */
const PROBE = Cluster.MemberList;
const REQUEST = PROBE.request.encode({ linearizable: true });
const PROBE_TIMEOUT_MS = 5_000;
/** The range of intervals that a member can ask for. ms */
const INTERVAL_MS = { min: 800, max: 10_000 } as const;

/** Probes the members for one client, and learns from the responses whether they have many clients. */
export class MemberProbe {
  /** The {@link Failover} options of calls that leave an unresponsive member, and of those that wait for it. */
  readonly movable: Failover;
  readonly patient: Failover;
  readonly #caller: Caller;
  #intervalMs = 0;

  constructor(caller: Caller) {
    this.#caller = caller;
    const probe: Prober = (endpoint, onResult) => this.#probe(endpoint, onResult);
    this.movable = { kind: "repeatable", probe };
    this.patient = { kind: "patient", probe };
  }

  /** The time between probes that members with many clients have asked for; otherwise 0. ms */
  get intervalMs(): number {
    return this.#intervalMs;
  }

  #probe(endpoint: string, onResult: Parameters<Prober>[1]): void {
    const metadata = { hasleader: "true" };
    const options = { endpoint, metadata, timeoutMs: PROBE_TIMEOUT_MS, isProbe: true };
    this.#caller.unary(PROBE.path, REQUEST, options, (status, response) => {
      if (response !== null) {
        const askedMs = Number(status.trailers.get(PROBE_INTERVAL_TRAILER)) || 0;
        // It falls gradually: a member that has just restarted has few clients, although the fleet is large.
        const intervalMs = Math.min(INTERVAL_MS.max, Math.max(askedMs, this.#intervalMs * 0.85));
        this.#intervalMs = intervalMs < INTERVAL_MS.min ? 0 : intervalMs;
        onResult({ isHealthy: true, intervalMs: this.#intervalMs });
        return;
      }
      // A member that refuses the credentials or the method is responding. It logs each refusal, so it is asked rarely.
      const isRefused = isKind(errorOfStatus(status, "read", PROBE.path), "denied", "invalid");
      onResult({ isHealthy: isRefused, intervalMs: Number.POSITIVE_INFINITY });
    });
  }
}
