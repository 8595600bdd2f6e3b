// @module-tag shards
// @module-tag needs/processes

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { Client } from "@conclave/client";
import { expect, onTestFinished, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer, type ServerUnderTest } from "../../support/each-server.ts";
import { runCommand } from "../../support/run-command.ts";
import { conclaveServer } from "../../support/tools.ts";

interface Checkpoint {
  readonly count: number;
  readonly name: string;
  readonly fence: number;
}

const COUNT = 6;
const PATIENCE = { timeout: 60_000, interval: 100 };
const TIMEOUT_MS = 240_000;

const program = join(import.meta.dirname, "shards-program.ts");

/** @param settleMs empty for the default */
function startProcess(
  server: ServerUnderTest,
  namespace: string,
  name: string,
  settleMs = "250",
): ChildProcess {
  const args = [program, server.deployment.endpoints.join(), namespace, name, settleMs];
  const child = spawn(process.execPath, args, { stdio: ["ignore", "ignore", "inherit"] });
  onTestFinished(() => void child.kill("SIGKILL"));
  return child;
}

/** Waits until the last checkpoint of every shard is from its current owner, and these workers have equal shares. */
async function untilWorking(client: Client, ...names: string[]): Promise<void> {
  const writers = async () => {
    await using owners = await client.shards("feeds").owners();
    const { items } = await client.kv.getAll("checkpoints/");
    return items
      .map((pair) => [owners.get(pair.keyText.split("/")[1]!), pair.json() as Checkpoint] as const)
      .filter(([owner, { fence }]) => owner?.fence.revision === fence)
      .map(([, { name }]) => name)
      .sort();
  };
  const expected = names.flatMap((name) => Array(COUNT / names.length).fill(name));
  await expect.poll(writers, PATIENCE).toEqual(expected);
}

describeEachServer(
  "shards in processes",
  (server) => {
    const clients = clientsOf(server);

    test(
      "no checkpoint is lost or repeated when workers are killed, paused and stopped",
      async () => {
        const client = await clients.connect();
        const { revision: from } = await client.kv.put("start", "");
        const [a, b, c] = ["a", "b", "c"].map((name) =>
          startProcess(server, clients.namespace, name),
        );
        await untilWorking(client, "a", "b", "c");
        a!.kill("SIGKILL");
        b!.kill("SIGSTOP");
        await untilWorking(client, "c");
        b!.kill("SIGCONT");
        await untilWorking(client, "b", "c");
        const exited = once(c!, "exit");
        c!.kill("SIGTERM");
        expect(await exited).toEqual([0, null]);
        await untilWorking(client, "b");

        const { revision: to } = await client.kv.put("checkpoints/end", "");
        const last = new Map<string, Checkpoint>();
        for await (const event of client.watch("checkpoints/", { from })) {
          if (event.revision === to) break;
          const next = event.json() as Checkpoint;
          const previous = last.get(event.keyText);
          expect(next.count).toBe((previous?.count ?? 0) + 1);
          expect(next.fence).toBeGreaterThanOrEqual(previous?.fence ?? 0);
          last.set(event.keyText, next);
        }
        expect(last.size).toBe(COUNT);
      },
      TIMEOUT_MS,
    );

    if (server.kind !== "conclave") return;
    test(
      "a worker in a crash loop interrupts no shard once its first process has expired",
      async () => {
        const client = await clients.connect();
        const feeds = client.shards("feeds", { count: COUNT });
        const start = (name: string) => startProcess(server, clients.namespace, name, "");
        const healthy = ["a", "b"].map(start);
        let sick = start("sick");
        await untilWorking(client, "a", "b", "sick");
        await using owners = await feeds.owners();
        const fences = () =>
          Array.from({ length: COUNT }, (_, id) => owners.get(`${id}`)?.fence.revision);
        // Each process lives until it has settled, which would entitle it to a shard if none had crashed.
        const crash = async (round: number) => {
          sick.kill("SIGKILL");
          sick = start(`sick-${round}`);
          const registrations = `conclave.shards/feeds/group/worker/sick-${round}/`;
          const age = async () =>
            Object((await client.kv.getAll(registrations)).items[0]?.json()).age;
          await expect.poll(age, PATIENCE).toBe(1);
        };
        const isTakenOver = () =>
          owners
            .status()
            .workers.slice(0, 2)
            .flatMap(({ shards }) => shards).length === COUNT;
        let round = 0;
        while (!isTakenOver()) await crash(round++);
        const before = fences();
        for (let more = 0; more < 2; more += 1) await crash(round++);
        expect(fences()).toEqual(before);
        expect(healthy.map(({ exitCode }) => exitCode)).toEqual([null, null]);
      },
      TIMEOUT_MS,
    );

    test(
      "workers that run through a restore continue with higher fences",
      async () => {
        const client = await clients.connect();
        const member = server.deployment.members[0]!;
        const { initialCluster, name } = member.settings;
        const dataDir = member.dataDirectory;
        const conclave = async (...args: string[]) => {
          const { code, stderr } = await runCommand(process.execPath, [
            conclaveServer.path,
            ...args,
          ]);
          expect(code, stderr).toBe(0);
        };
        const fences = async () =>
          (await client.kv.getAll("checkpoints/")).items.map(
            (pair) => (pair.json() as Checkpoint).fence,
          );
        startProcess(server, clients.namespace, "a");
        await untilWorking(client, "a");
        await client.kv.put("backed-up", "yes");
        await conclave("snapshot", "save", `${dataDir}.db`, "--endpoints", member.endpoint);
        startProcess(server, clients.namespace, "b");
        await untilWorking(client, "a", "b");
        const highest = Math.max(...(await fences()));

        await member.kill();
        await rm(dataDir, { recursive: true });
        const peerUrl = initialCluster.slice(initialCluster.indexOf("=") + 1);
        await conclave(
          ...["snapshot", "restore", `${dataDir}.db`, "--data-dir", dataDir, "--name", name],
          ...["--initial-cluster", initialCluster, "--initial-advertise-peer-urls", peerUrl],
        );
        member.start();
        await member.waitHealthy();
        expect((await client.kv.get("backed-up"))?.text).toBe("yes");
        await expect
          .poll(async () => Math.min(...(await fences())), PATIENCE)
          .toBeGreaterThan(highest);
        await untilWorking(client, "a", "b");
      },
      TIMEOUT_MS,
    );
  },
  { sizes: [1], hasOwnServer: true },
);
