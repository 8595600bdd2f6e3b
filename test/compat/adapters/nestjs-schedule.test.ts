// @module-tag shutdown
// @module-tag jobs
// @module-tag adapters
// @module-tag needs/processes

import "reflect-metadata";
import { setTimeout as sleep } from "node:timers/promises";
import type { Term } from "@conclave/client";
import { ClusterCron, ConclaveModule, Lock, OnLeader } from "@conclave/client/nestjs";
import { Injectable, Module, type Provider, Scope } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import { Cron, CronExpression, ScheduleModule, SchedulerRegistry } from "@nestjs/schedule";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";

const EVERY_SECOND = "* * * * * *";
const PATIENT = { timeout: 15_000 };

/** Applies decorators as TypeScript does when they are written from top to bottom. */
function decorate({ prototype }: { prototype: object }, key: string, ...decorators: unknown[]) {
  const descriptor = Object.getOwnPropertyDescriptor(prototype, key);
  const decorated = Reflect.decorate(decorators as MethodDecorator[], prototype, key, descriptor);
  Object.defineProperty(prototype, key, decorated);
}

/** Wraps a method and copies its metadata, as decorators for tracing and transactions do. */
const Wrapped = (_: object, __: string, descriptor: PropertyDescriptor): void => {
  const inner = descriptor.value;
  descriptor.value = function (this: object) {
    return inner.call(this, "wrapped");
  };
  for (const key of Reflect.getMetadataKeys(inner)) {
    Reflect.defineMetadata(key, Reflect.getMetadata(key, inner), descriptor.value);
  }
};

async function start(imports: unknown[], providers: Provider[]) {
  class App {}
  Module({ imports: imports as never[], providers })(App);
  const app = await NestFactory.createApplicationContext(App, {
    logger: false,
    abortOnError: false,
  });
  onTestFinished(() => app.close());
  return app;
}

function warnings(): () => string[] {
  const emitWarning = vi.spyOn(process, "emitWarning").mockReturnValue();
  onTestFinished(() => emitWarning.mockRestore());
  return () => emitWarning.mock.calls.map(([message]) => String(message));
}

describeEachServer(
  "scheduled methods in Nest",
  (server) => {
    const clients = clientsOf(server);
    const conclave = async () => ConclaveModule.forRoot({ client: await clients.connect() });

    test("a long method with @Lock causes a warning only when it exceeds the grace period", async () => {
      const warned = warnings();
      const [outlastedTtl, ended] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
      class Imports {
        async run() {
          await sleep(5_500);
          outlastedTtl.resolve();
          await ended.promise;
        }
      }
      decorate(Imports, "run", Lock("import"));
      const root = ConclaveModule.forRoot({
        endpoints: server.deployment.endpoints,
        namespace: clients.namespace,
        session: { ttl: "5s" },
        grace: 100,
      });
      const app = await start([root], [Imports]);
      const running = app.get(Imports).run();
      await Promise.race([running, outlastedTtl.promise]);
      await app.close();
      expect(warned()).toEqual([expect.stringMatching(/period of 100 ms.*the lock "import"/)]);
      ended.resolve();
      await running; // It has kept its lock.
    }, 60_000);

    test("a decorator in a request-scoped provider fails the start", async () => {
      class Scoped {
        run() {}
      }
      Injectable({ scope: Scope.REQUEST })(Scoped);
      decorate(Scoped, "run", ClusterCron(EVERY_SECOND, { name: "scoped" }));
      await expect(start([await conclave()], [Scoped])).rejects.toThrow(
        "Scoped.run would never run",
      );
    });

    let schedules = 0;
    const NamedClusterCron = (pattern: string) => ClusterCron(pattern, { name: `${++schedules}` });

    describe.each([
      { name: "@Cron", Scheduled: Cron, root: async () => ScheduleModule.forRoot() },
      { name: "@ClusterCron", Scheduled: NamedClusterCron, root: conclave },
    ])("$name", ({ Scheduled, root }) => {
      test("runs wrapped, inherited and failing methods, but no overridden one", async () => {
        warnings();
        const ran: string[] = [];
        class Base {
          inherited() {
            ran.push("inherited");
          }
          overridden() {
            ran.push("base");
          }
        }
        class Jobs extends Base {
          override overridden() {
            ran.push("override");
          }
          wrapped(argument: string) {
            ran.push(argument);
          }
          failing() {
            ran.push("failing");
            throw new Error("the database is unreachable");
          }
        }
        decorate(Base, "inherited", Scheduled("0/1 * * * * *"));
        decorate(Base, "overridden", Scheduled(EVERY_SECOND));
        decorate(Jobs, "wrapped", Wrapped, Scheduled(EVERY_SECOND));
        decorate(Jobs, "failing", Scheduled(EVERY_SECOND));
        await start([await root()], [Jobs]);
        const repeated = () =>
          [...new Set(ran.filter((name, at) => ran.indexOf(name) < at))].sort();
        await expect.poll(repeated, PATIENT).toEqual(["failing", "inherited", "wrapped"]);
        expect(new Set(ran).size).toBe(3);
      });

      test("starts no run once other modules are closing", async () => {
        const runs: string[] = [];
        let state = "open";
        class Database {
          async onApplicationShutdown() {
            state = "closed";
            await sleep(1_100); // Long enough for another run to be due.
          }
        }
        class DatabaseModule {}
        Module({ providers: [Database] })(DatabaseModule);
        class Jobs {
          run() {
            runs.push(state);
          }
        }
        decorate(Jobs, "run", Scheduled(EVERY_SECOND));
        const app = await start([await root(), DatabaseModule], [Jobs]);
        await expect.poll(() => runs, PATIENT).toContain("open");
        await app.close();
        expect(runs).not.toContain("closed");
      });

      test("fails the start of the application for an invalid pattern", async () => {
        class Jobs {
          run() {}
        }
        decorate(Jobs, "run", Scheduled("61 * * * *"));
        await expect(start([await root()], [Jobs])).rejects.toThrow(/61/);
      });
    });

    test("both decorators read a pattern the same way", async () => {
      const stepped = ["0/15 0 3 1 1 *", "5/20 3 1 1 *", "0 1,4/6 1 1 *", "0 3 2/10 2/3 *"];
      const patterns = [...stepped, CronExpression.EVERY_YEAR, CronExpression.EVERY_WEEKEND];
      class Theirs {}
      class Ours {}
      for (const pattern of patterns) {
        for (const { prototype } of [Theirs, Ours]) Reflect.set(prototype, pattern, () => {});
        decorate(Theirs, pattern, Cron(pattern, { name: pattern, timeZone: "UTC" }));
        decorate(Ours, pattern, ClusterCron(pattern, { name: pattern }));
      }
      const client = await clients.connect();
      const schedule = vi.spyOn(client, "schedule");
      const imports = [ScheduleModule.forRoot(), ConclaveModule.forRoot({ client })];
      const registry = (await start(imports, [Theirs, Ours])).get(SchedulerRegistry);
      expect(await Promise.all(schedule.mock.results.map(({ value }) => value.next()))).toEqual(
        patterns.map((pattern) => registry.getCronJob(pattern).nextDate().toJSDate()),
      );
      expect(schedule.mock.calls.slice(0, 4).map(([, pattern]) => pattern)).toEqual([
        "0-59/15 0 3 1 1 *",
        "5-59/20 3 1 1 *",
        "0 1,4-23/6 1 1 *",
        "0 3 2-31/10 2-12/3 *",
      ]);
    });

    test("each of several @ClusterCron on one method is a schedule", async () => {
      const names = new Set<string>();
      class Jobs {
        run({ name }: { name: string }) {
          names.add(name);
        }
      }
      decorate(Jobs, "run", ...["a", "b"].map((name) => ClusterCron(EVERY_SECOND, { name })));
      await start([await conclave()], [Jobs]);
      await expect.poll(() => [...names].sort(), PATIENT).toEqual(["a", "b"]);
    });

    test.each([
      { stored: "Jobs.run", options: [undefined] },
      { stored: "Jobs.run", options: [{ useFactory: () => ({ timezone: "UTC" }) }] },
      { stored: "Jobs.run#2", options: [{ name: "first" }, {}] },
    ])("@ClusterCron without a name fails the start, and names $stored", async (row) => {
      class Jobs {
        run() {}
      }
      decorate(Jobs, "run", ...row.options.map((each) => ClusterCron(EVERY_SECOND, each as never)));
      await expect(start([await conclave()], [Jobs])).rejects.toThrow(`{ name: "${row.stored}" }`);
    });

    test("@Lock, @OnLeader and @ClusterCron build their options from providers, once each", async () => {
      class Config {
        readonly podName = "worker-0";
      }
      let factoryCalls = 0;
      const injected = <Options>(optionsOf: (podName: string) => Options) => ({
        inject: [Config],
        useFactory: async ({ podName }: Config) => {
          factoryCalls += 1;
          return optionsOf(podName);
        },
      });
      const client = await clients.connect();
      const scheduleNames = new Set<string>();
      class Orders {
        async ship() {
          const { held } = await client.locks.query("shipping");
          return held.map(({ owner }) => owner?.label);
        }
        work(term: Term) {
          return term.until();
        }
        report({ name }: { name: string }) {
          scheduleNames.add(name);
        }
      }
      const lockOptions = injected((label) => ({ label }));
      const electionOptions = injected((value) => ({ value }));
      const cronOptions = injected((podName) => ({ name: `report of ${podName}` }));
      decorate(Orders, "ship", Lock("shipping", lockOptions));
      decorate(Orders, "work", OnLeader("orders", electionOptions));
      decorate(Orders, "report", ClusterCron(EVERY_SECOND, cronOptions));
      const app = await start([ConclaveModule.forRoot({ client })], [Orders, Config]);

      const orders = app.get(Orders);
      expect(await Promise.all([orders.ship(), orders.ship()])).toEqual([
        ["worker-0"],
        ["worker-0"],
      ]);
      const leader = async () => (await client.election("orders").leader())?.text;
      await expect.poll(leader, PATIENT).toBe("worker-0");
      await expect.poll(() => [...scheduleNames], PATIENT).toEqual(["report of worker-0"]);
      expect(factoryCalls).toBe(3);
    });

    test("@OnLeader campaigns again after an error, and ends before the providers are shut down", async () => {
      const warned = warnings();
      const events: string[] = [];
      class Billing {
        async work(term: Term) {
          if (events.push("elected") < 3) throw new Error("the database is unreachable");
          await new Promise((resolve) => term.signal.addEventListener("abort", resolve));
          events.push("ended");
        }
        onApplicationShutdown() {
          events.push("shut down");
        }
      }
      decorate(Billing, "work", OnLeader("billing"));
      const app = await start([await conclave()], [Billing]);
      await expect.poll(() => events.length, PATIENT).toBe(3);
      await app.close();
      expect(events.slice(3)).toEqual(["ended", "shut down"]);
      expect(warned()).toEqual([expect.stringContaining("the database is unreachable")]);
    });
  },
  { sizes: [1] },
);
