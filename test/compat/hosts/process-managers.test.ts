import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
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
import { Application, installed, PATIENCE_MS, PATIENTLY } from "./application.ts";

const pm2 = await installed("pm2");
const UNSHARE = ["unshare", "--pid", "--fork", "--kill-child"];
const namespaces: Tool = {
  name: "PID namespaces",
  path: "unshare",
  present: spawnSync("unshare", [...UNSHARE.slice(1), "true"]).status === 0,
};

function serverApplication(endpoint: string, port: number): Application {
  const app = new Application(endpoint);
  app.writeRecipe("server.mjs", (recipe) => recipe.replace("3000", `${port}, "127.0.0.1"`));
  app.write(
    "app.mjs",
    `import { createClient } from "conclave/client";
    export const client = createClient("http://127.0.0.1:2379");
    export const app = (request, response) =>
      client.locks.request("page" + request.url, () => process.pid).then(
        (pid) => response.end(String(pid)),
        (error) => response.writeHead(503).end(String(error)));
    setInterval(() => {}, 1_000); // keeps the process running, as a database pool does`,
  );
  return app;
}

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
  test("pm2 reload under load replaces every worker and drops no request", {
    timeout: PATIENCE_MS,
  }, async () => {
    await using cluster = await ProcessCluster.start();
    const [port = 0] = await freePorts(1);
    using app = serverApplication(cluster.endpoints[0]!, port);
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
      await run("reload", "ecosystem.config.cjs");
      await expect.poll(() => servedBy.size, PATIENTLY).toBe(4);
      isOver = true;
      await Promise.all(loads);
      expect(failures).toEqual([]);
      expect(readFileSync(join(home, "pm2.log"), "utf8")).not.toContain("SIGKILL");
    } finally {
      isOver = true;
      agent.destroy();
      await run("kill"); // the daemon of this PM2_HOME
      await rm(home, { recursive: true });
    }
  });
});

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
      const isListening = () => post(port, "/a").then(Boolean, () => false);
      await expect.poll(isListening, PATIENTLY).toBe(false);
      return { container, pid, lock, response, [Symbol.asyncDispose]: () => observer.close() };
    }

    test.each([
      { what: "after the graceful shutdown", signals: 1, answer: "1" },
      { what: "at a second SIGTERM", signals: 2, answer: "dropped" },
    ])("exits with 143 $what", async ({ signals, answer }) => {
      await using cluster = await ProcessCluster.start();
      const [port = 0] = await freePorts(1);
      using app = serverApplication(cluster.endpoints[0]!, port);
      await using server = await terminated(app, port, cluster);
      if (signals === 2) process.kill(server.pid, "SIGTERM");
      else await server.lock.release();
      expect(await server.response).toBe(answer);
      expect(await server.container.result(PATIENCE_MS / 2)).toMatchObject({
        code: 143,
        stderr: "",
      });
    });
  },
);
