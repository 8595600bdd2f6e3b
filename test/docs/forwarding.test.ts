// @module-tag network
// @module-tag docs
// @module-tag needs/processes
// @module-tag ci

/** Deploys the server of the guide that routes requests to a leader. */
import { once } from "node:events";
import { mkdtempDisposable, readFile, writeFile } from "node:fs/promises";
import { request } from "node:http";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { clientsOf } from "../support/client-support.ts";
import { describeEachServer } from "../support/each-server.ts";
import { freePorts } from "../support/free-ports.ts";
import { RunningCommand } from "../support/run-command.ts";

/** The guide's server. Its grace period is endless, so only its `signal` can cause a handover. */
async function programOf(port = 0) {
  const page = await readFile(
    new URL("../../docs/guides/forward-to-the-leader.md", import.meta.url),
    "utf8",
  );
  const example = page.split(/^```.*$/m).find((block) => block.includes("createServer("))!;
  const source = `
    import { createClient } from "@conclave/client";
    const client = createClient(process.argv[2], { namespace: process.argv[3], session: { ttl: "1m" } });
    ${example
      .replaceAll('"conclave/', '"@conclave/')
      .replace(/grace: "\w+"/, 'grace: "1h"')
      .replace("listen(0", `listen(${port}`)}
    console.log(url);`;
  const directory = await mkdtempDisposable(join(import.meta.dirname, "run-"));
  onTestFinished(() => directory.remove());
  const program = join(directory.path, "server.ts");
  await writeFile(program, source);
  return program;
}

async function urlOf(server: RunningCommand): Promise<string> {
  return (await server.waitForOutput(/\n/, 60_000)).trim();
}

function untilHandledBy(url: string): Promise<void> {
  const post = async () => (await fetch(url, { method: "POST", body: "7" })).text();
  return expect.poll(post, { timeout: 60_000, interval: 200 }).toBe(`handled by ${url}`);
}

describeEachServer(
  "a deploy",
  (server) => {
    const clients = clientsOf(server);

    test("hands over before its last request has finished", { timeout: 180_000 }, async () => {
      const program = await programOf();
      const args = [program, server.deployment.endpoints[0]!, clients.namespace];
      await using old = new RunningCommand(process.execPath, args);
      const oldUrl = await urlOf(old);
      await untilHandledBy(oldUrl);
      const slow = request(oldUrl, { method: "POST", headers: { expect: "100-continue" } });
      onTestFinished(() => void slow.destroy());
      await once(slow, "continue");

      await using next = new RunningCommand(process.execPath, args);
      const nextUrl = await urlOf(next);
      old.kill("SIGTERM");
      await untilHandledBy(nextUrl);

      const [response] = await once(slow.end("7"), "response");
      expect(response.resume().statusCode).toBe(200);
      expect(await old.result()).toMatchObject({ signal: "SIGTERM", stderr: "" });
    });

    test("at the address of a crashed leader does not lead under that term", {
      timeout: 180_000,
    }, async () => {
      const [port] = await freePorts(1);
      const program = await programOf(port);
      const args = [program, server.deployment.endpoints[0]!, clients.namespace];
      const client = await clients.connect();
      // What a crashed process leaves until its session expires.
      const previous = await client
        .election("hooks")
        .campaign({ value: `http://127.0.0.1:${port}` });
      await using restarted = new RunningCommand(process.execPath, args);
      const url = await urlOf(restarted);
      expect((await fetch(url, { method: "POST", body: "7" })).status).toBe(503);
      await previous.release();
      await untilHandledBy(url);
    });
  },
  { sizes: [1] },
);
