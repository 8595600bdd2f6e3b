// @module-tag docs
// @module-tag needs/node
// @module-tag slow
// @module-tag needs/servers

/** Programs that users of redlock, node-cron and Consul write first. None may fail silently. */
import type { Client } from "@conclave/client";
import { expect, onTestFinished, test, vi } from "vitest";
import { describeEachServer } from "../../support/each-server.ts";

function inTimezone(name: string): void {
  vi.stubEnv("TZ", name);
  onTestFinished(() => void vi.unstubAllEnvs());
}

type Program = (client: Client) => unknown;

const MISTAKES: readonly (readonly [string, Program, ...string[]])[] = [
  [
    "a time of day without a time zone",
    (client) => {
      inTimezone("Asia/Tokyo");
      client.schedule("hourly", "0 * * * *", () => {});
      client.schedule("confirmed", "0 3 * * *", () => {}, { timezone: "UTC" });
      client.schedule("nightly", "0 3 * * *", () => {});
    },
    `"nightly" is in UTC, not in this machine's time zone. Pass timezone: "Asia/Tokyo"`,
  ],
];

const CORRECT: readonly (readonly [string, Program])[] = [
  [
    "a schedule that replaces a closed one",
    (client) => {
      void client.schedule("tick", "* * * * *", () => {}).close();
      client.schedule("tick", "* * * * *", () => {});
    },
  ],
  [
    "a leader that resigns in each term",
    (client) => {
      const stop = new AbortController();
      let terms = 0;
      return client.election("billing").lead(
        async (term) => {
          if (++terms === 5) stop.abort();
          await term.resign();
        },
        { signal: stop.signal },
      );
    },
  ],
];

describeEachServer(
  "first programs",
  (server) => {
    async function warningsOf(program: Program): Promise<readonly unknown[]> {
      vi.resetModules(); // Most warnings are emitted once per process.
      const { createClient } = await import("@conclave/client");
      const namespace = server.prefix("first");
      await using client = createClient(server.deployment.endpoints, { namespace });
      const warn = vi.spyOn(process, "emitWarning").mockReturnValue();
      onTestFinished(() => warn.mockRestore());
      await program(client);
      return warn.mock.calls.map(([message]) => message);
    }

    test.for(MISTAKES)("%s causes a warning", async ([, program, ...expected]) => {
      expect(await warningsOf(program)).toEqual(
        expected.map((text) => expect.stringContaining(text)),
      );
    });

    test.each(CORRECT)("%s causes no warning", async (_, program) => {
      expect(await warningsOf(program)).toEqual([]);
    });
  },
  { kinds: ["conclave"], sizes: [1] },
);
