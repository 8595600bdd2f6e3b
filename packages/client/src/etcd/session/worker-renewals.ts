/**
 * The keep-alive worker: renews leases on its own connection while the main thread sends
 * heartbeats.
 */
import { parentPort } from "node:worker_threads";
import { assert } from "@conclave/base";
import type { ConclaveError } from "../../support/errors/errors.ts";
import { adoptDefaultCas } from "./default-cas.ts";
import type { LeaseToKeep } from "./keep-alive.ts";
import { Renewer } from "./renewer.ts";
import type { StallLimits, WorkerReport, WorkerRequest, WorkerStart } from "./shared-cells.ts";
import { Heartbeat, SharedLease, sharedClock } from "./shared-cells.ts";
import { ThreadConnection } from "./thread-connection.ts";

export function runWorker(start: WorkerStart): void {
  assert(parentPort !== null, "must run in a worker thread");
  const port = parentPort;
  const heartbeat = new Heartbeat(start.heartbeat);
  const clock = sharedClock(heartbeat);
  const connection = new ThreadConnection(start, clock, (token) =>
    report({ kind: "refused", token }),
  );
  const { transport, runtime } = connection;
  const renewers = new Map<bigint, Renewer>();

  function report(message: WorkerReport): void {
    port.postMessage(message);
  }

  function keep(lease: LeaseToKeep, shared: SharedLease, limits: StallLimits): void {
    const { leaseId } = lease;
    const mayRenew = (): boolean => {
      shared.stalledAfterMs = renewer.stalledAfterMs();
      if (shared.exceeds(limits, clock.nowMs(), heartbeat.lastMs)) shared.stall();
      return !shared.isStalled && !shared.isWithheld;
    };
    const listener = {
      onUpdate: () => {
        const renewal = renewer.takeUpdate();
        if (renewal !== null) shared.onRenewed(renewal);
        shared.stalledAfterMs = renewer.stalledAfterMs();
      },
      onLate: () => report({ kind: "late", leaseId, afterRenewals: shared.renewals }),
      onFailed: ({ code, message }: ConclaveError) =>
        report({ kind: "failed", leaseId, code, message }),
      onGone: () => report({ kind: "gone", leaseId }),
    };
    const renewer: Renewer = new Renewer(transport, runtime, lease, listener, mayRenew);
    shared.stalledAfterMs = renewer.stalledAfterMs();
    renewers.set(leaseId, renewer);
  }

  function setCompanion(leaseId: bigint, companionId: bigint, isRenewed: boolean): void {
    const companions = renewers.get(leaseId)?.companions;
    if (isRenewed) companions?.add(companionId);
    else companions?.delete(companionId);
  }

  function drop(leaseId: bigint): void {
    renewers.get(leaseId)?.stop();
    renewers.delete(leaseId);
  }

  transport.restores.onRestore = () => {
    for (const leaseId of renewers.keys()) {
      drop(leaseId);
      report({ kind: "restored", leaseId });
    }
  };

  port.on("message", (message: WorkerRequest) => {
    switch (message.kind) {
      case "keep":
        return keep(message.lease, new SharedLease(message.cells), message.limits);
      case "cluster":
        transport.restores.mark = message.cluster;
        return;
      case "renew":
        return renewers.get(message.leaseId)?.renewNow();
      case "companion":
        return setCompanion(message.leaseId, message.companionId, message.isRenewed);
      case "trust":
        return adoptDefaultCas(message.certificates);
      case "token":
        return connection.setToken(message.token);
      case "drop":
        return drop(message.leaseId);
      case "close":
        for (const leaseId of renewers.keys()) drop(leaseId);
        connection.close();
        return port.close();
    }
  });
  report({ kind: "ready" });
}
