// @module-tag network
// @module-tag needs/node

import type { StatusCode } from "@conclave/base";
import { Status } from "@conclave/base";
import type { EtcdError } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { expect, test } from "vitest";
import { CompactedError } from "../../support/errors/errors.ts";
import { statusOf } from "../../testing/scripted-caller.ts";
import { type Effect, errorOfStatus, remoteCancelAsOutage } from "./status-errors.ts";
import { mayRetry } from "./transport.ts";

const PATH = "/etcdserverpb.KV/Put";
const errorOf = ({ code, message }: EtcdError, effect: Effect = "once") =>
  errorOfStatus(statusOf(code as StatusCode, message), effect, PATH);

test.each([
  [EtcdErrors.compacted, "COMPACTED", "not-applied"],
  [EtcdErrors.futureRevision, "FUTURE_REVISION", "not-applied"],
  [EtcdErrors.leaseNotFound, "LEASE_NOT_FOUND", "not-applied"],
  [EtcdErrors.leaseExists, "ALREADY_EXISTS", "not-applied"],
  [EtcdErrors.keyNotFound, "KEY_NOT_FOUND", "not-applied"],
  [EtcdErrors.requestTooLarge, "TOO_LARGE", "not-applied"],
  [EtcdErrors.tooManyRequests, "TOO_MANY_REQUESTS", "not-applied"],
  [EtcdErrors.noLeader, "NO_LEADER", "not-applied"],
  [EtcdErrors.duplicateKey, "INVALID_ARGUMENT", "not-applied"],
  [EtcdErrors.permissionDenied, "PERMISSION_DENIED", "not-applied"],
  [EtcdErrors.notSupportedForLearner, "UNAVAILABLE", "not-applied"],
  [EtcdErrors.leaderChanged, "UNAVAILABLE", "unknown"],
  [EtcdErrors.stopped, "UNAVAILABLE", "unknown"],
  [EtcdErrors.timeout, "UNAVAILABLE", "unknown"],
  [EtcdErrors.timeoutDueToLeaderFail, "UNAVAILABLE", "unknown"],
  [EtcdErrors.proposalDropped, "UNAVAILABLE", "not-applied"],
  [EtcdErrors.notPrimaryLessor, "UNAVAILABLE", "not-applied"],
  [EtcdErrors.unhealthy, "FAILED_PRECONDITION", "not-applied"],
  [EtcdErrors.notEnoughStartedMembers, "FAILED_PRECONDITION", "not-applied"],
  [EtcdErrors.leaderTransferTimeout, "TIMEOUT", "unknown"],
  [EtcdErrors.deadlineExceeded, "TIMEOUT", "unknown"],
  [{ code: Status.UNKNOWN, message: "context deadline exceeded" }, "TIMEOUT", "unknown"],
  [{ code: Status.UNKNOWN, message: "context canceled" }, "UNAVAILABLE", "unknown"],
] as const)("a write rejected with %o is %s and %s", (refusal, code, outcome) => {
  expect(errorOf(refusal)).toMatchObject({ code, outcome });
});

test.each([
  "",
  "rangeKeys: context cancelled: ",
  "applyTxn: failed Range: rangeKeys: context cancelled: ",
])("a call that etcd interrupts is TIMEOUT only at its deadline (prefix %j)", (prefix) => {
  const errorAfter = (elapsedMs: number, cause: string) => {
    const received = statusOf(Status.UNKNOWN, prefix + cause);
    const status = remoteCancelAsOutage(received, { timeoutMs: 100 }, elapsedMs);
    return errorOfStatus(status, "once", PATH);
  };
  const timeout = { code: "TIMEOUT", outcome: "unknown" };
  const outage = { code: "UNAVAILABLE", outcome: "unknown" };
  expect(errorAfter(100, "context deadline exceeded")).toMatchObject(timeout);
  expect(errorAfter(100, "context canceled")).toMatchObject(timeout);
  expect(errorAfter(99, "context canceled")).toMatchObject(outage);
});

// The quota is checked again at apply time, which may apply the write and then report no space.
test("a write that exceeded the space quota may have been applied", () => {
  expect(errorOf(EtcdErrors.noSpace)).toMatchObject({ code: "NO_SPACE", outcome: "unknown" });
});

// The same message rejects a request at the server, and a response at the client or a proxy.
test.each([
  { what: "the request", size: 3_000_015, outcome: "not-applied" },
  { what: "the answer", size: 9_000_000, outcome: "unknown" },
])("a write is $outcome if $what is too large", ({ size, outcome }) => {
  const text = `grpc: received message larger than max (${size} vs. 2097152)`;
  const status = statusOf(Status.RESOURCE_EXHAUSTED, text);
  expect(errorOfStatus(status, "once", PATH, 3_000_015)).toMatchObject({
    code: "TOO_LARGE",
    outcome,
  });
});

test("a read rejected by an overloaded proxy is retried", () => {
  const status = statusOf(Status.RESOURCE_EXHAUSTED, "rate limited");
  const error = errorOfStatus(status, "read", PATH);
  expect(error.code).toBe("TOO_MANY_REQUESTS");
  expect(mayRetry(error, "read")).toBe(true);
});

test("a write that finds too many calls waiting for a connection is retried", () => {
  const text = "too many calls are waiting for a connection";
  const error = errorOfStatus(statusOf(Status.RESOURCE_EXHAUSTED, text, false), "once", PATH);
  expect(error).toMatchObject({ code: "TOO_MANY_REQUESTS", outcome: "not-applied" });
  expect(mayRetry(error, "once")).toBe(true);
});

test("a failed read never has an unknown outcome", () => {
  for (const refusal of Object.values(EtcdErrors)) {
    expect(errorOf(refusal, "read").outcome).toBe("not-applied");
  }
});

test("a request that never left this machine was not applied", () => {
  const status = statusOf(Status.UNAVAILABLE, "connection refused", false);
  expect(errorOfStatus(status, "once", PATH)).toMatchObject({
    code: "UNAVAILABLE",
    outcome: "not-applied",
    message: "KV/Put: connection refused",
  });
});

test("a compacted read throws CompactedError, without a compact revision because unary responses omit it", () => {
  const error = errorOf(EtcdErrors.compacted, "read");
  expect(error).toBeInstanceOf(CompactedError);
  expect(error).toMatchObject({ compactRevision: null });
});

// Failure mode 7; the Jepsen finding on jetcd.
test.each([
  { effect: "read", reached: true, again: true },
  { effect: "idempotent", reached: true, again: true },
  { effect: "once", reached: true, again: false },
  { effect: "once", reached: false, again: true },
] as const)("an unavailable $effect that may have arrived ($reached) is retried: $again", (row) => {
  const status = statusOf(Status.UNAVAILABLE, "gone", row.reached);
  expect(mayRetry(errorOfStatus(status, row.effect, PATH), row.effect)).toBe(row.again);
});

test("a request rejected by a learner is retried, because voting members serve it", () => {
  expect(mayRetry(errorOf(EtcdErrors.notSupportedForLearner, "once"), "once")).toBe(true);
});

test("a permanent rejection is not retried", () => {
  expect(mayRetry(errorOf(EtcdErrors.permissionDenied, "read"), "read")).toBe(false);
});

test("a denial that etcd's gRPC proxy sends without its code is PERMISSION_DENIED", () => {
  const status = statusOf(Status.UNKNOWN, "etcdserver: permission denied");
  expect(errorOfStatus(status, "once", "/etcdserverpb.KV/Put")).toMatchObject({
    code: "PERMISSION_DENIED",
    outcome: "not-applied",
  });
});
