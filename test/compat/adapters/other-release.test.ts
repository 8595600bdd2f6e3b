// @module-tag compatibility
// @module-tag needs/node

import type { Client, createClient } from "@conclave/client";
import { registerGrpcResolver } from "@conclave/client/grpc-js";
import { nodeCronCoordinator } from "@conclave/client/node-cron";
import { expressRateLimitStore } from "@conclave/client/rate-limit";
import { Redlock, RedlockV4 } from "@conclave/client/redlock";
import { closeOnSignals } from "@conclave/client/shutdown";
import { webLocks } from "@conclave/client/web-locks";
import { expect, test } from "vitest";
import { connected } from "../../../packages/client/src/integrations/adapters/nestjs-lifecycle.ts";
import { releaseIndex } from "../../support/releases.ts";
import { loadSdk } from "../golden/released-sdk.ts";

const ADAPTERS: Record<string, (client: Client) => unknown> = {
  Redlock: (client) => new Redlock([client]),
  RedlockV4: (client) => new RedlockV4([client]),
  ConclaveModule: (client) => connected({ client }),
  nodeCronCoordinator: (client) => nodeCronCoordinator(client),
  expressRateLimitStore: (client) => expressRateLimitStore(client),
  webLocks: (client) => webLocks(client),
  registerGrpcResolver: (client) => registerGrpcResolver(client),
  closeOnSignals: (client) => closeOnSignals(client),
};

const released = loadSdk(releaseIndex.pathOf("1.1.0", "sdk.cjs.gz"));
const create: typeof createClient = Reflect.get(released, "createClient");

test.each(Object.entries(ADAPTERS))("%s refuses the client of another release", async (_, use) => {
  await using client = create("127.0.0.1:1"); // It never connects.
  await expect(async () => use(client)).rejects.toThrow(
    /is from conclave \d.*, but its client is from an earlier release; import both/,
  );
});
