// @module-tag storage
// @module-tag needs/node

import { AlarmAction, AlarmRequest } from "@conclave/wire";
import { expect, test } from "vitest";
import { CommandKind } from "./command.ts";
import { Member } from "./testing/member.ts";

test.each([1, 2, 3, 255, 256, 257, 513, 2 ** 31 - 1, -1, -255])(
  "alarm %i keeps its number after a restart, and can be deactivated",
  (alarm) => {
    const member = new Member();
    const ask = (action: AlarmAction, memberID: bigint) =>
      member.execute(CommandKind.ALARM, AlarmRequest.encode({ action, alarm, memberID }));
    ask(AlarmAction.ACTIVATE, 7n);
    ask(AlarmAction.ACTIVATE, 2n ** 64n - 1n);
    // The store keeps each character of a key as one byte.
    const keys = [...member.store.entries()].map(([key]) => key);
    expect(keys.map((key) => Buffer.from(key, "latin1").toString("latin1"))).toEqual(keys);
    member.restart();
    const raised = [7n, 2n ** 64n - 1n].map((memberID) => ({ alarm, memberID }));
    expect(member.machine.alarms()).toEqual(raised);
    ask(AlarmAction.DEACTIVATE, 7n);
    member.restart();
    expect(member.machine.alarms()).toEqual(raised.slice(1));
  },
);
