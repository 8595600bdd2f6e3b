// @module-tag http
// @module-tag needs/node

import { WatchResponse } from "@conclave/wire";
import { jsonOfBytes, jsonType } from "@conclave/wire/json";
import { expect, test } from "vitest";
import { PIECE_BYTES, resultLine } from "./result-line.ts";

test.each([
  { count: 3, valueBytes: 900_000 },
  { count: 30_000, valueBytes: 20 },
])("$count events that are converted in pieces give the same line", ({ count, valueBytes }) => {
  const kv = { key: Buffer.from("key"), modRevision: 7, value: Buffer.alloc(valueBytes, 1) };
  const head = WatchResponse.encode({ header: { revision: 7 }, watchId: 2 });
  const events = WatchResponse.encode({ events: Array(count).fill({ type: 1, kv }) });
  expect(events.length).toBeGreaterThan(PIECE_BYTES);
  const type = jsonType("WatchResponse");
  const whole = `{"result":${jsonOfBytes(type, Buffer.concat([head, events]))}}\n`;
  expect(resultLine(type, head, events).equals(Buffer.from(whole))).toBe(true);
});

test("small events between large ones give the same line", () => {
  const eventsOf = (count: number, valueBytes: number) =>
    Array(count).fill({ kv: { key: Buffer.from("k"), value: Buffer.alloc(valueBytes, 1) } });
  const head = WatchResponse.encode({ header: { revision: 7 } });
  const mixed = [...eventsOf(1, 100_000), ...eventsOf(200_000, 0), ...eventsOf(2, 900_000)];
  const events = WatchResponse.encode({ events: mixed });
  const type = jsonType("WatchResponse");
  const whole = `{"result":${jsonOfBytes(type, Buffer.concat([head, events]))}}\n`;
  expect(resultLine(type, head, events).equals(Buffer.from(whole))).toBe(true);
});

test("a conversion in pieces reports its garbage, and how much of the line is still to come", () => {
  const kv = { key: Buffer.from("k"), value: Buffer.alloc(10_000) };
  const events = WatchResponse.encode({ events: Array(1_000).fill({ kv }) });
  const reports: { garbageBytes: number; comingBytes: number }[] = [];
  const { length } = resultLine(jsonType("WatchResponse"), new Uint8Array(), events, () => {
    return (garbageBytes, comingBytes = Number.NaN) => reports.push({ garbageBytes, comingBytes });
  });
  expect(reports.reduce((sum, { garbageBytes }) => sum + garbageBytes, 0)).toBeGreaterThan(length);
  expect(reports[1]!.comingBytes / length).toBeGreaterThan(0.7);
  expect(reports.at(-1)!.comingBytes).toBe(0);
});
