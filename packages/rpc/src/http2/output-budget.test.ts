// @module-tag network
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { expect, test } from "vitest";
import { OutputBudget, type OutputHolder } from "./output-budget.ts";
import { clockTurn } from "./turn.ts";

const KIB = 1024;
/** The limit. */
const MAX = 1_000 * KIB;

function fixture() {
  const clock = new VirtualClock();
  clock.advance(60_000);
  const budget = new OutputBudget(MAX, clock, clockTurn(clock));
  const cut: string[] = [];
  /** A peer that last accepted output this long ago, with queued buffers of these sizes. */
  const holder = (name: string, tookMsAgo: number, ...buffers: Buffer[]): OutputHolder => {
    const it: OutputHolder = {
      heldBytes: 0,
      tookAtMs: clock.nowMs() - tookMsAgo,
      cut: () => {
        cut.push(name);
        for (const buffer of buffers) budget.release(it, buffer);
      },
    };
    for (const buffer of buffers) budget.hold(it, buffer);
    return it;
  };
  const endTurn = (): void => clock.advance(0);
  return { budget, cut, holder, endTurn };
}

const buffer = (kib: number): Buffer => Buffer.allocUnsafeSlow(kib * KIB);

test("above the limit, stalled peers are disconnected first, then those that hold the most", () => {
  const { budget, cut, holder, endTurn } = fixture();
  holder("deaf", 10_000, buffer(100), buffer(100));
  holder("greedy", 10, ...Array.from({ length: 9 }, () => buffer(100)));
  holder("slow", 10, buffer(100));
  expect(cut).toEqual([]);
  endTurn();
  expect(cut).toEqual(["deaf"]);
  holder("late", 0, buffer(90), buffer(90));
  endTurn();
  expect(cut).toEqual(["deaf", "greedy"]);
  expect(budget.bytes).toBe(280 * KIB);
});

test("one response may exceed the limit, but two may not", () => {
  const { cut, holder, endTurn } = fixture();
  holder("one", 0, buffer(5_000));
  endTurn();
  expect(cut).toEqual([]);
  holder("two", 0, buffer(4_000));
  endTurn();
  expect(cut).toEqual(["one"]);
});

test("an event that is queued for many watchers counts once", () => {
  const { budget, cut, holder, endTurn } = fixture();
  const event = buffer(900);
  const watchers = Array.from({ length: 50 }, (_, at) => holder(`${at}`, 0, event));
  endTurn();
  expect(cut).toEqual([]);
  expect(budget.bytes).toBe(900 * KIB);
  for (const watcher of watchers) budget.release(watcher, event);
  expect(budget.bytes).toBe(0);
});
