import type { Clock } from "@conclave/base";
import type { Caller, CallStatus, Failover, ProbeResult, Survey } from "@conclave/rpc";
import { Cluster, Maintenance, PROBE_INTERVAL_TRAILER } from "@conclave/wire";
import { isKind } from "../../support/runtime/retry.ts";
import { errorOfStatus, remoteCancelAsOutage } from "./status-errors.ts";

/**
 * A linearizable read that needs no permission. Only a member that reaches a majority and has applied the log answers it.
 * etcd 3.4 answers from local state, but refuses once it knows that it has no leader.
 */
const PROBE = Cluster.MemberList;
const PROBE_REQUEST = PROBE.request.encode({ linearizable: true });
const SURVEY_REQUEST = Maintenance.Status.request.encode({});
const OPTIONS = { timeoutMs: 5_000, isProbe: true } as const;

/** The calls with which a channel examines the members. */
export function memberProbes(caller: Caller, clock: Clock): Omit<Failover, "kind"> {
  return {
    probe(endpoint, onResult) {
      const options = { ...OPTIONS, endpoint, metadata: { hasleader: "true" } };
      const startedMs = clock.nowMs();
      caller.unary(PROBE.path, PROBE_REQUEST, options, (received, response) => {
        const status = remoteCancelAsOutage(received, options, clock.nowMs() - startedMs);
        onResult(resultOf(status, response));
      });
    },
    survey(endpoint, onResult) {
      const options = { ...OPTIONS, endpoint };
      caller.unary(Maintenance.Status.path, SURVEY_REQUEST, options, (_, response) =>
        onResult(surveyOf(response)),
      );
    },
  };
}

function resultOf(status: CallStatus, response: Uint8Array | null): ProbeResult {
  if (response !== null) {
    const intervalMs = Number(status.trailers.get(PROBE_INTERVAL_TRAILER)) || 0;
    const answer = decoded(PROBE.response, response)?.header ?? null;
    return { isHealthy: true, intervalMs, answer };
  }
  const error = errorOfStatus(status, "read", PROBE.path);
  const waitedMs = error.code === "TIMEOUT" ? OPTIONS.timeoutMs : 0;
  const message = waitedMs > 0 ? `no response within ${waitedMs} ms` : status.message;
  return {
    // A member that refuses the credentials or the method is responding.
    isHealthy: isKind(error, "denied", "invalid"),
    intervalMs: Number.POSITIVE_INFINITY,
    ...(status.cause === undefined && { failure: { message, waitedMs } }),
  };
}

function surveyOf(response: Uint8Array | null): Survey | null {
  const status = response && decoded(Maintenance.Status.response, response);
  if (!status?.header) return null;
  const { memberId } = status.header;
  return { memberId, raftTerm: status.raftTerm, isLeader: status.leader === memberId };
}

/** Null if the response is malformed. */
function decoded<T>(codec: { decode(bytes: Uint8Array): T }, response: Uint8Array): T | null {
  try {
    return codec.decode(response);
  } catch {
    return null;
  }
}
