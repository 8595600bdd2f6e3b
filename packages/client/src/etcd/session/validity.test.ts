// @module-tag leases
// @module-tag needs/node

import { expect, test } from "vitest";
import { Validity } from "./validity.ts";

// Invariant K6, failure mode 2: the TTL starts when the server receives the request, not when the response arrives.
test("a lease is valid until send time + granted TTL - margin, regardless of when the response arrived", () => {
  const validity = new Validity(1_000, 10_000, 3_000);
  expect(validity.deadlineMs).toBe(8_000);
  validity.onRenewed(4_000, 10_000); // Sent at 4 s; the response at 6 s is irrelevant.
  expect(validity.deadlineMs).toBe(11_000);
});

test("a lease is no longer valid at the deadline itself", () => {
  const validity = new Validity(0, 10_000, 3_000);
  expect(validity.isProvenAt(6_999.9)).toBe(true);
  expect(validity.isProvenAt(7_000)).toBe(false);
});

test("the response to an older renewal is ignored", () => {
  const validity = new Validity(0, 10_000, 3_000);
  validity.onRenewed(5_000, 10_000);
  validity.onRenewed(4_000, 10_000);
  expect(validity.deadlineMs).toBe(12_000);
});

test("the granted TTL applies, which may differ from the requested one", () => {
  const validity = new Validity(0, 10_000, 3_000);
  validity.onRenewed(1_000, 4_000);
  expect(validity.deadlineMs).toBe(2_000);
});
