/** A NestJS application as the host of a generated program. */
import type { Client } from "@conclave/client";
import * as adapter from "@conclave/client/nestjs";
import { Module } from "@nestjs/common";
import * as nestCore from "@nestjs/core";
import { type Body, GRACE_MS, HOLDERS, type Holder, type Host } from "./deploy-hosts.ts";

function decoratorOf(holder: Holder): MethodDecorator | null {
  if (holder === "schedule")
    return adapter.ClusterCron("* * * * * *", { name: "report", timezone: "UTC" });
  if (holder === "leader") return adapter.OnLeader("relay");
  return holder === "shard" ? adapter.OnShard("feeds", { count: 1, settle: 0 }) : null;
}

export const isDecorated = (holder: Holder): boolean => decoratorOf(holder) !== null;

/**
 * Call it outside `sim.run`: Nest loads modules, which virtual time does not wait for.
 * @param hasHook whether the application closes the client before its database
 */
export async function nestHost(client: Client, holder: Holder, hasHook: boolean): Promise<Host> {
  const given = Promise.withResolvers<Body>();
  let closeDatabase = (): void => {};
  let hasRun = false;
  class Program {
    async run(signals: Parameters<Body>[0]) {
      if (hasRun) return;
      hasRun = true;
      await (await given.promise)(signals);
    }

    /** Nest calls this when its HTTP server has closed. */
    async onApplicationShutdown() {
      if (hasHook) await client.close({ grace: GRACE_MS });
      closeDatabase();
    }
  }
  const decorator = decoratorOf(holder);
  decorator?.(Program.prototype, "run", Object.getOwnPropertyDescriptor(Program.prototype, "run")!);

  // The module takes the simulated client for one that it has created, and closes it.
  const conclave = await adapter.ConclaveModule.forRoot({ grace: GRACE_MS });
  const others = conclave.providers.filter(({ provide }) => provide !== adapter.CONCLAVE);
  const providers = [...others, { provide: adapter.CONCLAVE, useValue: client }];
  class App {}
  Module({ imports: [{ ...conclave, providers }], providers: [Program] })(App);
  const app = await nestCore.NestFactory.create(App, { logger: false });
  return {
    client,
    async start(body) {
      given.resolve(body);
      await app.init();
      if (decorator === null) await HOLDERS[holder](client, body);
    },
    close(onEnd) {
      closeDatabase = onEnd;
      return app.close();
    },
  };
}
