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

/** The {@link Failover} option for each kind of call of one client. */
export function failoverOptions(caller: Caller): Readonly<Record<Failover["kind"], Failover>> {
  const probe: Prober = (endpoint, onResult) => {
    const metadata = { hasleader: "true" };
    const options = { endpoint, metadata, timeoutMs: PROBE_TIMEOUT_MS, isProbe: true };
    caller.unary(PROBE.path, REQUEST, options, (status, response) => {
      if (response !== null) {
        const intervalMs = Number(status.trailers.get(PROBE_INTERVAL_TRAILER)) || 0;
        onResult({ isHealthy: true, intervalMs });
        return;
      }
      // A member that refuses the credentials or the method is responding. It logs each refusal, so it is asked rarely.
      const isRefused = isKind(errorOfStatus(status, "read", PROBE.path), "denied", "invalid");
      onResult({ isHealthy: isRefused, intervalMs: Number.POSITIVE_INFINITY });
    });
  };
  return {
    repeatable: { kind: "repeatable", probe },
    write: { kind: "write", probe },
    patient: { kind: "patient", probe },
  };
}
