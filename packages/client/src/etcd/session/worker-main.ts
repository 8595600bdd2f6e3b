/** The keep-alive worker: renews leases on its own connection while the main thread sends heartbeats. */
import { parentPort, workerData } from "node:worker_threads";
import { assert } from "@conclave/base";
import { systemRuntime } from "../../host/system-runtime.ts";
import type { ConclaveError } from "../../support/errors/errors.ts";
import { AuthCaller } from "../transport/auth-caller.ts";
import { openChannel } from "../transport/h2.ts";
import { Transport } from "../transport/transport.ts";
import { adoptDefaultCas } from "./default-cas.ts";
import type { LeaseToKeep } from "./keep-alive.ts";
import { Renewer } from "./renewer.ts";
import type { WorkerReport, WorkerRequest, WorkerStart } from "./shared-cells.ts";
import { Heartbeat, SharedLease, sharedClock } from "./shared-cells.ts";

const { endpoints, tls, token, heartbeat: heartbeatBuffer } = workerData as WorkerStart;
assert(parentPort !== null, "must run in a worker thread");
const port = parentPort;
const heartbeat = new Heartbeat(heartbeatBuffer);
const clock = sharedClock(heartbeat);
const runtime = { ...systemRuntime(), clock };
// Streams have no timeout, and the renewer reopens them. The only unary call is the restore probe.
const noRetries = { timeoutMs: 5_000, retry: { retriesMax: 0, delayMinMs: 0, delayMaxMs: 0 } };
/** The main thread authenticates. The worker reports rejected tokens to it, and receives each new token. */
const tokens = {
  token,
  replace: async (refused: string) => {
    if (refused === tokens.token) report({ kind: "refused", token: refused });
  },
  close: () => {},
};
const caller = new AuthCaller(openChannel(endpoints, tls), tokens, clock);
const transport = new Transport(caller, runtime, noRetries);
const renewers = new Map<bigint, Renewer>();

function report(message: WorkerReport): void {
  port.postMessage(message);
}

function keep(lease: LeaseToKeep, shared: SharedLease, stallLimitMs: number): void {
  const { leaseId } = lease;
  const mayRenew = (): boolean => {
    shared.stalledAfterMs = renewer.stalledAfterMs();
    if (clock.nowMs() - heartbeat.lastMs > stallLimitMs) shared.stall();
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
      return keep(message.lease, new SharedLease(message.cells), message.stallLimitMs);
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
      tokens.token = message.token;
      return caller.reopenStreams();
    case "drop":
      return drop(message.leaseId);
    case "close":
      for (const leaseId of renewers.keys()) drop(leaseId);
      caller.close();
      return port.close();
  }
});
report({ kind: "ready" });
