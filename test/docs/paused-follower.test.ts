// @module-tag docs
// @module-tag needs/processes
// @module-tag ci

import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { connect } from "@conclave/client";
import { expect, test, vi } from "vitest";
import { ProcessCluster } from "../support/process-cluster.ts";
import { conclaveServer, missingOf } from "../support/tools.ts";
import { EXAMPLE_ADDRESS, guideExamples, javaScriptOf } from "./examples.ts";

const missing = missingOf([conclaveServer]);

test.skipIf(missing !== "")(
  `the README's examples run on three members while a follower is paused${missing}`,
  async ({ onTestFinished }) => {
    await using cluster = await ProcessCluster.start({ members: 3 });
    const [follower] = cluster.othersThan(await cluster.leader());
    // Inside this directory, so that the examples resolve the same packages as this file.
    const directory = await mkdtemp(join(import.meta.dirname, "run-"));
    // Replaces the timer that ends the first example: it ends when it leads and owns all shards.
    const shutdown = new AbortController();
    vi.stubGlobal("shutdown", shutdown.signal);
    let started = 0;
    const log = vi.spyOn(console, "log").mockImplementation((line) => {
      if (/^(leading|owning)/.test(String(line)) && ++started === 5)
        setImmediate(() => shutdown.abort());
    });
    onTestFinished(() => {
      log.mockRestore();
      vi.unstubAllGlobals();
      return rm(directory, { recursive: true, force: true });
    });
    const examples = guideExamples().filter(
      ({ subject, source }) =>
        subject === "README.md" && !/startServer|closeOnSignals/.test(source),
    );
    for (const [index, example] of examples.entries()) {
      const source = example.source
        .replace(`"http://${EXAMPLE_ADDRESS}"`, JSON.stringify(cluster.urls))
        .replace(/AbortSignal\.timeout\(\w+\)/, "shutdown");
      const file = join(directory, `example-${index}.mjs`);
      await writeFile(file, javaScriptOf({ ...example, source }, ""));
      // Connected before the pause, so that its calls reach the follower.
      await follower!.signal("SIGCONT");
      await using client = await connect(cluster.urls, { timeout: "30s" });
      for (const _ of cluster.urls) await client.kv.get("any");
      vi.stubGlobal("client", client);
      await follower!.signal("SIGSTOP");
      await import(file);
    }
    const printed = log.mock.calls.map(([line]) => String(line).replace(/ with fence \d+$/, ""));
    expect(printed.sort()).toEqual([
      "10.0.0.5:8080",
      "leading",
      ...[0, 1, 2, 3].map((id) => `owning shard ${id}`),
      "shipping order 42",
    ]);
  },
  120_000,
);
