// @module-tag shutdown
// @module-tag adapters
// @module-tag needs/cores

import { spawnSync } from "node:child_process";
import { appendFileSync, readdirSync, readFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { Agent, request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "@conclave/client";
import { describe, expect, test } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { freePorts } from "../../support/free-ports.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { missingOf, type Tool } from "../../support/tools.ts";
import { Application, installed, isListening, PATIENCE_MS, PATIENTLY } from "./application.ts";

const pm2 = await installed("pm2");
const tsx = await installed("tsx");
const UNSHARE = ["unshare", "--pid", "--fork", "--kill-child"];
const namespaces: Tool = {
  name: "PID namespaces",
  path: "unshare",
  present: spawnSync("unshare", [...UNSHARE.slice(1), "true"]).status === 0,
};

/** How each framework serves `page`, and how the guide starts it. */
const FRAMEWORKS = {
  Express: {
    recipe: "server.mjs",
    server: "server",
    app: `import express from "express";
      export const app = express().post("/:page", async (request, response) => response.end(await page(request.url)));`,
  },
  Fastify: {
    recipe: "fastify.mjs",
    server: "app.server",
    app: `import fastify from "fastify";
      export const app = fastify().post("/:page", (request) => page(request.url));`,
  },
} as const;

function serverApplication(
  endpoint: string,
  port: number,
  { recipe, server, app: source }: (typeof FRAMEWORKS)[keyof typeof FRAMEWORKS],
  keepAliveMs = 5_000,
): Application {
  const app = new Application(endpoint);
  const onLoopback = (text: string) =>
    text
      .replace("listen(3000", 'listen(3000, "127.0.0.1"')
      .replace("0.0.0.0", "127.0.0.1")
      .replace("3000", `${port}`);
  const edit = (text: string) => `${onLoopback(text)}${server}.keepAliveTimeout = ${keepAliveMs};`;
  app.writeRecipe(recipe, edit, "server.mjs");
  app.write(
    "app.mjs",
    `import { createClient } from "conclave/client";
    export const client = createClient("http://127.0.0.1:2379");
    const page = (url) => client.locks.request("page" + url, () => String(process.pid));
    ${source}
    setInterval(() => {}, 1_000); // keeps the process running, as a database pool does`,
  );
  return app;
}

/** Each run lasts until the next is due, so that one is in progress at almost any time. */
const SCHEDULE = `
  client.schedule("report", "* * * * * *", async (run) => {
    const key = "runs/" + run.moment.toISOString() + "/" + run.attempt;
    await run.kv.put(key, "started");
    await new Promise((resolve) => setTimeout(resolve, 1_000));
    await run.kv.put(key, "finished");
  });`;

/** A POST over a kept connection, which is never repeated. @returns the process that served it */
function post(port: number, path: string, agent: Agent | false = false): Promise<string> {
  return new Promise((resolve, reject) => {
    const sent = request({ host: "127.0.0.1", port, path, agent, method: "POST" }, (response) => {
      const settle = response.statusCode === 200 ? resolve : reject;
      text(response).then(settle, reject);
    });
    sent.on("error", reject).end();
  });
}

describe.skipIf(!pm2.present)(`PM2 in cluster mode${missingOf([pm2])}`, () => {
  test.each([
    { name: "Express", keepAliveMs: 5_000 },
    { name: "Express", keepAliveMs: 72_000 },
    { name: "Fastify", keepAliveMs: 5_000 },
    { name: "Fastify", keepAliveMs: 72_000 },
  ] as const)(
    "pm2 reload of $name with a keep-alive timeout of $keepAliveMs ms fails no request and interrupts no run",
    {
      timeout: PATIENCE_MS,
    },
    async ({ name, keepAliveMs }) => {
      await using cluster = await ProcessCluster.start();
      const [port = 0] = await freePorts(1);
      await using observer = await connect(cluster.endpoints);
      using app = serverApplication(cluster.endpoints[0]!, port, FRAMEWORKS[name], keepAliveMs);
      appendFileSync(app.path("app.mjs"), SCHEDULE);
      app.writeRecipe("ecosystem.config.cjs");
      const home = await mkdtemp(join(tmpdir(), "pm2-")); // The path of a socket must be short.
      const run = (...args: string[]) =>
        app.run([process.execPath, join(pm2.path, "bin/pm2"), ...args], { PM2_HOME: home });

      const agent = new Agent({ keepAlive: true });
      const servedBy = new Set<string>();
      const failures: unknown[] = [];
      let isOver = false;
      const load = async (path: string, via: Agent | false) => {
        while (!isOver) {
          await post(port, path, via).then(
            (pid) => servedBy.add(pid),
            (error: unknown) => failures.push(error),
          );
          await sleep(5);
        }
      };
      try {
        await run("start", "ecosystem.config.cjs");
        const kept = ["/a", "/b", "/c", "/d"].map((path) => load(path, agent));
        const loads = [...kept, load("/e", false)];
        await expect.poll(() => servedBy.size, PATIENTLY).toBe(2);
        await expect.poll(() => observer.kv.count("runs/"), PATIENTLY).toBeGreaterThan(0);
        await run("reload", "ecosystem.config.cjs");
        await expect.poll(() => servedBy.size, PATIENTLY).toBe(4);
        isOver = true;
        await Promise.all(loads);
        expect(failures).toEqual([]);
        await run("stop", "ecosystem.config.cjs");
        const { items: runs } = await observer.kv.getAll("runs/");
        const cut = runs.filter(
          ({ keyText, text }) => text !== "finished" || !keyText.endsWith("/1"),
        );
        expect(cut.map(({ keyText }) => keyText)).toEqual([]);
        const logs = readdirSync(join(home, "logs")).map((file) => join(home, "logs", file));
        expect(logs.map((file) => readFileSync(file, "utf8")).join("")).toBe("");
        expect(readFileSync(join(home, "pm2.log"), "utf8")).not.toContain("SIGKILL");
      } finally {
        isOver = true;
        agent.destroy();
        await run("kill"); // the daemon of this PM2_HOME
        await rm(home, { recursive: true });
      }
    },
  );
});

describe.skipIf(!tsx.present)(
  `the tsx command${missingOf([tsx])}`,
  { timeout: PATIENCE_MS },
  () => {
    test.each([
      {
        what: "exits with 143 after onClosed",
        source: 'closeOnSignals([], { grace: "1h", onClosed: () => cleanUp(50) });',
        code: 143,
      },
      {
        what: "sets no time limit on cleanup after closed",
        source: `const { closed } = closeOnSignals([], { grace: "1s" });
        closed.then(() => cleanUp(2_000)).then(() => clearInterval(pool));`,
        code: 0,
      },
    ])("$what", async ({ source, code }) => {
      using app = new Application("127.0.0.1:2379");
      app.write(
        "cleanup.mts",
        `import { setTimeout as sleep } from "node:timers/promises";
      import { closeOnSignals } from "conclave/client/shutdown";
      const pool = setInterval(() => {}, 1_000);
      const cleanUp = (ms: number) => sleep(ms, "cleaned up").then(console.log);
      ${source}
      process.kill(process.pid, "SIGTERM");`,
      );
      const running = app.start([process.execPath, join(tsx.path, "dist/cli.mjs"), "cleanup.mts"]);
      expect(await running.result(PATIENCE_MS / 2)).toMatchObject({ code, stdout: "cleaned up\n" });
    });
  },
);

describe.skipIf(!namespaces.present)(
  `the first process of a container${missingOf([namespaces])}`,
  { timeout: PATIENCE_MS },
  () => {
    /** Starts the server, and sends SIGTERM while a request waits for a lock. */
    async function terminated(app: Application, port: number, cluster: ProcessCluster) {
      const container = app.start([...UNSHARE, process.execPath, "server.mjs"]);
      expect(await eventually(() => post(port, "/a"), PATIENCE_MS)).toBe("1");
      const observer = await connect(cluster.endpoints);
      const lock = await observer.locks.acquire("page/slow");
      const response = post(port, "/slow").catch(() => "dropped");
      await expect.poll(() => observer.kv.count("page/slow/"), PATIENTLY).toBe(2);
      const pid = Number(
        readFileSync(`/proc/${container.pid}/task/${container.pid}/children`, "utf8"),
      );
      process.kill(pid, "SIGTERM");
      await expect.poll(() => isListening(port), PATIENTLY).toBe(false);
      return { container, pid, lock, response, [Symbol.asyncDispose]: () => observer.close() };
    }

    test.each([
      { what: "after the graceful shutdown", signals: 1, answer: "1" },
      { what: "at a second SIGTERM", signals: 2, answer: "dropped" },
    ])("exits with 143 $what", async ({ signals, answer }) => {
      await using cluster = await ProcessCluster.start();
      const [port = 0] = await freePorts(1);
      using app = serverApplication(cluster.endpoints[0]!, port, FRAMEWORKS.Express);
      await using server = await terminated(app, port, cluster);
      if (signals === 2) {
        await sleep(3_000); // An earlier signal could count as a duplicate of the first.
        process.kill(server.pid, "SIGTERM");
      } else await server.lock.release();
      expect(await server.response).toBe(answer);
      expect(await server.container.result(PATIENCE_MS / 2)).toMatchObject({
        code: 143,
        stderr: "",
      });
    });

    test("exits with 143 after onClosed, without waiting for the grace period", async () => {
      using app = new Application("127.0.0.1:2379");
      app.write(
        "cleanup.mjs",
        `import { setTimeout as sleep } from "node:timers/promises";
        import { closeOnSignals } from "conclave/client/shutdown";
        setInterval(() => {}, 1_000);
        closeOnSignals([], { grace: "1h", onClosed: () => sleep(50, "cleaned up").then(console.log) });
        process.kill(process.pid, "SIGTERM");`,
      );
      const container = app.start([...UNSHARE, process.execPath, "cleanup.mjs"]);
      expect(await container.result(PATIENCE_MS / 2)).toMatchObject({
        code: 143,
        stdout: "cleaned up\n",
      });
    });

    test.each([
      { what: "alone", prelude: "" },
      { what: "beside signal-exit", prelude: '(await import("signal-exit")).onExit(() => {});' },
    ])("has the grace period for its own cleanup, $what", async ({ prelude }) => {
      using app = new Application("127.0.0.1:2379");
      app.write(
        "cleanup.mjs",
        `import { closeOnSignals } from "conclave/client/shutdown";
        ${prelude}
        const pool = setInterval(() => {}, 1_000);
        const { closed } = closeOnSignals([], { grace: "1m" });
        process.kill(process.pid, "SIGTERM");
        await closed;
        await new Promise((resolve) => setTimeout(resolve, 2_000));
        clearInterval(pool);
        console.log("cleaned up");`,
      );
      expect(await app.run([...UNSHARE, process.execPath, "cleanup.mjs"])).toBe("cleaned up\n");
    });
  },
);
