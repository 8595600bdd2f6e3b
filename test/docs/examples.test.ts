// @module-tag docs
// @module-tag needs/processes
// @module-tag ci

import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { testSeed } from "@conclave/base/testing";
import { connect } from "@conclave/client";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { describeEachServer } from "../support/each-server.ts";
import { allExamples, type Example, javaScriptOf } from "./examples.ts";

const examples = allExamples();
/** The first example that starts a server compiles all of its sources, which is slow on a busy machine. */
const TIMEOUT_MS = 120_000;
/** Examples listen for these for the life of the process. */
const SIGNALS = ["SIGTERM", "SIGINT", "SIGHUP"] as const;

describeEachServer(
  "the examples of guides and docstrings",
  (server) => {
    let directory = "";
    beforeAll(async () => {
      // Inside this directory, so that the examples resolve the same packages as this file.
      directory = await mkdtemp(join(import.meta.dirname, "run-"));
    });
    afterAll(() => rm(directory, { recursive: true, force: true }));

    const run = async (example: Example, index: number) => {
      const [endpoint = ""] = server.deployment.endpoints;
      const file = join(directory, `example-${index}.mjs`);
      await writeFile(file, javaScriptOf(example, endpoint));
      const client = await connect(endpoint, { namespace: server.prefix("example") });
      vi.stubGlobal("client", client);
      const mismatches: string[] = [];
      vi.stubGlobal("printed", (claim: string, ...values: readonly unknown[]) => {
        const text = values.map(String).join(" ");
        if (text !== claim && !text.startsWith(`${claim} `)) mismatches.push(`${text} // ${claim}`);
      });
      const log = vi.spyOn(console, "log").mockReturnValue();
      vi.stubEnv("CONCLAVE_SEED", String(testSeed(1))); // for examples that simulate without a seed
      const listeners = new Set(SIGNALS.flatMap((name) => process.listeners(name)));
      try {
        await import(file);
      } finally {
        for (const name of SIGNALS) {
          for (const added of process.listeners(name))
            if (!listeners.has(added)) process.off(name, added);
        }
        // Close first, because callbacks that an example left running may still use the stubs.
        await client.close();
        log.mockRestore();
        vi.unstubAllGlobals();
        vi.unstubAllEnvs();
      }
      expect(mismatches).toEqual([]);
    };
    for (const [index, example] of examples.entries()) {
      if (server.kind === "etcd" && example.source.includes("// Requires a Conclave server."))
        continue;
      test(`${example.title} runs unchanged`, () => run(example, index), TIMEOUT_MS);
    }
  },
  { sizes: [1] },
);
