// @module-tag shutdown
// @module-tag needs/node

import { getEventListeners } from "node:events";
import { expect, test } from "vitest";
import { Stages } from "./stages.ts";

test("stages start in order, each before its signal aborts, and never go back", () => {
  const stages = new Stages();
  const events: string[] = [];
  stages.signalOf("grace").addEventListener("abort", () => events.push("aborted"));
  stages.advance("refusing", (stage) => events.push(stage));
  stages.advance("grace", (stage) => events.push(stage));
  expect(events).toEqual(["draining", "grace", "aborted", "refusing"]);
  expect(stages.signalOf("stopping").aborted).toBe(false);
  expect(stages.signalOf("refusing").reason).toBe(stages.signalOf("grace").reason);
  expect(stages.reason).toMatchObject({ code: "CLOSED", outcome: "not-applied" });
});

test("a session's combined signal aborts with the session or the stage, whichever is first", () => {
  const stages = new Stages();
  const [lost, other] = [new AbortController(), new AbortController()];
  const session = { internalSignal: lost.signal };
  const onLost = stages.signalFor(session, "grace");
  const onOther = stages.signalFor({ internalSignal: other.signal }, "grace");
  expect(stages.signalFor(session, "grace")).toBe(onLost);
  lost.abort("lost");
  expect(onLost.reason).toBe("lost");
  expect(onOther.aborted).toBe(false);
  stages.advance("grace", () => {});
  expect(onOther.reason).toMatchObject({ code: "CLOSED" });
  expect(onLost.reason).toBe("lost");
  expect(getEventListeners(other.signal, "abort")).toHaveLength(0);
});
