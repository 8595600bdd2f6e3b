// @module-tag shutdown
// @module-tag docs
// @module-tag needs/processes
// @module-tag ci

import { once } from "node:events";
import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { request } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { connect, type Endpoint } from "@conclave/client";
import { expect, onTestFinished, test } from "vitest";
import { describeEachServer } from "../support/each-server.ts";
import { RunningCommand } from "../support/run-command.ts";
import { blocksIn, onSources } from "./examples.ts";

const POLL_OPTIONS = { timeout: 30_000 };
const PAGES = ["/a", "/a", "/b", "/c"];

/** The server of a guide, unchanged, between the lines that connect its `client` and an `ending`. */
async function guideProgram(page: string, endpoint: string, namespace: string, ending = "") {
  const source = blocksIn(`docs/guides/${page}`, "ts").find((block) => block.includes("POD_IP"));
  const connects = `import { connect } from "conclave/client";
    const client = await connect("${endpoint}", { namespace: "${namespace}" });`;
  const directory = await mkdtempDisposable(join(import.meta.dirname, "run-"));
  onTestFinished(() => directory.remove());
  const program = join(directory.path, "server.ts");
  await writeFile(program, onSources(`${connects}\n${source}\n${ending}`));
  return program;
}

describeEachServer(
  "the rolling deploy of the guide",
  (server) => {
    test("replaces every instance under load and loses no request", async () => {
      const [endpoint = ""] = server.deployment.endpoints;
      const namespace = server.prefix("deploy");
      const program = await guideProgram("shutdown.md", endpoint, namespace);
      await using client = await connect(endpoint, { namespace });
      const counter = await client.services.use("counter");
      const processes: RunningCommand[] = [];
      const statusOf = ({ key }: Endpoint) =>
        counter.endpoints.find((each) => each.key === key)?.status;
      const start = async () => {
        const known = new Set(counter.endpoints.map(({ key }) => key));
        const added = () => counter.endpoints.find(({ key }) => !known.has(key));
        const child = new RunningCommand(process.execPath, [program]);
        processes.push(child);
        await expect.poll(added, POLL_OPTIONS).toBeDefined();
        return { child, instance: added()! };
      };

      let isDeploying = true;
      let served = 0;
      const failures: unknown[] = [];
      const load = async (page: string) => {
        while (isDeploying) {
          try {
            // A POST that may have arrived is never repeated, so no retry hides a loss.
            const response = await counter.fetch(page, { method: "POST" });
            const body = await response.text();
            if (response.ok) served += 1;
            else failures.push(body);
          } catch (error) {
            failures.push(error);
          }
        }
      };

      try {
        const old = [await start(), await start()];
        const loads = PAGES.map(load);
        for (const { child, instance } of old) {
          await start();
          // This request is still waiting for its lock when the instance has left the list.
          const lock = await client.locks.acquire("page/%2Fslow");
          const slow = fetch(`http://${instance.addr}/slow`, { headers: { connection: "close" } });
          await expect.poll(() => client.kv.count("page/%2Fslow/"), POLL_OPTIONS).toBe(2);
          const servedBefore = served;
          child.kill("SIGTERM");
          await expect.poll(() => statusOf(instance), POLL_OPTIONS).toBeUndefined();
          await lock.release();
          expect((await slow).status).toBe(200);
          expect(await child.result(30_000)).toMatchObject({ signal: "SIGTERM", stderr: "" });
          expect(served).toBeGreaterThan(servedBefore);
        }
        isDeploying = false;
        await Promise.all(loads);
        expect(failures).toEqual([]);
        const { items } = await client.kv.getAll("visits/");
        expect(items.reduce((sum, { text }) => sum + Number(text), 0)).toBe(served + old.length);
      } finally {
        isDeploying = false;
        for (const child of processes) await child[Symbol.asyncDispose]();
      }
    }, 120_000);

    test("forwards every request to its tenant's owner while the owners are replaced", async () => {
      const [endpoint = ""] = server.deployment.endpoints;
      const namespace = server.prefix("tenants");
      const ending = "await tenants.joined(); console.log(url);";
      const program = await guideProgram("worker-per-tenant.md", endpoint, namespace, ending);
      await using client = await connect(endpoint, { namespace });
      const owners = await client.shards("tenants").owners();
      const expectOwner = (url: string) =>
        expect.poll(() => owners.get("acme")?.meta, POLL_OPTIONS).toBe(url);
      const start = async () => {
        const child = new RunningCommand(process.execPath, [program]);
        onTestFinished(() => child[Symbol.asyncDispose]());
        return { child, url: (await child.waitForOutput(/\n/, POLL_OPTIONS.timeout)).trim() };
      };

      let old = await start();
      await expectOwner(old.url);
      for (let deploy = 0; deploy < 2; deploy++) {
        const next = await start();
        let isDeploying = true;
        const served = new Map<string, number>();
        const load = async (tenant: string) => {
          for (let nth = 0; isDeploying; nth++) {
            const response = await fetch(`${next.url}/${encodeURIComponent(tenant)}`, {
              method: "POST",
              body: `${nth}`,
            });
            expect(await response.text()).toBe(`${tenant} received ${nth}`);
            served.set(tenant, nth + 1);
            await client.sleep("10ms");
          }
        };
        const stopOld = async () => {
          // As the guide says, a connection that arrives just as the port closes can be reset.
          const busyTenants = () => [...served.values()].filter((count) => count >= 10);
          await expect.poll(busyTenants, POLL_OPTIONS).toHaveLength(2);
          // The tenant has to move while this request keeps its owner from exiting.
          const headers = { expect: "100-continue" };
          const slow = request(`${old.url}/acme`, { method: "POST", headers, agent: false });
          await once(slow, "continue");
          old.child.kill("SIGTERM");
          await expectOwner(next.url);
          const [response] = await once(slow.end("the slow one"), "response");
          expect(await text(response)).toBe("acme received the slow one");
          expect(await old.child.result(30_000)).toMatchObject({ signal: "SIGTERM", stderr: "" });
          isDeploying = false;
        };
        await Promise.all([load("acme"), load("café #2"), stopOld()]);
        old = next;
      }
    }, 120_000);
  },
  { kinds: ["conclave"], sizes: [1] },
);
