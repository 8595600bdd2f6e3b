// @module-tag console
// @module-tag needs/node

import { KeyValue } from "@conclave/wire";
import { expect, test } from "vitest";
import { viewedMachine } from "../../testing/viewed-machine.ts";
import { CANDIDATES_MAX, RECOUNT_MS, TermRecorder } from "./term-recorder.ts";

test("with too many candidates nothing is recorded, until there are fewer", () => {
  const keys = Array.from({ length: CANDIDATES_MAX }, (_, at) => `e${at}/1`);
  const pair = KeyValue.encode({ createRevision: 2, lease: 1n, value: Buffer.from("me") });
  let onChange = (_change: object, _cause: string) => {};
  const machine = {
    isLoaded: true,
    eachLease: () => [1n],
    keysOnLease: () => keys,
    lease: () => ({ ttlSeconds: 10 }),
    pairOf: () => pair,
    observeKeys: (observer: { onChange: typeof onChange }) => {
      onChange = observer.onChange;
    },
  };
  const { view, tickAfter } = viewedMachine(machine);
  const recorder = new TermRecorder(view, view.beginReport("history"));
  const countAfter = (ms: number) => {
    tickAfter(ms);
    return recorder.history?.candidateCount;
  };
  // So many take several ticks to find, and one of them resigns meanwhile.
  expect(countAfter(0)).toBeUndefined();
  onChange({ key: "e0/1", pair, isDelete: true, isLeased: true }, "request");
  const countAfterScan = (ms: number) => {
    tickAfter(ms);
    for (let tick = 0; tick < 20; tick += 1) tickAfter(0);
    return recorder.history?.candidateCount;
  };
  expect(countAfterScan(0)).toBe(CANDIDATES_MAX - 1);
  onChange({ key: "e0/1", pair, isCreate: true, isLeased: true }, "request");
  expect(countAfter(0)).toBe(CANDIDATES_MAX);
  keys.push("more/1");
  onChange({ key: "more/1", pair, isCreate: true, isLeased: true }, "request");
  expect([countAfter(0), countAfterScan(RECOUNT_MS)]).toEqual([undefined, undefined]);
  keys.length = 3;
  expect([countAfter(RECOUNT_MS - 1), countAfter(1)]).toEqual([undefined, 3]);
});
