// @module-tag basics
// @module-tag needs/node

import { getEventListeners } from "node:events";
import { expect, test } from "vitest";
import { JointSignal, onAbort } from "./abort.ts";

const listenersOf = (signal: AbortSignal) => getEventListeners(signal, "abort").length;

test("callbacks on one signal share one listener, which is removed with the last of them", () => {
  const { signal } = new AbortController();
  const stops = Array.from({ length: 100 }, () => onAbort(signal, () => {}));
  expect(listenersOf(signal)).toBe(1);
  for (const stop of stops.slice(1)) stop();
  expect(listenersOf(signal)).toBe(1);
  stops[0]!();
  stops[0]!();
  expect(listenersOf(signal)).toBe(0);
});

test("removing a callback twice does not remove later ones", () => {
  const controller = new AbortController();
  const stop = onAbort(controller.signal, () => {});
  stop();
  const heard: string[] = [];
  onAbort(controller.signal, () => heard.push("later"));
  stop();
  controller.abort();
  expect(heard).toEqual(["later"]);
});

test("callbacks run once, in order, and immediately if added after the abort", () => {
  const controller = new AbortController();
  const heard: string[] = [];
  onAbort(controller.signal, () => heard.push("first"));
  onAbort(controller.signal, () => heard.push("second"));
  controller.abort();
  onAbort(controller.signal, () => heard.push("late"));
  expect(heard).toEqual(["first", "second", "late"]);
  expect(listenersOf(controller.signal)).toBe(0);
});

test("a callback that an earlier one removes is not called", () => {
  const controller = new AbortController();
  const heard: string[] = [];
  onAbort(controller.signal, () => stopSecond());
  const stopSecond = onAbort(controller.signal, () => heard.push("second"));
  onAbort(controller.signal, () => heard.push("third"));
  controller.abort();
  expect(heard).toEqual(["third"]);
});

test("without a signal the callback is never called", () => {
  const stop = onAbort(undefined, () => {
    throw new Error("called");
  });
  stop();
});

test("a joint signal aborts with the reason of its first source to abort, and detaches from all", () => {
  const [first, second] = [new AbortController(), new AbortController()];
  const { signal } = new JointSignal(first.signal, second.signal);
  second.abort("second");
  first.abort("first");
  expect(signal.reason).toBe("second");
  expect(listenersOf(first.signal)).toBe(0);
});

test("a disposed joint signal no longer aborts, and leaves no listener", () => {
  const controller = new AbortController();
  const joint = new JointSignal(controller.signal);
  joint[Symbol.dispose]();
  expect(listenersOf(controller.signal)).toBe(0);
  controller.abort();
  expect(joint.signal.aborted).toBe(false);
});
