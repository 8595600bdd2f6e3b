// @module-tag limits
// @module-tag needs/node

import { KV } from "@conclave/wire";
import { expect, test } from "vitest";
import { startServer } from "../lifecycle/server.ts";
import { UNLIMITED_HOST } from "../member/resources/capacity.ts";
import { bytes, clientOf, IN_MEMORY } from "../testing/running-member.ts";

const MIB = 1024 * 1024;

test("a burst of serializable reads succeeds on a member whose memory is short", async () => {
  const resources = { ...UNLIMITED_HOST, memoryBytes: 64 * MIB, usedBytes: () => 44 * MIB };
  await using server = await startServer(IN_MEMORY, { resources });
  const { call } = clientOf(server);
  const key = bytes("key");
  await call(KV.Put, { key });
  const reads = Array.from({ length: 10_000 }, () =>
    call(KV.Range, { key, serializable: true }, { timeoutMs: 60_000 }).then(
      ({ count }) => count,
      (error: Error) => error.message,
    ),
  );
  expect(new Set(await Promise.all(reads))).toEqual(new Set([1]));
}, 60_000);
