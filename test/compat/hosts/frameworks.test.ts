// @module-tag shutdown
// @module-tag adapters
// @module-tag needs/cores

/** The advice of with-your-framework.md and adapters.md that needs a process or a database. */
import { connect } from "@conclave/client";
import ts from "typescript";
import { expect, test, vi } from "vitest";
import { startPostgres } from "../../support/postgres-process.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { missingOf, postgresql } from "../../support/tools.ts";
import { Application, codeOf, installed, PATIENCE_MS } from "./application.ts";
import { expectNothingHeld } from "./background.ts";

vi.setConfig({ testTimeout: PATIENCE_MS });

const transactional = await installed("typeorm-transactional");
const advice = (text: string): string => codeOf("with-your-framework", text);
const remedy = (text: string): string => codeOf("../reference/adapters", text);

/** Starts a Nest application with the class `Service` of `provider`, and then runs `main`. */
function startNest(app: Application, provider: string, main = "") {
  const source = `import { setTimeout as sleep } from "node:timers/promises";
    import { Module } from "@nestjs/common";
    import { NestFactory } from "@nestjs/core";
    import { CONCLAVE, ConclaveModule, Lock, OnLeader } from "conclave/client/nestjs";
    ${provider}
    @Module({ imports: [ConclaveModule.forRoot({ endpoints: "http://127.0.0.1:2379" })], providers: [Service] })
    class App {}
    const app = await NestFactory.createApplicationContext(App, { logger: ["error"] });
    const client = app.enableShutdownHooks().get(CONCLAVE);
    ${main}`;
  const options = { target: ts.ScriptTarget.ES2022, experimentalDecorators: true };
  app.write("main.mjs", ts.transpile(source, options));
  return app.start([process.execPath, "main.mjs"]);
}

test(`@Lock covers the commit only above @Transactional${missingOf([transactional, postgresql])}`, {
  skip: !transactional.present || !postgresql.present,
}, async () => {
  await using cluster = await ProcessCluster.start();
  await using database = await startPostgres();
  using app = new Application(cluster.endpoints[0]!);
  const nest = startNest(
    app,
    `import { DataSource } from "typeorm";
    import { addTransactionalDataSource, initializeTransactionalContext, Transactional } from "typeorm-transactional";
    initializeTransactionalContext({ storageDriver: "ASYNC_LOCAL_STORAGE" });
    const db = await addTransactionalDataSource(new DataSource({ type: "postgres", url: "${database.url}" })).initialize();
    db.subscribers.push({ beforeTransactionCommit: () => sleep(3_000) });
    await db.query("CREATE TABLE shipped (id text)");
    async function ship(id) {
      const rows = await db.query("SELECT FROM shipped WHERE id = $1", [id]);
      await db.query("INSERT INTO shipped VALUES ($1)", [id]);
      return rows.length;
    }
    class Service {
      @Lock("above") @Transactional() above() { return ship("above"); }
      @Transactional() @Lock("below") below() { return ship("below"); }
    }`,
    `const calls = ["above", "above", "below", "below"].map((name) => app.get(Service)[name]());
    console.log("rows seen:", ...(await Promise.all(calls)));`,
  );
  expect(await nest.waitForOutput(/\n/, PATIENCE_MS)).toBe("rows seen: 0 1 0 0\n");
});

test("the pipe of an @OnLeader method starts no step of its backlog after the term", async () => {
  await using cluster = await ProcessCluster.start();
  await using observer = await connect(cluster.endpoints);
  using app = new Application(cluster.endpoints[0]!);
  const nest = startNest(
    app,
    `import { concatMap, fromEvent, interval, lastValueFrom, takeUntil } from "rxjs";
    class Service {
      @OnLeader("relay") async relay(term) {
        console.log("leads");
        const pipe = interval(10).pipe(${remedy("takeUntil(")}, concatMap(async (step) => {
          ${remedy("term.signal.throwIfAborted")};
          console.log(term.lost.aborted ? "late" : "step", step);
          await sleep(100);
        }));
        await ${remedy("lastValueFrom(pipe")};
      }
    }`,
  );
  await nest.waitForOutput(/step 3/, PATIENCE_MS);
  await observer.kv.deleteAll("relay/");
  expect(await nest.waitForOutput(/leads.*leads.*step 3/s, PATIENCE_MS)).not.toContain("late");
  nest.kill("SIGTERM");
  expect(await nest.result(PATIENCE_MS / 2)).toMatchObject({ signal: "SIGTERM", stderr: "" });
  await expectNothingHeld(observer);
});

test("at SIGTERM, a queue job finishes before a Nest application closes its database", async () => {
  await using cluster = await ProcessCluster.start();
  using app = new Application(cluster.endpoints[0]!);
  const nest = startNest(
    app,
    `class Service {
      async onApplicationShutdown() {
        ${advice("client.close({ grace")};
        console.log("database closed");
      }
    }`,
    `await client.queue("mails").add("ada");
    client.queue("mails").work(async (job) => {
      process.kill(process.pid, "SIGTERM");
      await sleep(1_000);
      await job.kv.put("sent", "");
      console.log("sent");
    });`,
  );
  const expected = { signal: "SIGTERM", stdout: "sent\ndatabase closed\n", stderr: "" };
  expect(await nest.result(PATIENCE_MS / 2)).toMatchObject(expected);
});

test("Fastify answers 503 without naming the holder, and runs onClose at SIGTERM", async () => {
  await using cluster = await ProcessCluster.start();
  await using holder = await connect(cluster.endpoints);
  await holder.locks.acquire("order/42");
  using app = new Application(cluster.endpoints[0]!);
  const source = advice("setErrorHandler")
    .replace("app.server", `app.server, ${codeOf("hosts", "app.close()")}`)
    .replace(
      /console\.log.*/s,
      `app.addHook("onClose", async () => console.log("closed"));
      const url = await app.listen({ port: 0, host: "127.0.0.1" });
      const response = await fetch(url + "/orders/42/ship?retry=1", { method: "POST" });
      console.log(response.status, await response.text());
      process.kill(process.pid, "SIGTERM");`,
    );
  app.write("main.mjs", ts.transpile(source, { target: ts.ScriptTarget.ES2022 }));
  expect(await app.start([process.execPath, "main.mjs"]).result(PATIENCE_MS / 2)).toMatchObject({
    signal: "SIGTERM",
    stdout: '503 {"error":"Service Unavailable"}\nclosed\n',
  });
});
