// @module-tag shutdown
// @module-tag cli
// @module-tag deploy
// @module-tag needs/processes

import { cpSync, existsSync, realpathSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect } from "@conclave/client";
import { type RunningServer, startServer } from "@conclave/server";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Platform } from "../../support/platforms/platform.ts";
import { windows } from "../../support/platforms/windows.ts";
import { TEST_MS, until } from "../../support/started-process.ts";
import { conclaveServer, missingOf } from "../../support/tools.ts";

const missing = missingOf([conclaveServer, ...windows.tools]);
const WARNING = /^conclave: warning: on Windows, .* may keep running.*\n/;
const STEP_MS = 50;

const FILES = {
  "package.json": '{"type":"module"}',
  "work.cjs": `setInterval(() => require("fs").appendFileSync(process.argv[2], "x"), ${STEP_MS});`,
  "work.cmd": "@node work.cjs %*\r\n",
  "nested.cmd": "@cmd /c work.cmd %*\r\n",
  "print.cjs": "console.log(JSON.stringify(process.argv.slice(2))); process.exitCode = 7;",
  "no-temp.cjs": 'process.env.TEMP = "C:/missing";',
  "args.cmd": "@node print.cjs %*\r\n",
};

let platform: Platform;
let server: RunningServer;
let client: Client;
let count = 0;

const conclave = (...args: readonly string[]) =>
  platform.startNode(["server/cli.js", ...args], {
    env: { ...process.env, ETCDCTL_ENDPOINTS: server.clientUrls.join() },
  });

async function underLock(...command: readonly string[]) {
  const holder = conclave("lock", "--ttl", "10m", `job${++count}`, "--", ...command);
  const code = await holder.exitCode;
  expect(holder.output).toMatch(WARNING);
  return { code, output: holder.output.replace(WARNING, "").trim() };
}

const isWorking = (name: string) => expect(existsSync(join(platform.home, name))).toBe(true);

async function hasStopped(name: string): Promise<void> {
  const steps = () => statSync(join(platform.home, name)).size;
  const before = steps();
  await sleep(40 * STEP_MS);
  expect(steps()).toBe(before);
}

describe.skipIf(missing !== "")(`a command under Wine${missing}`, { timeout: TEST_MS }, () => {
  beforeAll(async () => {
    platform = await Platform.open(windows);
    const dist = dirname(conclaveServer.path);
    const copy = (from: string, to: string) =>
      cpSync(resolve(dist, from), join(platform.home, to), { recursive: true, dereference: true });
    copy(".", "server");
    copy("../../client/dist", "client");
    for (const name of ["bcryptjs", "croner", "p-retry", "ws", "yaml"]) {
      // pnpm keeps the dependencies of a package beside it.
      const folder = dirname(realpathSync(join(dist, "../../../node_modules", name)));
      copy(folder, "node_modules");
    }
    for (const [name, text] of Object.entries(FILES))
      writeFileSync(join(platform.home, name), text);
    server = await startServer({
      dataDirectory: { inMemory: true },
      listenClientUrls: ["http://127.0.0.1:0"],
      listenPeerUrls: ["http://127.0.0.1:0"],
      logLevel: "error",
    });
    client = await connect(server.clientUrls, { timeout: "1m" });
  }, TEST_MS);

  afterAll(async () => {
    await platform[Symbol.asyncDispose]();
    await client.close();
    await server.close();
  }, TEST_MS);

  const TEXTS = ["two words", "a&echo b", "a|b>c", "(x)^", 'say "hi"', "dir\\", "", "-e"];

  test("echo prints its arguments", async () => {
    const texts = [...TEXTS, "%PATH%"];
    expect(await underLock("echo", ...texts)).toEqual({ code: 0, output: texts.join(" ") });
  });

  test("a program receives its arguments unchanged", async () => {
    const texts = [...TEXTS, "%PATH%", "two\nlines"];
    const output = JSON.stringify(texts);
    expect(await underLock("node", "print.cjs", ...texts)).toEqual({ code: 7, output });
  });

  // Percent signs are not tested: the cmd.exe of Wine 8 expands them despite cross-spawn's escaping.
  test("a batch file receives its arguments unchanged", async () => {
    expect(await underLock("args", ...TEXTS)).toEqual({ code: 7, output: JSON.stringify(TEXTS) });
  });

  test("npm runs", async () => {
    const output = expect.stringMatching(/^\d+\.\d+\.\d+$/m);
    expect(await underLock("npm", "--version")).toEqual({ code: 0, output });
  });

  test("a missing program, and a line break for a batch file, are refused", async () => {
    expect(await underLock("ver")).toEqual({
      code: 127,
      output: expect.stringContaining("use cmd /c ver"),
    });
    expect(await underLock("args", "a\necho b")).toEqual({
      code: 126,
      output: expect.stringContaining("line breaks"),
    });
  });

  test.each(["lock", "elect", "run-once"])(
    "%s ends the descendants when the lock is lost, and does not claim to have found all",
    async (runner) => {
      const name = `job${++count}`;
      const holder = conclave(runner, "--ttl", "1m", name, "--", "nested", name);
      await until(() => isWorking(name));
      const { items } = await client.kv.getAll({ prefix: "" });
      const held = items.find(({ keyText, leaseId }) => leaseId !== 0n && keyText.includes(name));
      await client.leases.revoke(held!.leaseId);
      expect(await holder.exitCode).toBe(76);
      await hasStopped(name);
      expect(holder.output).toContain("was killed, but processes that it started may remain");
    },
  );

  test.each([[["lock"]], [["register", "web"]]])(
    "the descendants are killed after conclave %j",
    async (words) => {
      const name = `host${++count}`;
      const holder = conclave(...words, `${name}:80`, "--", "nested", name);
      await until(() => isWorking(name));
      holder.child.kill("SIGKILL");
      await until(() => hasStopped(name));
    },
  );

  test("the command itself is killed if the processes cannot be listed", async () => {
    const name = `job${++count}`;
    const words = ["lock", "--endpoints", server.clientUrls.join(), name, "node", "work.cjs", name];
    const holder = platform.startNode(["--require", "./no-temp.cjs", "server/cli.js", ...words]);
    await until(() => isWorking(name));
    await client.kv.deleteAll({ prefix: `${name}/` });
    expect(await holder.exitCode).toBe(76);
    await hasStopped(name);
  });

  test("Ctrl-C releases the lock after the command has ended", async () => {
    const name = `job${++count}`;
    const holder = conclave("lock", "--ttl", "10m", name, "--", "node", "work.cjs", name);
    await until(() => isWorking(name));
    process.kill(-holder.child.pid!, "SIGINT"); // Wine turns it into the console's event.
    await until(() => expect(holder.isRunning).toBe(false));
    await hasStopped(name);
    expect(await client.kv.count(`${name}/`)).toBe(0);
  });

  test("a health check that times out is killed with its descendants", async () => {
    const name = `check${++count}`;
    const limits = ["--check-timeout", "10", "--check-interval", "10m"];
    await using _ = conclave(
      "register",
      name,
      "a:80",
      "--check-command",
      `work ${name}`,
      ...limits,
    );
    await until(() => isWorking(name));
    await until(() => hasStopped(name));
  });

  test.each([
    ["SIGINT", 130],
    ["SIGHUP", 129],
  ])("the SDK's shutdown after %s exits with %i", async (signal, code) => {
    const program = `
      import { closeOnSignals } from "./client/shutdown.js";
      closeOnSignals([], { signals: ["${signal}"], onClosed: () => console.log("closed") });
      setInterval(() => {}, 1000);
      process.emit("${signal}", "${signal}");`;
    const app = platform.startNode(["--input-type=module", "-e", program]);
    expect([await app.exitCode, app.output]).toEqual([code, "closed\n"]);
  });
});
