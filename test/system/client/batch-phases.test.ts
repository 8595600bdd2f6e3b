// @module-tag barriers
// @module-tag docs
// @module-tag needs/cores

import { readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { connect } from "@conclave/client";
import { startTestServer } from "@conclave/testing";
import { expect, test } from "vitest";
import { addInput, PHASES, SALES, WORKERS } from "../../../examples/batch-phases/batch.mjs";
import { RunningCommand, runCommand } from "../../support/run-command.ts";

const TIMEOUT_MS = 120_000;
const POLL = { timeout: 60_000 };
const fileOf = (name: string): string =>
  fileURLToPath(new URL(`../../../examples/batch-phases/${name}`, import.meta.url));

/** A module that kills its process at the moment when that prints the line. */
const killAt = (line: string): string =>
  `data:text/javascript,console.log = (line) => line === "${line}" && process.kill(process.pid, "SIGKILL")`;

test("the example prints the result that its README shows", { timeout: TIMEOUT_MS }, async () => {
  const env = { ...process.env, CONCLAVE_ENDPOINTS: "" };
  const options = { env, timeoutMs: TIMEOUT_MS };
  const { code, stdout, stderr } = await runCommand(
    process.execPath,
    [fileOf("main.mjs")],
    options,
  );
  expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  expect(stdout).toContain("ada was killed");
  const [, shown] = /```text\n([^`]+)```/.exec(await readFile(fileOf("README.md"), "utf8"))!;
  expect(stdout).toContain(shown);
});

/** Inside an item, and before, at and after each barrier. */
const points = [
  "works on sum",
  ...PHASES.flatMap((phase) =>
    ["has finished", "waits after", "has passed"].map((action) => `${action} ${phase}`),
  ),
];

test.each(points.flatMap((point) => ["within", "after"].map((when) => [point, when])))(
  "the result is exact if a worker is killed when it %s, and restarts %s its TTL",
  { timeout: TIMEOUT_MS },
  async (point, when) => {
    await using server = await startTestServer();
    await using client = await connect(server.endpoint, { namespace: "run/" });
    const start = (name: string, ...flags: string[]) =>
      new RunningCommand(process.execPath, [
        ...flags,
        fileOf("worker.mjs"),
        name,
        "run/",
        server.endpoint,
      ]);

    // The victim starts first, so it gets items, and its session is the only one.
    await using victim = start(WORKERS[0]!, "--import", killAt(`ada ${point}`));
    await addInput(client);
    await expect.poll(() => client.leases.list(), POLL).toHaveLength(1);
    const [leaseId] = await client.leases.list();
    await using second = start(WORKERS[1]!);
    await using third = start(WORKERS[2]!);
    expect(await victim.result(TIMEOUT_MS)).toMatchObject({ signal: "SIGKILL" });

    const lease = () => client.leases.timeToLive(leaseId!);
    if (when === "after") await expect.poll(lease, POLL).toBeNull();
    else await client.leases.keepAliveOnce(leaseId!); // Rejects if it has expired.
    await using restarted = start(WORKERS[0]!);
    for (const worker of [restarted, second, third]) {
      expect(await worker.result(TIMEOUT_MS)).toMatchObject({ code: 0, stderr: "" });
    }

    expect((await client.kv.get("total"))?.text).toBe("200");
    for (const [region, sales] of Object.entries(SALES)) {
      const once = { text: `${sales / 2}`, version: 1 };
      expect(await client.kv.get(`percent/${region}`)).toMatchObject(once);
    }
  },
);
