// @module-tag shutdown
// @module-tag adapters
// @module-tag needs/processes

import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Client, Term } from "@conclave/client";
import { ClusterCron, CONCLAVE, ConclaveModule, OnLeader } from "@conclave/client/nestjs";
import { type INestApplication, Module } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import ts from "typescript";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { EXAMPLE_ADDRESS, programIn } from "../../docs/examples.ts";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";

const GUIDE = "docs/guides/with-your-framework.md";

/** The application from the guide, compiled as the Nest CLI compiles it. */
function compiledApp(address: string, namespace: string): string {
  const here = programIn(GUIDE)
    .source.replaceAll(/from "conclave\/client/g, 'from "@conclave/client')
    .replace(`http://${EXAMPLE_ADDRESS}`, address)
    .replace('namespace: "shop/"', `namespace: ${JSON.stringify(namespace)}`);
  const compilerOptions = {
    target: ts.ScriptTarget.ES2022,
    module: ts.ModuleKind.ESNext,
    experimentalDecorators: true,
    emitDecoratorMetadata: true,
  };
  return ts.transpileModule(here, { compilerOptions }).outputText;
}

describeEachServer(
  "a Nest application",
  (server) => {
    const clients = clientsOf(server);
    let directory = "";
    beforeAll(async () => {
      directory = await mkdtemp(join(import.meta.dirname, "run-"));
    });
    afterAll(() => rm(directory, { recursive: true, force: true }));

    /** A process of the application, as seen from outside. */
    const start = async (name: string): Promise<{ app: INestApplication; url: string }> => {
      const file = join(directory, `${name}.mjs`);
      const [endpoint = ""] = server.deployment.endpoints;
      await writeFile(file, compiledApp(endpoint, clients.namespace));
      const { AppModule } = await import(file);
      const app = await NestFactory.create<INestApplication>(AppModule, { logger: ["error"] });
      onTestFinished(() => app.close());
      await app.listen(0, "127.0.0.1");
      return { app, url: await app.getUrl() };
    };

    test("runs the guide's forms for Observables without a warning, and keeps no lock for a stream", async () => {
      using _log = vi.spyOn(console, "log").mockReturnValue();
      await start("observables");
      const { Checkout } = await import(join(directory, "observables.mjs"));
      const checkout = new Checkout();
      using warn = vi.spyOn(process, "emitWarning");
      expect(await checkout.pay()).toBe("charged with token");
      const events: unknown[] = [];
      for (const room of ["a", "a", "b"]) {
        (await checkout.join(room)).subscribe((event: unknown) => events.push(event));
      }
      checkout.events$.next({ room: "a" });
      expect(events).toEqual([{ room: "a" }, { room: "a" }]);
      expect(warn).not.toHaveBeenCalled();
    });

    test("runs methods under locks, on the leader and on a schedule, and hands over when it is closed", async () => {
      const log = vi.spyOn(console, "log").mockReturnValue();
      onTestFinished(() => log.mockRestore());
      const printed = (text: string) => log.mock.calls.filter(([line]) => line === text).length;
      const [one, two] = [await start("one"), await start("two")];

      // The decorator keeps the route, and serializes the two requests.
      const shipped = await Promise.all(
        [one, two].map(async ({ url }) => (await fetch(`${url}/orders/42/ship`)).text()),
      );
      expect(shipped.sort()).toEqual(["again", "shipped"]);

      await expect.poll(() => printed("leads")).toBe(1);
      await expect.poll(() => printed("report"), { timeout: 10_000 }).toBeGreaterThan(0);

      // The first process started earlier and leads. When it stops, the other takes over.
      const client = await clients.connect();
      await one.app.close();
      await expect.poll(() => printed("leads"), { timeout: 10_000 }).toBe(2);
      await two.app.close();
      expect((await client.locks.query()).held).toEqual([]);
    }, 60_000);

    test("leads after onModuleInit, and after a failed start until its client is closed", async () => {
      const leads = Promise.withResolvers<boolean>();
      class Billing {
        isLoaded = false;
        async onModuleInit() {
          await client.sleep("100ms");
          this.isLoaded = true;
        }
        async onApplicationBootstrap() {
          await leads.promise;
          throw new Error("the start has failed");
        }
        async work(term: Term) {
          leads.resolve(this.isLoaded);
          await term.until();
        }
      }
      const { prototype } = Billing;
      OnLeader("start")(prototype, "work", Object.getOwnPropertyDescriptor(prototype, "work")!);
      class App {}
      const options = { endpoints: server.deployment.endpoints, namespace: clients.namespace };
      Module({ imports: [ConclaveModule.forRoot(options)], providers: [Billing] })(App);
      const client = await clients.connect();
      const app = await NestFactory.create<INestApplication>(App, { logger: false });
      onTestFinished(() => app.get(CONCLAVE).close());

      await expect(app.listen(0, "127.0.0.1")).rejects.toThrow("the start has failed");
      expect(await leads.promise).toBe(true);
      expect(await client.election("start").leader()).not.toBeNull();
      await app.get(CONCLAVE).close();
      expect(await client.election("start").candidates()).toEqual([]);
    }, 60_000);

    test("drains its registrations before it closes its port", async () => {
      const { app } = await start("registered");
      const client: Client = app.get(CONCLAVE);
      const registration = await client.services.register("api", { addr: "10.0.0.5:80" });
      const onPortClosed = vi.fn();
      const drain = vi.spyOn(registration, "drain");
      app.getHttpServer().once("close", () => onPortClosed(drain.mock.settledResults[0]?.type));
      await app.close();
      expect(onPortClosed).toHaveBeenCalledWith("fulfilled");
    }, 60_000);

    test("lets a job that outlasts the grace period finish its section", async () => {
      const events: string[] = [];
      const closing = Promise.withResolvers<void>();
      class Nightly {
        async run() {
          events.push("started");
          await closing.promise;
          await client.sleep(500);
          await client.locks.request("account", async ({ signal }) => {
            await once(signal, "abort"); // The first period has ended.
            await client.locks.request("next", () => client.kv.put("recorded", ""));
            events.push("recorded");
          });
        }
      }
      const descriptor = Object.getOwnPropertyDescriptor(Nightly.prototype, "run")!;
      ClusterCron("* * * * * *", { name: "nightly" })(Nightly.prototype, "run", descriptor);
      class App {}
      const { endpoints } = server.deployment;
      const conclave = ConclaveModule.forRoot({
        endpoints,
        namespace: clients.namespace,
        grace: "5s",
      });
      Module({ imports: [conclave], providers: [Nightly] })(App);
      const app = await NestFactory.createApplicationContext(App, { logger: false });
      const client: Client = app.get(CONCLAVE);
      await expect.poll(() => events, { timeout: 30_000 }).toEqual(["started"]);
      closing.resolve();
      await app.close();
      expect(events).toEqual(["started", "recorded"]);
    }, 60_000);

    test("injects the client, and closes it on shutdown", async () => {
      const { app } = await start("three");
      const client = app.get(CONCLAVE);
      await client.kv.put("greeting", "hello");
      await app.close();
      await expect(client.kv.get("greeting")).rejects.toMatchObject({ code: "CLOSED" });
    }, 60_000);
  },
  { sizes: [1] },
);
