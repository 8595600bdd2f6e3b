// @module-tag monitoring
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { expect, test } from "vitest";
import { createLogger } from "./logger.ts";
import { rateLimited } from "./rate-limited.ts";

test("a recurring line is logged immediately, then once a minute with its count", () => {
  const clock = new VirtualClock();
  const lines: string[] = [];
  const write = (line: string): number => lines.push(line.slice(13).trim());
  const plain = createLogger({ level: "info", format: "console", write, now: () => new Date(0) });
  const logger = rateLimited(plain, clock);
  for (let nth = 0; nth < 1_210; nth += 1) {
    logger.warn("refused", { peer: 1n });
    if (nth === 0) logger.warn("refused", { peer: 2n });
    clock.advance(100);
  }
  expect(lines).toEqual([
    "warn  refused  peer=1",
    "warn  refused  peer=2",
    "warn  refused  peer=1  times=600",
    "warn  refused  peer=1  times=600",
  ]);
});
