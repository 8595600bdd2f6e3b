/** The stores of docs/guides/fence-other-stores.md, each as a new server on loopback. */
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { userInfo } from "node:os";
import { join } from "node:path";
import { expect } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { freePorts } from "../../support/free-ports.ts";
import { startRedis } from "../../support/redis-process.ts";
import { RunningCommand, runCommand } from "../../support/run-command.ts";
import { S3Server } from "../../support/s3-server.ts";
import {
  mariadb,
  mongodb,
  mysql,
  rclone,
  redisServer,
  seaweedfs,
  type Tool,
} from "../../support/tools.ts";

/** Only detects a hang. */
export const PATIENCE_MS = 180_000;

export interface RunningStore {
  readonly server: AsyncDisposable | null;
  /** The whole environment of a program that uses the store. */
  readonly env: NodeJS.ProcessEnv;
}

export interface Store {
  readonly name: string;
  /** The section of the guide. */
  readonly heading: string;
  /** The variable through which the recipe sends its statements. */
  readonly connection: string;
  /** How many statements `changePrice` sends if nothing interferes. */
  readonly statementCount: number;
  /** How many of them precede the one that writes the price. */
  readonly writeIndex: number;
  readonly tools: readonly Tool[];
  start(directory: string): Promise<RunningStore>;
}

async function startServer(
  tool: Tool,
  args: readonly string[],
  log: string,
  ready: RegExp,
): Promise<RunningCommand> {
  const server = new RunningCommand(tool.path, args);
  process.once("exit", () => server.kill("SIGKILL"));
  try {
    await eventually(
      async () => expect(await readFile(log, "utf8")).toMatch(ready),
      PATIENCE_MS / 2,
    );
    return server;
  } catch (error) {
    await server[Symbol.asyncDispose]();
    throw error;
  }
}

async function startMysql(tool: Tool, directory: string): Promise<RunningStore> {
  const [port] = await freePorts(1);
  const [files, log, setup] = [
    join(directory, "files"),
    join(directory, "server.log"),
    join(directory, "setup.sql"),
  ];
  await mkdir(files);
  await writeFile(setup, "CREATE DATABASE shop CHARACTER SET utf8mb4;\n");
  const common = ["--no-defaults", `--user=${userInfo().username}`, `--datadir=${files}`];
  if (tool === mysql) {
    const { code, stderr } = await runCommand(tool.path, [...common, "--initialize-insecure"], {
      timeoutMs: PATIENCE_MS,
    });
    expect(code, stderr).toBe(0);
  }
  const args = [
    ...common,
    tool === mysql ? "--mysqlx=OFF" : "--skip-grant-tables",
    "--bind-address=127.0.0.1",
    `--port=${port}`,
    `--socket=${directory}/server.sock`,
    `--log-error=${log}`,
    `--init-file=${setup}`,
  ];
  const server = await startServer(tool, args, log, /ready for connections/);
  return { server, env: { MYSQL_URL: `mysql://root@127.0.0.1:${port}/shop` } };
}

async function startMongodb(directory: string): Promise<RunningStore> {
  const [port] = await freePorts(1);
  const log = join(directory, "server.log");
  const args = [
    "--bind_ip=127.0.0.1",
    `--port=${port}`,
    "--nounixsocket",
    `--dbpath=${directory}`,
    `--logpath=${log}`,
  ];
  const server = await startServer(mongodb, args, log, /Waiting for connections/);
  return {
    server,
    env: { MONGODB_URL: `mongodb://127.0.0.1:${port}/shop?heartbeatFrequencyMS=${PATIENCE_MS}` },
  };
}

async function startS3(): Promise<RunningStore> {
  const server = await S3Server.start();
  const env = {
    BUCKET: server.remote.replace(":s3:", ""),
    AWS_ENDPOINT_URL: `http://127.0.0.1:${server.port}`,
    AWS_REGION: "us-east-1",
    AWS_ACCESS_KEY_ID: server.environment.RCLONE_S3_ACCESS_KEY_ID,
    AWS_SECRET_ACCESS_KEY: server.environment.RCLONE_S3_SECRET_ACCESS_KEY,
    AWS_EC2_METADATA_DISABLED: "true",
    AWS_CONFIG_FILE: "/dev/null",
    AWS_SHARED_CREDENTIALS_FILE: "/dev/null",
  };
  return { server, env };
}

export const STORES: readonly Store[] = [
  ...[mysql, mariadb].map((tool) => ({
    name: tool.name,
    heading: "MySQL and MariaDB",
    connection: "pool",
    statementCount: 4,
    writeIndex: 2,
    tools: [tool],
    start: (directory: string) => startMysql(tool, directory),
  })),
  {
    name: "SQLite",
    heading: "SQLite",
    connection: "db",
    statementCount: 2,
    writeIndex: 1,
    tools: [],
    start: async (directory) => ({ server: null, env: { SQLITE_FILE: join(directory, "shop") } }),
  },
  {
    name: "MongoDB",
    heading: "MongoDB",
    connection: "orders",
    statementCount: 2,
    writeIndex: 1,
    tools: [mongodb],
    start: startMongodb,
  },
  {
    name: "Redis",
    heading: "Redis",
    connection: "redis",
    statementCount: 2,
    writeIndex: 1,
    tools: [redisServer],
    async start() {
      const server = await startRedis();
      return { server, env: { REDIS_URL: `redis://127.0.0.1:${server.port}` } };
    },
  },
  {
    name: "S3",
    heading: "S3",
    connection: "s3",
    statementCount: 4,
    writeIndex: 3,
    tools: [seaweedfs, rclone],
    start: startS3,
  },
];
