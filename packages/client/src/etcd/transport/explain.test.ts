// @module-tag network
// @module-tag needs/node

import { Status } from "@conclave/base";
import { NO_AUTHENTICATION } from "@conclave/wire";
import { expect, test } from "vitest";
import { ConclaveError } from "../../support/errors/errors.ts";
import { SDK_WORDING } from "../../support/errors/wording.ts";
import { isCertificateFailure } from "../../support/runtime/retry.ts";
import { statusOf } from "../../testing/scripted-caller.ts";
import { explained } from "./explain.ts";
import { errorOfStatus } from "./status-errors.ts";

const CALL = {
  wording: SDK_WORDING,
  method: "KV/Txn",
  timeoutMs: 1,
  endpoint: null,
  endpoints: [],
  tls: undefined,
  hasNamespace: false,
  user: "shop",
  request: {},
};

test.each([
  { cause: "connection", text: "certificate.test:2379: connect ECONNREFUSED", is: false },
  { cause: undefined, text: "certificate.test:2379: connect ECONNREFUSED", is: false },
  { cause: "connection", text: "https://a:1: read ECONNRESET", is: false },
  { cause: "certificate", text: "https://a:1: read ECONNRESET", is: true },
  { cause: undefined, text: "https://a:1: certificate has expired", is: false },
] as const)("$text with the cause $cause is a certificate failure: $is", ({ cause, text, is }) => {
  const status = { ...statusOf(Status.UNAVAILABLE, text, false), ...(cause && { cause }) };
  const error = explained(errorOfStatus(status, "read", "/KV/Range"), null, CALL);
  expect(isCertificateFailure(error)).toBe(is);
});

test("a connection that is closed during the TLS handshake may be an outage behind a proxy", () => {
  const text = "https://a:1: Client network socket disconnected before secure TLS connection";
  const { message } = explained(new ConclaveError("UNAVAILABLE", "not-applied", text), null, CALL);
  expect(message).toContain("load balancer has no member available");
  expect(message).not.toContain("http://");
});

test.each([
  { why: "all keys by name", request: { key: Buffer.of(0) }, told: "for all keys;" },
  {
    why: "each key of a transaction once",
    request: {
      success: [{ requestPut: { key: Buffer.from("a") } }],
      failure: [{ requestRange: { key: Buffer.from("a") } }],
    },
    told: 'for "a";',
  },
  {
    why: "a key of each prefix of a large transaction",
    request: {
      success: ["shop/a/1", "shop/a/2", "shop/a/3", "shop/b", "/skydns/a"].map((key) => ({
        requestPut: { key: Buffer.from(key) },
      })),
    },
    told: 'for "shop/a/1", "shop/b", "/skydns/a" and others;',
  },
])("a permission error names $why", ({ request, told }) => {
  const error = new ConclaveError("PERMISSION_DENIED", "not-applied", "permission denied");
  const { message } = explained(error, null, { ...CALL, request });
  expect(message).toContain(`permission denied to user "shop" ${told}`);
});

test("the refusal of a member without authentication gets no advice about users", () => {
  const message = `etcdserver: ${NO_AUTHENTICATION}, so it refuses calls from another machine`;
  const error = new ConclaveError("PERMISSION_DENIED", "not-applied", message);
  expect(explained(error, null, CALL).message).toBe(message);
});
