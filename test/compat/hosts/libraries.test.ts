// @module-tag shutdown
// @module-tag adapters
// @module-tag needs/cores

import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { connect } from "@conclave/client";
import { expect, test } from "vitest";
import { root } from "../../../scripts/commands.ts";
import { CuttingProxy } from "../../support/cutting-proxy.ts";
import { startPostgres } from "../../support/postgres-process.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { missingOf, postgresql } from "../../support/tools.ts";
import { Application, installed, PATIENCE_MS, PATIENTLY } from "./application.ts";

const NAMES = ["axios", "execa", "got", "openai"];
const libraries = await installed(NAMES.join(", "));

/** Each library waits for a response that never comes, under a leadership and under a lock. */
const WORKER = `
  import { setTimeout as sleep } from "node:timers/promises";
  import axios from "axios";
  import { createClient } from "conclave/client";
  import { closeOnSignals } from "conclave/client/shutdown";
  import { execa } from "execa";
  import got from "got";
  import OpenAI from "openai";

  const url = process.argv[2];
  const calls = {
    axios: (signal) => axios.get(url, { signal }),
    execa: (signal) => execa("node", ["-e", "require('http').get(process.argv[1])", url], { cancelSignal: signal }),
    got: (signal) => got(url, { signal }),
    openai: (signal) => new OpenAI({ baseURL: url, apiKey: "none" }).models.list({ signal }),
  };
  const client = createClient("http://127.0.0.1:2379");
  closeOnSignals(client, { grace: "5s" });
  setInterval(() => {}, 1_000); // keeps the process running, as a database pool does
  const payment = await client.locks.acquire("payment");
  payment.signal.addEventListener("abort", async () => {
    await sleep(500);
    await payment.kv.put("paid", "yes");
    await payment.release();
  });
  for (const [name, call] of Object.entries(calls)) {
    void client.election(name).lead(({ signal }) => call(signal));
    void client.locks.request("call/" + name, ({ signal }) => call(signal));
  }`;

test(`the cancellation errors of ${libraries.name} end neither a candidacy nor a grace period${missingOf([libraries])}`, {
  skip: !libraries.present,
  timeout: PATIENCE_MS,
}, async () => {
  await using cluster = await ProcessCluster.start();
  await using observer = await connect(cluster.endpoints);
  using app = new Application(cluster.endpoints[0]!);
  app.write("worker.mjs", WORKER);
  let requests = 0;
  const silent = createServer(() => (requests += 1)).unref();
  await once(silent.listen(0, "127.0.0.1"), "listening");
  try {
    const { port } = silent.address() as AddressInfo;
    const worker = app.start([process.execPath, "worker.mjs", `http://127.0.0.1:${port}`]);
    await expect.poll(() => requests, PATIENTLY).toBe(2 * NAMES.length);
    for (const name of NAMES) await observer.kv.deleteAll(`${name}/`);
    await expect.poll(() => requests, PATIENTLY).toBe(3 * NAMES.length);
    worker.kill("SIGTERM");
    expect(await worker.result(PATIENCE_MS / 2)).toMatchObject({ signal: "SIGTERM", stderr: "" });
    expect((await observer.kv.get("paid"))?.text).toBe("yes");
  } finally {
    silent.close().closeAllConnections();
  }
});

test(`the first example of lead survives an outage of the application's database${missingOf([postgresql])}`, {
  skip: !postgresql.present,
  timeout: PATIENCE_MS,
}, async () => {
  await using cluster = await ProcessCluster.start();
  await using database = await startPostgres();
  const { host } = new URL(database.url);
  await using proxy = await CuttingProxy.start(host);
  using app = new Application(cluster.endpoints[0]!);
  const guide = readFileSync(join(root, "docs/guides/run-on-the-leader.md"), "utf8");
  const [, example = ""] = /```ts\n(.*?)```/s.exec(guide) ?? [];
  const work = `console.log("leading");
    while (!term.signal.aborted) console.log((await pool.query("SELECT pg_sleep(0.05)")).command);`;
  app.write(
    "leader.mjs",
    `import { createClient } from "conclave/client";
      import pg from "pg";
      const client = createClient("http://127.0.0.1:2379");
      const pool = new pg.Pool({ connectionString: "${database.url.replace(host, proxy.endpoint)}" }).on("error", () => {});
      ${example.replace('console.log("sending reminders");', work)}`,
  );
  const leader = app.start([process.execPath, "leader.mjs"]);
  await leader.waitForOutput(/SELECT/, PATIENCE_MS);

  // The backoff before the seventh term adds up to more than two seconds.
  const cut = () =>
    proxy.arm({ kind: "reset", direction: "up", afterBytes: 0 }, () => queueMicrotask(cut));
  cut();
  await leader.waitForOutput((output) => output.split("leading").length > 7, PATIENCE_MS);
  proxy.disarm();
  await leader.waitForOutput(/(leading.*){7}SELECT/s, PATIENCE_MS);
});
