// @module-tag network
// @module-tag docs
// @module-tag needs/processes
// @module-tag ci

/** Deploys the servers of the guides that route requests to a leader or to the owner of a shard. */
import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { request } from "node:http";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { clientsOf } from "../support/client-support.ts";
import { describeEachServer } from "../support/each-server.ts";
import { RunningCommand } from "../support/run-command.ts";
import { sourceProgram } from "../support/source-program.ts";

/** The guide's server. Its grace period is endless, so only its `signal` can cause a handover. */
async function programOf(guide: string) {
  const page = await readFile(new URL(`../../docs/guides/${guide}.md`, import.meta.url), "utf8");
  const example = page.split(/^```.*$/m).find((block) => block.includes("createServer("))!;
  const source = `
    import { createClient } from "@conclave/client";
    const client = createClient(process.argv[2], { namespace: process.argv[3], session: { ttl: "1m" } });
    ${example.replaceAll('"conclave/', '"@conclave/').replace(/grace: "\w+"/, 'grace: "1h"')}
    console.log(url);`;
  const directory = await mkdtemp(join(import.meta.dirname, "run-"));
  try {
    await writeFile(join(directory, "server.ts"), source);
    return await sourceProgram(join(directory, "server.ts"));
  } finally {
    await rm(directory, { recursive: true });
  }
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

    test.each(["run-on-the-leader", "spread-work"])(
      "of the server in %s hands over before its last request has finished",
      { timeout: 180_000 },
      async (guide) => {
        await using program = await programOf(guide);
        const args = [program.file, server.deployment.endpoints[0]!, clients.namespace];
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
        const client = await clients.connect();
        const owners = async () =>
          (await client.shards("carts").status()).workers.map(({ meta }) => meta);
        await expect.poll(owners, { timeout: 60_000 }).not.toContainEqual({ url: oldUrl });

        const [response] = await once(slow.end("7"), "response");
        expect(response.resume().statusCode).toBe(guide === "spread-work" ? 421 : 200);
        expect(await old.result()).toMatchObject({ signal: "SIGTERM", stderr: "" });
      },
    );
  },
  { sizes: [1] },
);
