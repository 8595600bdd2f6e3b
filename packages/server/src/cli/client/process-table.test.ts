// @module-tag cli
// @module-tag needs/node

import { expect, test } from "vitest";
import { parsePsOutput } from "./process-table.ts";

test("the terminal or the group stands in for the session in the output of ps", () => {
  const lines = [
    "  501     1   501 Ss   ??       Mon Jan  5 10:00:00 2026     /usr/sbin/cron",
    "12345   700   690 S+   ttys001  Thu Jan 15 10:00:01 2026     node job.js KEY=a/1 HOME=/",
    "12346 12345   690 Z+   ttys001  Thu Jan 15 10:00:02 2026     <defunct>",
  ];
  const processes = parsePsOutput(lines.join("\n"));
  expect(processes).toMatchObject([
    { pid: 501, session: "501", isSessionLeader: true, startTime: Date.UTC(2026, 0, 5, 10) },
    { pid: 12345, parent: 700, group: 690, session: "ttys001", isSessionLeader: false },
    { pid: 12346, isZombie: true },
  ]);
  const present = ["KEY=a/1", "HOME=/", "KEY=a/", "EY=a/1"].filter(processes[1]!.hasVariable);
  expect(present).toEqual(["KEY=a/1", "HOME=/"]);
});
