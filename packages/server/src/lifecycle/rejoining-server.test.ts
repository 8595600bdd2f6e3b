// @module-tag membership
// @module-tag needs/node

import { expect, test } from "vitest";
import type { ServerOptions } from "../config/options.ts";
import { MemberRejected, REPLACED_DIRECTORY } from "../member/peers/introduction.ts";
import { silentLogger } from "../observe/logger.ts";
import { type RejoinableServer, RejoiningServer } from "./rejoining-server.ts";

const rejectedServer = (): RejoinableServer => ({
  clientUrls: [],
  peerUrls: [],
  metricsUrls: [],
  clientHttpUrls: [],
  ready: new Promise(() => {}),
  failed: Promise.resolve(new MemberRejected(1n, REPLACED_DIRECTORY)),
  refusedBlank: 1n,
  close: async () => {},
  [Symbol.asyncDispose]: async () => {},
});

test.concurrent.each([
  { initialClusterState: "new", discoverySrv: undefined, next: "new" },
  { initialClusterState: "existing", discoverySrv: undefined, next: "existing" },
  { initialClusterState: "new", discoverySrv: "example.com", next: "existing" },
] as const)(
  "a rejected member that cannot join next tries $next, if its state is $initialClusterState and its domain $discoverySrv",
  async ({ initialClusterState, discoverySrv, next }) => {
    const states: ServerOptions["initialClusterState"][] = [];
    const third = Promise.withResolvers<void>();
    const start = async (options: ServerOptions): Promise<RejoinableServer> => {
      states.push(options.initialClusterState);
      if (states.length === 1) return rejectedServer();
      if (states.length === 3) third.resolve();
      throw new Error("no leader answers");
    };
    const options = { initialClusterState, discoverySrv };
    const warnings: string[] = [];
    const logger = { ...silentLogger, warn: (text: string) => void warnings.push(text) };
    await using _ = await RejoiningServer.start(options, { kind: "memory" }, logger, start);
    await third.promise;
    expect(states).toEqual([initialClusterState, "existing", next]);
    // Only a restart lets it be a founder again.
    expect(warnings[1]?.includes("restart this member")).toBe(next !== initialClusterState);
  },
);
