// @module-tag tooling
// @module-tag needs/processes

import { expect, test } from "vitest";
import { freePorts, maybeReserve } from "./free-ports.ts";

test("a port is reserved before anything listens on it", async () => {
  const [port = 0] = await freePorts(1);
  expect(await maybeReserve(port)).toBe(false);
});

test("concurrent callers get different ports", async () => {
  const ports = await Promise.all(Array.from({ length: 200 }, () => freePorts(1)));
  expect(new Set(ports.flat()).size).toBe(200);
});
