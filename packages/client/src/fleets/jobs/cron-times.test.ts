// @module-tag jobs
// @module-tag needs/node

import { expect, test } from "vitest";
import { CronTimes } from "./cron-times.ts";

const STEP_MS = 20 * 60_000;

test.each(["30 2 * * *", "*/40 * * * *", "0 1-3 * * *", "0 0 2 31 10 * 2027"])(
  "the moments of %s do not depend on earlier calls, when the clocks change",
  (pattern) => {
    const create = () => new CronTimes(pattern, "Europe/Berlin");
    const reused = create();
    const times = ["2027-03-27T23:00Z", "2027-10-30T23:00Z"].flatMap((start) =>
      Array.from({ length: 12 }, (_, at) => Date.parse(start) + at * STEP_MS).flatMap((ms) => [
        ms - 1,
        ms,
      ]),
    );
    for (const time of [...times, ...times.toReversed()].map((ms) => new Date(ms))) {
      const fresh = create();
      expect([reused.latest(time), reused.after(time)]).toEqual([
        fresh.latest(time),
        fresh.after(time),
      ]);
    }
  },
);
