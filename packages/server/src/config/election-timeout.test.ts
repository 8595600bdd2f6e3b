// @module-tag config
// @module-tag needs/node

import { expect, test, vi } from "vitest";
import { startServer } from "../lifecycle/server.ts";
import { silentLogger } from "../observe/logger.ts";
import { IN_MEMORY } from "../testing/running-member.ts";

test.each([
  { electionTimeoutMs: 2_500, expected: [] },
  { electionTimeoutMs: 5_000, expected: [expect.stringMatching(/5000 ms.*at least 20 s$/)] },
])(
  "an election timeout of $electionTimeoutMs ms is compared with the default TTL",
  async ({ electionTimeoutMs, expected }) => {
    const warn = vi.fn();
    const server = await startServer(
      { ...IN_MEMORY, electionTimeoutMs },
      { logger: { ...silentLogger, warn } },
    );
    await server.close();
    const warnings = warn.mock.calls.map(([message]) => String(message));
    expect(warnings.filter((message) => message.includes("TTL"))).toEqual(expected);
  },
);
