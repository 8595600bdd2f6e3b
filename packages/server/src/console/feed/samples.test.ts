// @module-tag console
// @module-tag needs/node

import { expect, test } from "vitest";
import { Member } from "../../../../state-machine/src/testing/member.ts";
import { viewedMachine } from "../../testing/viewed-machine.ts";
import { Samples } from "./samples.ts";

const FROM_CLOCK = 22_000_000_000_000;

test("the revisions that a restore or a start from the clock skips are not writes", () => {
  const member = new Member();
  const { view, tickAfter } = viewedMachine(member.machine);
  const samples = new Samples(view, view.beginReport("history"), () => 0);
  member.put("before");
  member.machine.skipRevisions(FROM_CLOCK);
  member.put("after");
  tickAfter(10_000);
  expect(samples.newest?.writes).toBe(0.2);
});

test.each([true, false])(
  "the revisions of a snapshot from the leader are not writes (loaded between two ticks: %s)",
  (isQuick) => {
    const machine = { isLoaded: true, revision: 1, skippedRevisions: 0 };
    const { view, state, tickAfter } = viewedMachine(machine);
    const samples = new Samples(view, view.beginReport("history"), () => 0);
    state.loadCount += 1;
    Object.assign(machine, { isLoaded: isQuick, revision: isQuick ? FROM_CLOCK : 0 });
    tickAfter(100);
    Object.assign(machine, { isLoaded: true, revision: FROM_CLOCK });
    tickAfter(100);
    machine.revision += 30;
    tickAfter(9_800);
    expect(samples.newest?.writes).toBe(3);
  },
);
