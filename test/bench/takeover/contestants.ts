import { execFileSync } from "node:child_process";
import { chown, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { connect } from "@conclave/client";
import { Redis } from "ioredis";
import Redlock from "redlock";
import { freePorts } from "../../support/free-ports.ts";
import type { ServerKind } from "../../support/member-process.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { RunningCommand } from "../../support/run-command.ts";
import {
  conclaveServer,
  etcdServer,
  postgresql,
  redisServer,
  type Tool,
} from "../../support/tools.ts";
import { redis } from "../sdk/servers.ts";

const holderFile = fileURLToPath(new URL("holder.ts", import.meta.url));
const WAIT_MS = 60_000;

/** A running lock server. */
export interface LockService extends AsyncDisposable {
  /** Starts a process that prints "held" when it has the lock with this number. */
  startHolder(lock: number, ttlMs: number): RunningCommand;
  /** Waits for the lock. */
  acquire(lock: number): Promise<unknown>;
}

export interface Contestant {
  readonly title: string;
  readonly tool: Tool;
  /** Whether a takeover waits for the TTL. */
  readonly isSlow: boolean;
  start(): Promise<LockService>;
}

const holder = (kind: string, addresses: string) => (lock: number, ttlMs: number) =>
  new RunningCommand(process.execPath, [holderFile, kind, addresses, `lock-${lock}`, `${ttlMs}`]);

export function cluster(kind: ServerKind, members: 1 | 3, mode: "fast" | "lease"): Contestant {
  return {
    title: kind === "etcd" ? "etcd" : `Conclave, ${mode === "fast" ? "fast failover" : "lease"}`,
    tool: kind === "etcd" ? etcdServer : conclaveServer,
    isSlow: mode === "lease",
    async start() {
      const deployment = await ProcessCluster.start({ kind, members, dataPlace: tmpdir() });
      const client = await connect(deployment.endpoints);
      return {
        startHolder: holder(mode, deployment.endpoints.join()),
        acquire: async (lock) =>
          (await client.locks.acquire(`lock-${lock}`, { timeout: WAIT_MS })).assert(),
        async [Symbol.asyncDispose]() {
          await client.close();
          await deployment[Symbol.asyncDispose]();
        },
      };
    },
  };
}

export const redlock: Contestant = {
  title: "redlock",
  tool: redisServer,
  isSlow: true,
  async start() {
    const server = (await redis("everysec")())!;
    const client = new Redis(`redis://${server.address}`);
    const locks = new Redlock([client], { retryCount: 10_000, retryDelay: 10, retryJitter: 5 });
    return {
      startHolder: holder("redlock", server.address),
      acquire: (lock) => locks.acquire([`lock-${lock}`], WAIT_MS),
      async [Symbol.asyncDispose]() {
        client.disconnect();
        await server[Symbol.asyncDispose]();
      },
    };
  },
};

export const advisoryLock: Contestant = {
  title: "PostgreSQL advisory lock",
  tool: postgresql,
  isSlow: false,
  async start() {
    const program = (name: string) => join(dirname(postgresql.path), name);
    const directory = await mkdtemp(join(tmpdir(), "bench-postgresql-"));
    // PostgreSQL refuses to run as root.
    const idOf = (flag: string) => Number(execFileSync("id", [flag, "postgres"]));
    const user = process.getuid?.() === 0 ? { uid: idOf("-u"), gid: idOf("-g") } : null;
    if (user !== null) await chown(directory, user.uid, user.gid);
    const run = (name: string, ...args: string[]) =>
      execFileSync(program(name), ["-D", directory, ...args], {
        ...user,
        cwd: "/",
        stdio: "ignore",
      });
    const [port] = await freePorts(1);
    run("initdb", "--no-sync", "--auth=trust", "--username=postgres");
    run("pg_ctl", "start", "--wait", "-o", `-p ${port} -h 127.0.0.1 -k ${directory}`);
    const stop = () => void run("pg_ctl", "stop", "--mode=immediate");
    process.once("exit", stop);
    const psql = () =>
      new RunningCommand(program("psql"), ["-XAt", `postgresql://postgres@127.0.0.1:${port}`]);
    const waiter = psql();
    return {
      startHolder(lock) {
        const session = psql();
        session.write(`select 'held', pg_advisory_lock(${lock});\n`);
        return session;
      },
      acquire(lock) {
        waiter.write(`select ${lock}, pg_advisory_lock(${lock});\n`);
        return waiter.waitForOutput((stdout) => stdout.endsWith(`${lock}|\n`), WAIT_MS);
      },
      async [Symbol.asyncDispose]() {
        await waiter[Symbol.asyncDispose]();
        process.off("exit", stop);
        stop();
        await rm(directory, { recursive: true, force: true });
      },
    };
  },
};
