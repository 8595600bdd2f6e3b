import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ServerKind } from "../../support/member-process.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { startRedis } from "../../support/redis-process.ts";
import { redisServer, type Tool } from "../../support/tools.ts";
import type { BenchServer } from "./row.ts";

/** A cluster. Both kinds sync the log to the disk before they respond. */
export function member(kind: ServerKind, tool: Tool, members: 1 | 3 = 1) {
  return async (): Promise<BenchServer | null> => {
    if (!tool.present) return null;
    const deployment = await ProcessCluster.start({ kind, members, dataPlace: tmpdir() });
    return {
      address: deployment.endpoints.join(),
      pids: deployment.members.map(({ pid }) => pid),
      [Symbol.asyncDispose]: () => deployment[Symbol.asyncDispose](),
    };
  };
}

/** A Redis server whose append-only file is synced every second, or before each response. */
export function redis(appendfsync: "everysec" | "always") {
  return async (): Promise<BenchServer | null> => {
    if (!redisServer.present) return null;
    const directory = await mkdtemp(join(tmpdir(), "bench-redis-"));
    const server = await startRedis([
      ...["--dir", directory, "--appendonly", "yes", "--appendfsync", appendfsync],
    ]);
    return {
      address: `127.0.0.1:${server.port}`,
      pids: [server.pid],
      async [Symbol.asyncDispose]() {
        await server[Symbol.asyncDispose]();
        await rm(directory, { recursive: true, force: true });
      },
    };
  };
}
