// @module-tag docs
// @module-tag locks
// @module-tag needs/processes
// @module-tag ci

/** The script of the guide to cron, and scripts that lose their lock while they block. */
import { writeFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, createClient } from "@conclave/client";
import { startTestServer, type TestServer } from "@conclave/testing";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { freePorts } from "../support/free-ports.ts";
import { RunningCommand } from "../support/run-command.ts";
import { builtClient, bun, conclaveServer, missingOf } from "../support/tools.ts";
import { blocksIn, onSources } from "./examples.ts";

/** Only detects a hang. */
const PATIENCE_MS = 60_000;
/** A command that blocks until its input ends. */
const WORK = "echo working; cat";
const SESSION = 'ttl: "5s", margin: "200ms"';

vi.setConfig({ testTimeout: 2 * PATIENCE_MS, maxConcurrency: 16 });

let directory = "";
let scriptCount = 0;

function start(source: string, runtime: string = process.execPath): RunningCommand {
  const file = join(directory, `${++scriptCount}.mjs`);
  writeFileSync(file, onSources(source));
  const env = { ...process.env, NODE_ENV: "production" };
  return new RunningCommand(runtime, [file], { env });
}

const guideScript = (endpoint: string, name: string): string =>
  blocksIn("docs/guides/run-from-cron.md", "ts")[0]!
    .replace("http://127.0.0.1:2379", endpoint)
    .replace("nightly-report", name)
    .replace("echo sending the report", WORK)
    .replace("session: {", `session: { ${SESSION},`);

const missing = missingOf([builtClient, conclaveServer]);
describe.skipIf(missing !== "").concurrent(`a script from cron${missing}`, () => {
  let server: TestServer;
  let client: Client;
  beforeAll(async () => {
    // Inside this directory, so that the scripts resolve the same packages as this file.
    directory = await mkdtemp(join(import.meta.dirname, "run-"));
    server = await startTestServer();
    client = createClient(server.endpoint, { timeout: PATIENCE_MS });
  }, PATIENCE_MS);
  afterAll(async () => {
    await client.close();
    await server.close();
    await rm(directory, { recursive: true, force: true });
  });

  test("keeps its lock while it blocks, makes another run skip, and releases it", async () => {
    await using first = start(guideScript(server.endpoint, "kept"));
    await first.waitForOutput(/working/, PATIENCE_MS);
    await sleep(6_000); // Longer than the TTL.
    await using second = start(guideScript(server.endpoint, "kept"));
    const skipped = { code: 0, stdout: expect.stringMatching(/^skipped/), stderr: "" };
    expect(await second.result(PATIENCE_MS)).toMatchObject(skipped);
    first.endInput();
    expect(await first.result(PATIENCE_MS)).toMatchObject({ code: 0, stderr: "" });
    expect(await client.kv.count("kept/")).toBe(0);
  });

  test("exits with an error after a loss", async () => {
    await using script = start(guideScript(server.endpoint, "taken"));
    await script.waitForOutput(/working/, PATIENCE_MS);
    await client.kv.deleteAll("taken/");
    script.endInput();
    const { code, stderr } = await script.result(PATIENCE_MS);
    expect([code, stderr]).toEqual([1, expect.stringContaining('lock "taken" was lost')]);
  });

  test("gives up if the cluster is down", async () => {
    const [port] = await freePorts(1);
    const source = guideScript(`http://127.0.0.1:${port}`, "down").replace('"10s"', '"1s"');
    await using script = start(source);
    expect(await script.result(PATIENCE_MS)).toMatchObject({
      code: 1,
      stdout: "",
      stderr: expect.stringContaining("ECONNREFUSED"),
    });
  });

  test.skipIf(!bun.present)("keeps its lock while it blocks on Bun too", async () => {
    await using script = start(guideScript(server.endpoint, "bun"), bun.path);
    await script.waitForOutput(/working/, PATIENCE_MS);
    await sleep(6_000); // Longer than the TTL.
    script.endInput();
    expect(await script.result(PATIENCE_MS)).toMatchObject({ code: 0, stderr: "" });
  });

  // No timer runs between the block and the end, so the end itself has to notice the loss.
  test.for([
    ["release", "await lock.release(); await client.close()"],
    ["close", "await client.close()"],
  ])("that never checks its lock exits with an error: %s", async ([name, end]) => {
    await using script = start(`
      import { execSync } from "node:child_process";
      import { createClient } from "conclave/client";
      const client = createClient("${server.endpoint}", { session: { ${SESSION}, stallLimit: "1s" } });
      const lock = await client.locks.try("${name}", { timeout: "1m" });
      execSync("${WORK}", { stdio: "inherit" });
      ${end};`);
    await script.waitForOutput(/working/, PATIENCE_MS);
    await client.locks.request(name!, () => script.endInput());
    const { code, stderr } = await script.result(PATIENCE_MS);
    expect([code, stderr]).toEqual([1, expect.stringContaining(`"${name}" was lost: stalled`)]);
  });
});
