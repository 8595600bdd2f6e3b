// @module-tag console
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { KeyValue } from "@conclave/wire";
import { expect, test } from "vitest";
import { CANDIDATES_MAX, RECOUNT_MS, TermRecorder } from "./term-recorder.ts";

test("with too many candidates nothing is recorded, until there are fewer", () => {
  const clock = new VirtualClock();
  const keys = Array.from({ length: CANDIDATES_MAX }, (_, at) => `e${at}/1`);
  const pair = KeyValue.encode({ createRevision: 2, lease: 1n, value: Buffer.from("me") });
  const ticks: ((nowMs: number) => void)[] = [];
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
  const member = {
    clock,
    state: { machine },
    consensus: { raft: { leader: 1n }, isLeading: true },
    onTick: (callback: (nowMs: number) => void) => ticks.push(callback),
  };
  const recorder = new TermRecorder(
    member as unknown as ConstructorParameters<typeof TermRecorder>[0],
  );
  const countAfter = (ms: number) => {
    clock.advance(ms);
    for (const tick of ticks) tick(clock.nowMs());
    return recorder.history?.candidateCount;
  };
  expect(countAfter(0)).toBe(CANDIDATES_MAX);
  keys.push("more/1");
  onChange({ key: "more/1", pair, isCreate: true, isLeased: true }, "request");
  expect([countAfter(0), countAfter(RECOUNT_MS)]).toEqual([undefined, undefined]);
  keys.length = 3;
  expect([countAfter(RECOUNT_MS - 1), countAfter(1)]).toEqual([undefined, 3]);
});
