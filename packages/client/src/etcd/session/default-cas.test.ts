// @module-tag tls
// @module-tag needs/node

import { expect, test } from "vitest";
import { usesDefaultCas } from "./default-cas.ts";
import type { WorkerConnection } from "./shared-cells.ts";

test.each([
  { tls: undefined, expected: true },
  { tls: null, expected: true },
  { tls: { ca: null }, expected: true },
  { tls: { ca: "PEM" }, expected: false },
  { tls: { caFile: "ca.crt" }, expected: false },
])("the worker follows the default CAs with tls $tls: $expected", ({ tls, expected }) => {
  const connection = { endpoints: ["https://127.0.0.1:2379"], tls } as WorkerConnection;
  expect(usesDefaultCas(connection)).toBe(expected);
});
