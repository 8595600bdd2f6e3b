// @module-tag watch
// @module-tag network
// @module-tag needs/cpu
// @module-tag repeat/full

/**
 * Work that is slow still finishes. On the slow link, its data takes ten times the client's
 * timeout. On the slow disk, ten writes take as long as that timeout. CI runs only the link to one
 * member, and `CONCLAVE_FULL=1` the rest.
 */
import type { Client } from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { describe, expect, test } from "vitest";
import { isFullSuite } from "../../support/full.ts";
import { slowLink } from "../slow-link.ts";

const VALUE = "x".repeat(1_000_000);
/** The link takes 50 s for one value. */
const BYTES_PER_SECOND = 20_000;
const VALUES = Array.from({ length: 5 }, () => VALUE.slice(0, 500_000));
const SYNC_MS = 500;
const LIMIT_MS = 1_500_000;

interface Scene {
  readonly sim: Simulation;
  /** Always has a fast link. */
  readonly writer: Client;
  readonly client: Client;
  slowDown(): void;
}

async function until(sim: Simulation, isDone: () => boolean): Promise<void> {
  while (!isDone() && sim.nowMs < LIMIT_MS) await sim.sleep("1s");
  expect(isDone()).toBe(true);
}

async function runAll(sim: Simulation, client: Client): Promise<void> {
  const ids = new Set<string>();
  client.queue("mail").work(({ id }) => ids.add(id), { concurrency: VALUES.length });
  await until(sim, () => ids.size === VALUES.length);
}

const WORK: Readonly<Record<string, (scene: Scene) => Promise<void>>> = {
  async "a live value loads"({ writer, client, slowDown }) {
    await writer.kv.put("config", VALUE);
    slowDown();
    expect((await client.live("config", ({ text }) => text.length)).value).toBe(VALUE.length);
  },

  async "a service's instances load"({ writer, client, slowDown }) {
    for (let at = 0; at < 20; at += 1) {
      const meta = { padding: VALUE.slice(0, 50_000) };
      await writer.services.register("api", { addr: `10.0.0.${at}:80`, meta });
    }
    slowDown();
    expect((await client.services.use("api")).endpoints).toHaveLength(20);
  },

  async "a watch catches up"({ writer, client, slowDown }) {
    const { revision } = await writer.kv.put("events/0", VALUE);
    for (let at = 1; at < 20; at += 1) await writer.kv.put(`events/${at}`, VALUE.slice(0, 10_000));
    slowDown();
    let count = 0;
    for await (const _ of client.watch("events/", { from: revision })) {
      count += 1;
      if (count === 20) break;
    }
  },

  async "a backup is streamed"({ writer, client, slowDown }) {
    await writer.kv.put("config", VALUE);
    slowDown();
    let bytes = 0;
    for await (const chunk of await client.admin.snapshot()) bytes += chunk.length;
    expect(bytes).toBeGreaterThan(VALUE.length);
  },

  async "jobs are claimed"({ sim, writer, client, slowDown }) {
    for (const value of VALUES) await writer.queue("mail").add(value);
    slowDown();
    await runAll(sim, client);
  },

  async "delayed jobs are moved and claimed"({ sim, writer, client, slowDown }) {
    for (const value of VALUES) await writer.queue("mail").add(value, { delay: "1s" });
    slowDown();
    await runAll(sim, client);
  },

  async "the jobs of a dead worker are reassigned"({ sim, writer, client, slowDown }) {
    for (const value of VALUES) await writer.queue("mail").add(value);
    let runs = 0;
    writer.queue("mail").work(() => new Promise(() => (runs += 1)), { concurrency: VALUES.length });
    await until(sim, () => runs === VALUES.length);
    sim.crash(writer);
    slowDown();
    await runAll(sim, client);
  },

  async "a lock's holder follows a large value"({ sim, writer, client, slowDown }) {
    const live = await client.live("config", ({ text }) => text.length, { fallback: 0 });
    const lock = await client.locks.acquire("doc");
    slowDown();
    await writer.kv.put("config", VALUE);
    await until(sim, () => live.value === VALUE.length);
    expect(lock.lost.aborted).toBe(false);
  },

  async "a large result is stored"({ writer, client, slowDown }) {
    slowDown();
    await client.once("report", () => VALUE.slice(0, 500_000));
    expect(await writer.once("report", () => "")).toHaveLength(500_000);
  },

  async "a stored result is read"({ writer, client, slowDown }) {
    const result = VALUE.slice(0, 500_000);
    await writer.once("report", () => result);
    slowDown();
    expect(await client.once("report", () => "")).toHaveLength(result.length);
  },

  async "a schedule runs after many manual runs"({ sim, writer, client, slowDown }) {
    const schedule = writer.schedule("report", "0 0 1 7 *", () => VALUE.slice(0, 16_000));
    for (let count = 0; count < 25; count += 1) await schedule.runNow();
    await writer.close();
    slowDown();
    let runs = 0;
    client.schedule("report", "* * * * *", () => (runs += 1));
    await until(sim, () => runs > 1);
  },

  async "a group with many ids is created and assigned"({ sim, client, slowDown }) {
    const ids = Array.from({ length: 4_000 }, (_, at) => String(at).padEnd(250, "x"));
    slowDown();
    const started = new Set<string>();
    const running = client.shards("feeds", { ids }).run(
      (shard) => {
        started.add(shard.id);
        return shard.until();
      },
      { capacity: 10 },
    );
    running.catch(() => {}); // It ends with the simulation.
    await until(sim, () => started.size === 10);
  },

  async "a shard is released behind downloads"({ sim, writer, client, slowDown }) {
    const live = await client.live("config", ({ text }) => text.length, { fallback: 0 });
    const lock = await client.locks.acquire("doc");
    let runs = 0;
    const stop = new AbortController();
    const running = client.shards("feeds", { ids: ["a"] }).run(
      (shard) => {
        runs += 1;
        return shard.until();
      },
      { signal: stop.signal },
    );
    running.catch(() => {}); // It ends with the signal.
    await until(sim, () => runs === 1);
    slowDown();
    for (const value of [...VALUES, VALUE]) await writer.kv.put("config", value, { timeout: "1m" });
    stop.abort();
    await until(sim, () => live.value === VALUE.length);
    expect(lock.lost.aborted).toBe(false);
  },

  async "a reader joins a long queue"({ writer, client, slowDown }) {
    const leaseId = await writer.session.open();
    const value = JSON.stringify({ mode: "shared", label: VALUE.slice(0, 50_000) });
    for (let at = 1; at <= 100; at += 1) await writer.kv.put(`doc/${at}`, value, { leaseId });
    slowDown();
    await client.locks.request("doc", { mode: "shared" }, () => {});
  },

  async "a leader with a large value is observed"({ writer, client, slowDown }) {
    await writer.election("planner").campaign({ value: VALUE });
    slowDown();
    for await (const leader of client.election("planner").observe()) if (leader !== null) break;
  },

  async "a candidate with a large value is elected"({ client, slowDown }) {
    slowDown();
    await client.election("planner").campaign({ value: VALUE });
  },

  async "a large registration is written again"({ sim, writer, client, slowDown }) {
    await client.services.register("api", { addr: "10.0.0.1:80", meta: VALUE });
    slowDown();
    await sim.expire(client);
    const view = await writer.services.use("api");
    expect(view.endpoints).toHaveLength(0);
    await until(sim, () => view.endpoints.length === 1);
  },

  async "a party joins many others at a barrier"({ sim, writer, client, slowDown }) {
    const arrive = (each: Client, at: number) =>
      each
        .barrier("round", { parties: 301 })
        .arriveAndWait({ step: 1, by: String(at).padEnd(200) });
    const others = Array.from({ length: 300 }, (_, at) => arrive(writer, at));
    await sim.sleep("1s");
    slowDown();
    await Promise.all([...others, arrive(client, 300)]);
  },
};

const SETUPS = [
  { slow: "link", members: 1, timeout: "5s" },
  { slow: "link", members: 3, timeout: "5s" },
  { slow: "disk", members: 1, timeout: "5s" },
  // A silent connection is then closed before a request times out.
  { slow: "link", members: 1, timeout: "30s" },
  { slow: "link", members: 3, timeout: "30s" },
] as const;

describe.for(isFullSuite ? SETUPS : SETUPS.slice(0, 1))(
  "with a slow $slow, $members members and a timeout of $timeout",
  ({ slow, members, timeout }) => {
    test.for(Object.entries(WORK))("%s", { timeout: 120_000 }, async ([, work]) => {
      const link = slowLink((from) => from === "client 2");
      await simulate({ members, seed: 1, limit: LIMIT_MS }, async (sim) => {
        const slowDown = (): void => {
          if (slow === "disk") sim.member(0).disk.troubles.slowMs = SYNC_MS;
          else for (const each of [link.up, link.down]) each.bytesPerSecond = BYTES_PER_SECOND;
        };
        await work({
          sim,
          writer: sim.client(),
          client: sim.client({ timeout }),
          slowDown,
        });
      });
    });
  },
);

test("large jobs are run on a link that takes 50 s for each", async () => {
  const link = slowLink((from) => from === "client 2");
  await simulate({ members: 1, seed: 1, limit: 2 * LIMIT_MS }, async (sim) => {
    const [writer, client] = [sim.client(), sim.client()];
    for (const _ of VALUES) await writer.queue("mail").add(VALUE);
    link.down.bytesPerSecond = BYTES_PER_SECOND;
    await runAll(sim, client);
  });
});
