import { expect, test } from "vitest";
import { ConclaveError } from "../errors.ts";
import { explained } from "./explain.ts";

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
  const call = {
    method: "KV/Txn",
    timeoutMs: 1,
    endpoint: null,
    endpoints: [],
    tls: undefined,
    hasNamespace: false,
    user: "shop",
    request,
  };
  const { message } = explained(error, null, call);
  expect(message).toContain(`permission denied to user "shop" ${told}`);
});
