// @module-tag console
// @module-tag needs/node

import type { WebRequest } from "@conclave/rpc";
import { expect, test } from "vitest";
import { viewedMachine } from "../testing/viewed-machine.ts";
import { LiveStream } from "./live-stream.ts";

test("a hundred pages that open together are updated at different times", () => {
  const { view, clock } = viewedMachine({});
  const request = { begin() {}, write: () => true, end() {} } as unknown as WebRequest;
  const turns = new Map<number, number>();
  const streams = Array.from({ length: 100 }, () => {
    const read = () => {
      turns.set(clock.nowMs(), (turns.get(clock.nowMs()) ?? 0) + 1);
      return null;
    };
    return new LiveStream(request, view, read, () => {});
  });
  for (const stream of streams) stream.begin();
  expect(turns.get(0)).toBe(100); // The first update is immediate.
  turns.clear();
  clock.advance(4_000);
  expect(Math.max(...turns.values())).toBe(1);
  expect([...turns.values()].reduce((sum, count) => sum + count)).toBeGreaterThanOrEqual(900);
  for (const stream of streams) stream.end();
});
