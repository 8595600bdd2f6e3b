// @module-tag locks
// @module-tag adapters
// @module-tag needs/processes

import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { webLocks } from "@conclave/client/web-locks";
import { simulate } from "@conclave/testing";
import { beforeAll, describe, expect, test } from "vitest";
import { WEB_LOCKS_SCENARIOS } from "./web-locks-scenarios.ts";

describe("webLocks compared with navigator.locks", () => {
  let original: Record<string, unknown>;
  beforeAll(async () => {
    const program = join(import.meta.dirname, "web-locks-program.ts");
    original = JSON.parse((await promisify(execFile)(process.execPath, [program])).stdout);
  }, 60_000);

  test.each(Object.entries(WEB_LOCKS_SCENARIOS))("behaves the same: %s", (title, scenario) =>
    simulate({ members: 1, seed: 1 }, async (sim) => {
      expect(await scenario(webLocks(sim.client()))).toEqual(original[title]);
    }),
  );
});
