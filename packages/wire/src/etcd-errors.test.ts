// @module-tag network
// @module-tag compatibility
// @module-tag needs/node

import { codeName, Status } from "@conclave/base";
import { describe, expect, test } from "vitest";
import * as EtcdErrors from "./etcd-errors.ts";
import { type EtcdError, goErrorText } from "./index.ts";

const all: [string, EtcdError][] = Object.entries(EtcdErrors);

// A second copy of the rows that are used of etcd 3.6's table (api/v3rpc/rpctypes/error.go), by
// code. It guards against accidental changes, because clients compare the messages as strings.
const declared: Record<number, readonly string[]> = {
  [Status.CANCELLED]: ["request canceled"],
  [Status.INVALID_ARGUMENT]: [
    "key is not provided",
    "key not found",
    "value is provided",
    "lease is provided",
    "too many operations in txn request",
    "duplicate key given in txn request",
    "invalid sort option",
    "given member URLs are invalid",
    "request is too large",
    "user name is empty",
    "role name is empty",
    "authentication failed, invalid user ID or password",
    "permission not given",
    "invalid auth management",
    "revision of auth store is old",
    "wrong downgrade target version format",
    "invalid downgrade target version",
  ],
  [Status.DEADLINE_EXCEEDED]: ["context deadline exceeded"],
  [Status.NOT_FOUND]: ["requested lease not found", "member not found"],
  [Status.PERMISSION_DENIED]: ["permission denied"],
  [Status.RESOURCE_EXHAUSTED]: ["mvcc: database space exceeded", "too many requests"],
  [Status.FAILED_PRECONDITION]: [
    "lease already exists",
    "member ID already exist",
    "Peer URLs already exists",
    "re-configuration failed due to not enough started members",
    "can only promote a learner member",
    "can only promote a learner member which is in sync with leader",
    "too many learner members in cluster",
    "root user does not exist",
    "root user does not have root role",
    "user name already exists",
    "user name not found",
    "role name already exists",
    "role name not found",
    "role is not granted to the user",
    "permission is not granted to the role",
    "authentication is not enabled",
    "not leader",
    "not capable",
    "rpc not supported for learner",
    "bad leader transferee",
    "cluster has a downgrade job in progress",
    "no inflight downgrade job",
  ],
  [Status.OUT_OF_RANGE]: [
    "mvcc: required revision has been compacted",
    "mvcc: required revision is a future revision",
    "too large lease TTL",
  ],
  [Status.UNAVAILABLE]: [
    "no leader",
    "leader changed",
    "server stopped",
    "request timed out",
    "request timed out, possibly due to previous leader failure",
    "unhealthy cluster",
  ],
  [Status.DATA_LOSS]: ["corrupt cluster"],
  [Status.UNAUTHENTICATED]: ["invalid auth token"],
};

describe("etcd's error texts", () => {
  test("each text is that of etcd's table, with the code that the table names", () => {
    const expected = Object.entries(declared).flatMap(([code, texts]) =>
      texts.map((text) => ({ code: Number(code), message: `etcdserver: ${text}` })),
    );
    for (const { code, message } of expected) {
      const ours = all.find(([, error]) => error.message === message)?.[1];
      expect(ours && { code: ours.declaredCode ?? ours.code, message }).toEqual({ code, message });
    }
    const known = new Set(expected.map((error) => error.message));
    const others = all.filter(([, error]) => !known.has(error.message));
    expect(others.map(([name, error]) => [name, error.code, error.message])).toEqual([
      ["noPasswordUser", 2, "auth: authentication failed, password was given for no password user"],
      ["verifyOnlyKey", 2, "auth: token signing attempted with verify-only key"],
      ["leaderTransferTimeout", 2, "etcdserver: request timed out, leader transfer took too long"],
      ["unknownMethod", 2, "etcdserver: unknown method"],
      ["notPrimaryLessor", 2, "not a primary lessor"],
      ["proposalDropped", 2, "raft proposal dropped"],
      ["passwordTooLong", 2, "bcrypt: password length exceeds 72 bytes"],
      ["electionNoLeader", 2, "election: no leader"],
      ["electionNotLeader", 2, "election: not leader"],
      ["electionMissingLeaderKey", 2, '"leader" field must be provided'],
      ["sessionExpired", 2, "mutex: session is expired"],
    ]);
  });

  // Observed in etcd 3.4: the server returns a client-side error object, for which gRPC has no code.
  test("three errors lose their code and arrive as UNKNOWN", () => {
    const lost = all.filter(([, error]) => error.declaredCode !== undefined);
    expect(lost.map(([name, error]) => [name, error.code, error.declaredCode])).toEqual([
      ["notEnoughStartedMembers", Status.UNKNOWN, Status.FAILED_PRECONDITION],
      ["tooManyRequests", Status.UNKNOWN, Status.RESOURCE_EXHAUSTED],
      ["lockLeaseNotFound", Status.UNKNOWN, Status.NOT_FOUND],
    ]);
  });

  test("no two share both text and code", () => {
    const texts = all.map(([, error]) => `${error.code} ${error.message}`);
    expect(new Set(texts).size).toBe(texts.length);
  });

  // A watch refused by the authorization check carries this form in cancel_reason.
  test("they are formatted with Go's name for the code", () => {
    expect(goErrorText(EtcdErrors.permissionDenied)).toBe(
      "rpc error: code = PermissionDenied desc = etcdserver: permission denied",
    );
  });

  test("a code that gRPC does not define still has a name", () => {
    expect([0, 1, 16, 17].map(codeName)).toEqual(["OK", "Canceled", "Unauthenticated", "Code(17)"]);
  });
});
