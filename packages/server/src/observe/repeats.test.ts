// @module-tag monitoring
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { expect, test } from "vitest";
import { createLogger } from "./logger.ts";
import { limitingRepeats } from "./repeats.ts";

test("a message is logged five times per second and then counted, across fields and child loggers", () => {
  const clock = new VirtualClock();
  const lines: string[] = [];
  const write = (line: string): number => lines.push(line.slice(13).trim());
  const plain = createLogger({ level: "info", format: "console", write, now: () => new Date(0) });
  const logger = limitingRepeats(plain, clock);
  const part = logger.with({ part: 1 });
  for (let nth = 0; nth < 100; nth += 1) (nth % 2 ? logger : part).warn("refused", { nth });
  logger.info("refused");
  logger.fatal("refused");
  expect(lines).toHaveLength(7);
  clock.advance(1_000);
  expect(lines.slice(7)).toEqual(["warn  refused: similar messages suppressed  count=95"]);
  logger.warn("refused");
  clock.advance(5_000);
  expect(lines.slice(8)).toEqual(["warn  refused"]);
});
