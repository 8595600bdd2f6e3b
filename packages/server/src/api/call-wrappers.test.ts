// @module-tag kv
// @module-tag needs/node

import type { ServerStream, UnaryCall } from "@conclave/rpc";
import { KV } from "@conclave/wire";
import { expect, test } from "vitest";
import type { AuditLog } from "../auth/audit-log.ts";
import { auditLayer } from "./audit.ts";
import { methodAt } from "./method-table.ts";
import { streamingRange } from "./range-stream.ts";

// A long response tells a slow client from a stalled one by these bytes.

test("a streamed range reports the bytes that are queued for its client", () => {
  const stream = { queuedBytes: 0 };
  const calls: UnaryCall[] = [];
  const open = streamingRange((call) => void calls.push(call));
  open(stream as ServerStream).onMessage(new Uint8Array(0), false);
  stream.queuedBytes = 7;
  expect(calls.map(({ queuedBytes }) => queuedBytes)).toEqual([7]);
});

test("an audited call reports the bytes that are queued for its client", () => {
  const { path } = KV.Range;
  const call = { path, queuedBytes: 0 };
  const calls: UnaryCall[] = [];
  const layer = auditLayer({} as AuditLog);
  const handler = layer.wrapUnary((audited) => void calls.push(audited), methodAt(path));
  handler(call as UnaryCall, new Uint8Array(0));
  call.queuedBytes = 7;
  expect(calls.map(({ queuedBytes }) => queuedBytes)).toEqual([7]);
});
