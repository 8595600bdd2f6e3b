// @module-tag adapters
// @module-tag tooling
// @module-tag needs/cores

import { join } from "node:path";
import { expect, test } from "vitest";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { missingOf } from "../../support/tools.ts";
import { Application, installed, PATIENCE_MS } from "./application.ts";

const [jest, vitest] = [await installed("jest"), await installed("vitest")];

/** A user's tests. `load` imports a module, and `fake` installs fake timers: before the module is loaded, or after. `advance` advances them. */
const userTests = ({ fakesFirst }: { readonly fakesFirst: boolean }) => `
  async function loaded(name) {
    if (${fakesFirst}) fake();
    const module = await load(name);
    fake();
    return module;
  }
  async function useLocks(endpoint, options) {
    const { connect } = await loaded("conclave/client");
    const client = await connect(endpoint, options);
    const { revision } = await client.kv.put("bytes", Uint8Array.of(1, 2));
    const lock = await client.locks.acquire("order");
    const timedOut = await client.locks.acquire("order", { timeout: 20 }).catch((error) => error.code);
    expect(timedOut).toBe("TIMEOUT");
    const renewals = client.session.timings();
    await renewals.next();
    await renewals.next();
    await lock.kv.put("state", "paid", { signal: new AbortController().signal });
    expect([lock.signal.aborted, await lock.release()]).toEqual([false, "released"]);
    expect([...(await client.watch("bytes", { from: revision }).next()).value.value]).toEqual([1, 2]);
    const sleeping = client.sleep("10m");
    await client.locks.request("order", async (held) => {
      await advance(600_000);
      await sleeping;
      await held.kv.put("state", "shipped");
    });
    await client.close();
  }
  test("the SDK", () => useLocks("127.0.0.1:2379", { session: { keepalive: "worker" } }));
  test("the delays of recipes", async () => {
    const { connect } = await loaded("conclave/client");
    const { Redlock } = await load("conclave/client/redlock");
    const client = await connect("127.0.0.1:2379", { namespace: Math.random() + "/" });
    const advanceUntil = async (isDone) => {
      while (!isDone()) await Promise.all([advance(60_000), client.kv.get("none")]);
    };
    const lock = await client.locks.acquire("report", { maxHold: "10m" });
    await advance(600_000);
    expect(lock.lost.reason).toMatchObject({ reason: "max-hold" });

    const redlock = new Redlock([client], { retryCount: 2, retryDelay: 600_000 });
    await redlock.acquire(["taken"], 36_000_000);
    let refusal;
    redlock.acquire(["taken"], 5_000).catch((error) => (refusal = error));
    await advanceUntil(() => refusal);
    expect(refusal.attempts).toHaveLength(3);
    await redlock.acquire(["expiring"], 600_000);
    await advance(600_000);
    await redlock.acquire(["expiring"], 5_000, { retryCount: -1 });

    let starts = 0;
    const running = client.shards("feeds", { count: 1 }).run(() => client.sleep(1).then(() => (starts += 1)));
    await advanceUntil(() => starts > 40); // 40 s in real time
    await Promise.all([client.close(), running]);
  });
  test("a simulation", async () => {
    const { simulate } = await loaded("conclave/testing");
    await simulate({ members: 1, seed: 1 }, async (sim) => {
      const [a, b] = [sim.client(), sim.client()];
      const lock = await a.locks.acquire("order");
      await sim.pause(a, "30s");
      await b.locks.acquire("order");
      expect(lock.signal.aborted).toBe(true);
    });
  });
  test("a test server", async () => {
    const { startTestServer } = await loaded("conclave/testing");
    const server = await startTestServer();
    await useLocks(server.endpoint);
    await server.close();
  });`;

const TIMEOUT = `--testTimeout=${PATIENCE_MS / 10}`;

for (const { tool, command, prelude, passed } of [
  {
    tool: jest,
    command: [
      join(jest.path, "bin/jest.js"),
      "--runInBand",
      "--no-cache",
      "--transform={}",
      TIMEOUT,
    ],
    prelude:
      "const load = require, fake = () => jest.useFakeTimers(), advance = jest.advanceTimersByTimeAsync;",
    passed: /Tests: +8 passed, 8 total/,
  },
  {
    tool: vitest,
    command: [join(vitest.path, "vitest.mjs"), "run", "--globals", "--maxWorkers=1", TIMEOUT],
    prelude:
      "const load = (name) => import(name), fake = () => vi.useFakeTimers(), advance = vi.advanceTimersByTimeAsync;",
    passed: /Tests +8 passed \(8\)/,
  },
]) {
  test(`the SDK and the testing kit work in ${tool.name} with fake timers, with and without jsdom${missingOf([tool])}`, {
    skip: !tool.present,
    timeout: PATIENCE_MS,
  }, async () => {
    await using cluster = await ProcessCluster.start();
    using app = new Application(cluster.endpoints[0]!);
    app.write("vitest.config.mjs", "export default {};");
    for (const environment of ["node", "jsdom"]) {
      const docblock = `/** @${tool.name}-environment ${environment} */`;
      const tests = userTests({ fakesFirst: environment === "jsdom" });
      app.write(`${environment}.test.js`, [docblock, prelude, tests].join("\n"));
    }
    expect(await app.run([process.execPath, ...command])).toMatch(passed);
  });
}
