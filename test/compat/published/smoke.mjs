/**
 * The smoke test of the installed package, for every platform. Copy it into a project that has
 * installed `conclave`, and run `node smoke.mjs` there. It needs only Node.
 */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { createClient, LockLostError } from "conclave/client";
import { startServer } from "conclave/server";
import { mutualExclusion, simulate, startTestServer } from "conclave/testing";

/** @typedef {import("conclave/client").Client} Client */

const isWindows = process.platform === "win32";
const ANY_PORT = "http://127.0.0.1:0";
/** Only detects a hang: an emulator is many times slower than a real machine. */
const WAIT_MS = 180_000;
const CLIENT_OPTIONS = { timeout: WAIT_MS, session: { ttl: "60s" } };

const { bin } = JSON.parse(readFileSync("node_modules/conclave/package.json", "utf8"));
/** On Windows, npm's batch file would stand between this process and the one that it kills. */
const [EXECUTABLE, ...EXECUTABLE_ARGS] = isWindows
  ? [process.execPath, resolve("node_modules/conclave", bin["conclave-node"])]
  : [resolve("node_modules/.bin/conclave")];

const directory = mkdtempSync(resolve("smoke test "));
/** @type {Set<Command>} */
const running = new Set();

/** A `conclave` process. */
class Command {
  output = "";

  /** @param {...string} args */
  constructor(...args) {
    this.child = spawn(EXECUTABLE, [...EXECUTABLE_ARGS, ...args], { cwd: directory });
    for (const stream of [this.child.stdout, this.child.stderr]) {
      stream.on("data", (chunk) => {
        this.output += chunk;
      });
    }
    running.add(this);
    this.exitCode = once(this.child, "close").then(([code]) => {
      running.delete(this);
      return code;
    });
  }

  /** @param {number} [expected] @returns {Promise<string>} the output */
  async exits(expected = 0) {
    assert.equal(await this.exitCode, expected, this.output);
    return this.output;
  }

  async kill() {
    this.child.kill("SIGKILL");
    await this.exitCode;
  }
}

/** @param {string} what @param {() => unknown} isTrue */
async function until(what, isTrue) {
  const deadline = performance.now() + WAIT_MS;
  while (!(await isTrue())) {
    assert.ok(performance.now() < deadline, `timed out waiting for ${what}`);
    await sleep(50);
  }
}

/**
 * Starts a member on disk, runs `body`, and kills the member.
 * @param {string} dataDirectory
 * @param {(client: Client, endpoint: string) => Promise<void>} body
 */
async function withMember(dataDirectory, body) {
  const ports = ["--listen-client-urls", ANY_PORT, "--listen-peer-urls", ANY_PORT];
  const member = new Command("serve", "--data-dir", dataDirectory, "--log-format=json", ...ports);
  const readyLine = () => /^.*"ready to serve clients".*\n/m.exec(member.output)?.[0];
  await until("the member", () => readyLine() ?? assert.ok(running.has(member), member.output));
  const [endpoint] = JSON.parse(readyLine()).clientUrls;
  const client = createClient(endpoint, CLIENT_OPTIONS);
  try {
    await body(client, endpoint);
  } finally {
    await client.close();
    await member.kill();
  }
  const warnings = member.output.match(/a power failure may/g) ?? [];
  assert.equal(warnings.length, isWindows ? 1 : 0, member.output);
}

/** @param {string} title @param {() => Promise<unknown>} body */
async function step(title, body) {
  await body();
  console.log(`passed: ${title}`);
}

/** @param {Client} client */
async function checkLock(client) {
  const events = [];
  const fences = [];
  const takeTurn = () =>
    client.locks.request("order/42", async (lock) => {
      events.push("enter");
      fences.push(lock.fence.revision);
      await lock.kv.put("shipped/42", "yes");
      events.push("leave");
    });
  await Promise.all([takeTurn(), takeTurn()]);
  assert.deepEqual(events, ["enter", "leave", "enter", "leave"]);
  assert.ok(fences[0] < fences[1]);
}

/** @param {Client} client */
async function checkElectionAndShards(client) {
  const stopping = new AbortController();
  const { signal } = stopping;
  const owned = new Set();
  const leading = client.election("billing").lead(
    async (term) => {
      owned.add("leadership");
      await term.until();
    },
    { signal },
  );
  const working = client.shards("feeds", { count: 4 }).run(
    async (shard) => {
      owned.add(shard.id);
      await once(shard.signal, "abort");
    },
    { signal },
  );
  await until("the leadership and four shards", () => owned.size === 5);
  stopping.abort();
  await Promise.all([leading, working]);
}

/** @param {Client} client */
async function checkDiscovery(client) {
  await client.services.register("catalog", { addr: "10.0.0.5:8080", zone: "a" });
  const catalog = await client.services.use("catalog");
  assert.equal(catalog.pick().addr, "10.0.0.5:8080");
  await catalog.close();
}

/** @param {Client} client @param {string} endpoint */
async function checkCommandUnderLock(client, endpoint) {
  const lock = await client.locks.acquire("job");
  const program = "console.log(process.env.ETCD_LOCK_KEY); process.exitCode = 7";
  const command = new Command("lock", "--endpoints", endpoint, "job", "--", "node", "-e", program);
  await until("the command to wait", async () => {
    assert.ok(running.has(command), command.output);
    return (await client.locks.query("job")).pending.length === 1;
  });
  assert.doesNotMatch(command.output, /^job\//m);
  await lock.release();
  assert.match(await command.exits(7), /^job\/[0-9a-f]+/m);

  // The README's example. On Windows, `echo` is part of the shell.
  const echo = new Command("lock", "--endpoints", endpoint, "job", "echo", "one process at a time");
  assert.match(await echo.exits(), /one process at a time/);
}

async function checkEmbeddedMember() {
  const server = await startServer({
    dataDirectory: join(directory, "first"),
    listenClientUrls: [ANY_PORT],
    listenPeerUrls: [ANY_PORT],
  });
  const client = createClient(server.clientUrls, CLIENT_OPTIONS);
  assert.equal((await client.kv.get("greeting"))?.text, "after the backup");
  await client.close();
  await server.close();
}

async function checkTestingKit() {
  await simulate({ members: 3, seed: 7 }, async (sim) => {
    const [paused, next] = [sim.client(), sim.client()];
    const lock = await paused.locks.acquire("report");
    await sim.pause(paused, "30s");
    await next.locks.acquire("report");
    assert.ok(lock.signal.reason instanceof LockLostError);
    sim.history.check(mutualExclusion("report"));
  });
  const server = await startTestServer();
  const client = createClient(server.endpoint, CLIENT_OPTIONS);
  await checkLock(client);
  await client.close();
  await server.close();
}

try {
  console.log(`Node ${process.version} on ${process.platform}/${process.arch}`);
  let lastRevision = Number.NaN;
  await withMember("first", async (client, endpoint) => {
    await step("a lock", () => checkLock(client));
    await step("an election and shards", () => checkElectionAndShards(client));
    await step("service discovery", () => checkDiscovery(client));
    await step("a command under a lock", () => checkCommandUnderLock(client, endpoint));
    await step("a directory in use is refused", async () => {
      assert.match(await new Command("inspect", "--data-dir", "first").exits(2), /is in use/);
    });
    await client.kv.put("greeting", "before the backup");
    await new Command("snapshot", "save", "backup.db", "--endpoints", endpoint).exits();
    lastRevision = (await client.kv.put("greeting", "after the backup")).revision;
  });
  await step("a killed member restarts with its data", () =>
    withMember("first", async (client) => {
      assert.equal((await client.kv.get("greeting"))?.text, "after the backup");
    }),
  );
  await step("a stopped member can be inspected", async () => {
    const report = await new Command("inspect", "--data-dir", "first", "-w", "json").exits();
    assert.ok(JSON.parse(report).revision >= lastRevision, report);
  });
  await step("an embedded member opens the same data", checkEmbeddedMember);
  await step("a restore", async () => {
    await new Command("snapshot", "restore", "backup.db", "--data-dir", "restored").exits();
    await withMember("restored", async (client) => {
      assert.equal((await client.kv.get("greeting"))?.text, "before the backup");
    });
  });
  await step("the testing kit", checkTestingKit);
} finally {
  await Promise.all([...running].map((command) => command.kill()));
}
// After a failure the files stay, for diagnosis.
rmSync(directory, { recursive: true, maxRetries: 5 });
console.log("all steps passed");
