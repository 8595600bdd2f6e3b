/** A NestJS application as the host of a program of the deploy table. */
import { deferred } from "@conclave/base";
import { Client } from "@conclave/client";
import * as adapter from "@conclave/client/nestjs";
import { Module } from "@nestjs/common";
import * as nestCore from "@nestjs/core";
import { loadSdk } from "../../compat/golden/released-sdk.ts";
import { releaseIndex } from "../../support/releases.mjs";
import {
  type Body,
  type Cell,
  GRACE_MS,
  HOLDERS,
  type Host,
  type Signals,
} from "./deploy-programs.ts";

export type NestSdk = typeof adapter & { readonly Client: typeof Client };

export function releasedNestSdk(release: string): NestSdk {
  const file = releaseIndex.pathOf(release, "nestjs.cjs.gz");
  return loadSdk(file, { "@nestjs/core": nestCore }) as unknown as NestSdk;
}

export const CURRENT_NEST_SDK: NestSdk = { ...adapter, Client };

export const NEST_HOLDERS = ["schedule", "leader", "shard", "request"] as const;

function decoratorOf(sdk: NestSdk, holder: Cell["holder"]): MethodDecorator | null {
  if (holder === "schedule") return sdk.ClusterCron("* * * * * *", { timezone: "UTC" });
  if (holder === "leader") return sdk.OnLeader("relay");
  return holder === "shard" ? sdk.OnShard("feeds", { count: 1, settle: 0 }) : null;
}

/** Call it outside `sim.run`: Nest loads modules, which virtual time does not wait for. */
export async function nestHost(
  sdk: NestSdk,
  client: Client,
  { holder }: Pick<Cell, "holder">,
): Promise<Host> {
  const given = deferred<Body>();
  let hooks = { finishRequests: async () => {}, onEnd: () => {} };
  let hasRun = false;
  class Program {
    async run(signals: Signals) {
      if (hasRun) return;
      hasRun = true;
      await (await given.promise)(signals);
    }

    /** Nest calls this when its HTTP server has closed. */
    async onApplicationShutdown() {
      await hooks.finishRequests();
      hooks.onEnd();
    }
  }
  const decorator = decoratorOf(sdk, holder);
  decorator?.(Program.prototype, "run", Object.getOwnPropertyDescriptor(Program.prototype, "run")!);

  // The module takes the simulated client for one that it has created, and closes it.
  const conclave = await sdk.ConclaveModule.forRoot({ grace: GRACE_MS });
  const others = conclave.providers.filter(({ provide }) => provide !== sdk.CONCLAVE);
  const providers = [...others, { provide: sdk.CONCLAVE, useValue: client }];
  class App {}
  Module({ imports: [{ ...conclave, providers }], providers: [Program] })(App);
  const app = await nestCore.NestFactory.create(App, { logger: false });
  return {
    client,
    async start(body) {
      given.resolve(body);
      await app.init();
      if (decorator === null) await HOLDERS[holder].start(client, body);
    },
    close(finishRequests, onEnd) {
      hooks = { finishRequests, onEnd };
      return app.close();
    },
  };
}
