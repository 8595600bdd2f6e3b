// @module-tag consensus
// @module-tag needs/node

import { expect, test } from "vitest";
import { EntryTimes } from "./entry-times.ts";

/** The stage times of an entry whose request arrived at 0. */
type Times = readonly [appended: number, durable: number, committed: number, answered: number];

function slowestOf([appended, durable, committed, answered]: Times, isLeader = true) {
  const entries = new EntryTimes();
  entries.onAppended(1, 0);
  entries.onDurable(1, 0);
  entries.onCommitted(1, 0);
  entries.onAppended(2, appended);
  entries.onDurable(2, durable);
  entries.onCommitted(2, committed);
  return entries.slowestPart(2, isLeader, 0, answered);
}

test.each<{ part: string; ms: number; times: Times }>([
  { part: "queue", ms: 900, times: [900, 910, 920, 930] },
  { part: "disk", ms: 890, times: [10, 900, 920, 930] },
  { part: "majority", ms: 870, times: [10, 30, 900, 930] },
  { part: "apply", ms: 900, times: [10, 20, 30, 930] },
])(
  "the slowest part is $part for a request appended, durable, committed and answered at $times",
  ({ part, ms, times }) => {
    expect(slowestOf(times)).toEqual({ part, ms });
  },
);

test("a member that forwarded a request reports only that it waited for the leader", () => {
  expect(slowestOf([890, 895, 900, 930], false)).toEqual({ part: "leader", ms: 900 });
});

test("entries of a new leader replace uncommitted ones", () => {
  const entries = new EntryTimes();
  entries.onAppended(7, 10);
  entries.onAppended(5, 500);
  entries.onDurable(5, 510);
  entries.onCommitted(5, 520);
  expect(entries.slowestPart(5, true, 0, 530)).toEqual({ part: "queue", ms: 500 });
});
