// @module-tag shutdown
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { expect, test, vi } from "vitest";
import { settle } from "../testing/scripted-caller.ts";
import { Lifecycle, waitAtMost } from "./lifecycle.ts";

const GRACE_MS = 1_000;

function rig() {
  const [clock, lifecycle] = [new VirtualClock(), new Lifecycle()];
  const told: string[] = [];
  const hold = (name: string, isEndless = true) =>
    lifecycle.openHolder({
      isEndless,
      describe: () => name,
      askToStop: () => told.push(name),
    });
  const pass = async (durationMs: number) => {
    for (let passedMs = 0; passedMs < durationMs; passedMs += 50) {
      clock.advance(50);
      await settle();
    }
  };
  const shutDown = () => void lifecycle.shutDown(clock, GRACE_MS);
  return { lifecycle, told, hold, pass, shutDown };
}

test("the shutdown ends with the last hold, or immediately if there is none", async () => {
  await new Lifecycle().shutDown(new VirtualClock(), GRACE_MS);
  const { lifecycle, told, hold, shutDown } = rig();
  const sections = ["a", "b"].map((name) => hold(name));
  shutDown();
  expect(told).toEqual(["a", "b"]);
  sections[0]!.end();
  await settle();
  expect(lifecycle.finished.aborted).toBe(false);
  sections[1]!.end();
  await settle();
  expect(lifecycle.finished.reason).toMatchObject({ code: "CLOSED" });
});

test("a hold that has ended is not asked to stop, and a late one is asked immediately", () => {
  const { told, hold, shutDown } = rig();
  hold("over").end();
  shutDown();
  hold("late");
  expect(told).toEqual(["late"]);
});

test("the holders that have not finished are described in the order of their start", () => {
  const { lifecycle, hold } = rig();
  ["a", "b", "c"].map((name) => hold(name))[1]!.end();
  expect(lifecycle.holders).toEqual(["a", "c"]);
});

test("a close without a grace period refuses every wait, and is over if no callback runs", () => {
  const { lifecycle, told, hold } = rig();
  const section = hold("a");
  const { stages, endsAt } = lifecycle.startWait([section], undefined);
  expect(lifecycle.stopAtOnce(new VirtualClock())).toBeNull();
  expect(stages.signalOf(endsAt).aborted).toBe(true);
  expect([told, section.isRefused, lifecycle.finished.aborted]).toEqual([[], true, false]);
});

test("a holder with an end is asked after the first period, and has the second", async () => {
  const { lifecycle, told, hold, pass, shutDown } = rig();
  lifecycle.openCallback(null, hold("job", false));
  shutDown();
  await pass(GRACE_MS - 50);
  expect(told).toEqual([]);
  await pass(GRACE_MS);
  expect([told, lifecycle.finished.aborted]).toEqual([["job"], false]);
  await pass(150);
  expect(lifecycle.finished.aborted).toBe(true);
});

test("a wait for work that fails leaves no timer, which would keep the process alive", async () => {
  const cancel = vi.fn();
  const clock = { nowMs: () => 0, setTimer: () => ({ cancel }) };
  await expect(waitAtMost(clock, 5_000, Promise.reject(new Error("denied")))).rejects.toThrow();
  expect(cancel).toHaveBeenCalledOnce();
});
