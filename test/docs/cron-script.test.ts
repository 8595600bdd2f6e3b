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
    expect(stderr).not.toContain("CONCLAVE_UNSEEN_LOSS");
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

  test("that exits in a shard after a block warns too", async () => {
    await using script = start(`
      import { execSync } from "node:child_process";
      import { createClient } from "conclave/client";
      const client = createClient("${server.endpoint}", { session: { ${SESSION} } });
      await client.shards("group", { count: 1 }).run(() => {
        execSync("${WORK}", { stdio: "inherit" });
        process.exit();
      });`);
    await script.waitForOutput(/working/, PATIENCE_MS);
    const isGone = async () => (await client.shards("group").status()).workers.length === 0;
    await vi.waitUntil(isGone, { timeout: PATIENCE_MS, interval: 500 });
    script.endInput();
    const { code, stderr } = await script.result(PATIENCE_MS);
    expect([code, stderr]).toEqual([0, expect.stringMatching(/"group\/0" was lost: stalled/)]);
  });

  test.skipIf(!bun.present)("that exits with a lost lock warns on Bun too", async () => {
    const source = `
      import { createClient } from "conclave/client";
      const client = createClient("${server.endpoint}");
      await client.locks.acquire("bun", { maxHold: 10, timeout: "1m" });
      await client.sleep(100);
      process.exit();`;
    await using script = start(source, bun.path);
    const { code, stderr } = await script.result(PATIENCE_MS);
    expect([code, ...(stderr.match(/\[CONCLAVE.*/g) ?? [])]).toEqual([
      0,
      expect.stringMatching(/UNSEEN_LOSS.*lock "bun" was lost: max-hold/),
    ]);
  });

  // No timer runs between the block and the end, so the end itself has to notice the loss.
  test.for([
    ["release", "await lock.release(); await client.close()"],
    ["release-and-exit", "lock.release(); process.exit()"],
    ["close", "await client.close()"],
    ["exit", "process.exit()"],
  ])("that never checks its lock warns once, and exits with 0: %s", async ([name, end]) => {
    await using script = start(`
      import { execSync } from "node:child_process";
      import { createClient } from "conclave/client";
      const client = createClient("${server.endpoint}", { session: { ${SESSION} } });
      const lock = await client.locks.try("${name}", { timeout: "1m" });
      execSync("${WORK}", { stdio: "inherit" });
      ${end};`);
    await script.waitForOutput(/working/, PATIENCE_MS);
    await client.locks.request(name!, () => script.endInput());
    const { code, stderr } = await script.result(PATIENCE_MS);
    expect([code, ...(stderr.match(/\[CONCLAVE.*/g) ?? [])]).toEqual([
      0,
      expect.stringMatching(`UNSEEN_LOSS.*lock "${name}" was lost: stalled.*keepalive`),
    ]);
  });
});
