import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { freePorts } from "../../support/free-ports.ts";
import type { ServerKind } from "../../support/member-process.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { startRedis } from "../../support/redis-process.ts";
import { RunningCommand } from "../../support/run-command.ts";
import { redisServer, type Tool } from "../../support/tools.ts";
import type { BenchServer } from "./row.ts";

/** A cluster. Both kinds sync the log to the disk before they respond. */
export function member(
  kind: ServerKind,
  tool: Tool,
  members: 1 | 3 = 1,
  command?: readonly string[],
) {
  return async (): Promise<BenchServer | null> => {
    if (!tool.present) return null;
    const deployment = await ProcessCluster.start({ kind, members, command, dataPlace: tmpdir() });
    return {
      address: deployment.endpoints.join(),
      pids: deployment.members.map(({ pid }) => pid),
      [Symbol.asyncDispose]: () => deployment[Symbol.asyncDispose](),
    };
  };
}

/** Independent Redis servers whose append-only files are synced every second, or before each response. */
export function redis(appendfsync: "everysec" | "always", count: 1 | 3 = 1) {
  return async (): Promise<BenchServer | null> => {
    if (!redisServer.present) return null;
    const directory = await mkdtemp(join(tmpdir(), "bench-redis-"));
    const start = async () =>
      startRedis([
        ...["--dir", await mkdtemp(join(directory, "server-"))],
        ...["--appendonly", "yes", "--appendfsync", appendfsync],
      ]);
    const servers = await Promise.all(Array.from({ length: count }, start));
    return serverOf(servers.map(({ port }) => `127.0.0.1:${port}`).join(), servers, directory);
  };
}

/** The processes of `locks/floor-server.ts`. The address is the leader's port. */
export function floor(count: 1 | 3) {
  return async (): Promise<BenchServer> => {
    const directory = await mkdtemp(join(tmpdir(), "bench-floor-"));
    const program = fileURLToPath(new URL("../locks/floor-server.ts", import.meta.url));
    const start = async (role: string, port: string, ...followers: readonly string[]) => {
      const args = [program, role, port, join(directory, port), ...followers];
      const server = new RunningCommand(process.execPath, args);
      process.once("exit", () => server.kill("SIGKILL"));
      await server.waitForOutput(/ready/, 60_000);
      return server;
    };
    const [port = "", ...others] = (await freePorts(count)).map(String);
    const followers = await Promise.all(others.map((other) => start("follower", other)));
    return serverOf(port, [await start("leader", port, ...others), ...followers], directory);
  };
}

function serverOf(
  address: string,
  processes: readonly (AsyncDisposable & { readonly pid: number })[],
  directory: string,
): BenchServer {
  return {
    address,
    pids: processes.map(({ pid }) => pid),
    async [Symbol.asyncDispose]() {
      for (const each of processes) await each[Symbol.asyncDispose]();
      await rm(directory, { recursive: true, force: true });
    },
  };
}
