// @module-tag docs
// @module-tag shutdown
// @module-tag needs/processes
// @module-tag ci

/**
 * Runs each program of the manual and the examples while its callbacks fail for five seconds, and
 * then stops it with SIGTERM. A new program is run unless bad-day-programs.ts says why it is not.
 */
import { readFileSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, createClient } from "@conclave/client";
import { startTestServer } from "@conclave/testing";
import pg from "pg";
import ts from "typescript";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { root } from "../../scripts/commands.ts";
import { freePorts } from "../support/free-ports.ts";
import { type PostgresProcess, startPostgres } from "../support/postgres-process.ts";
import { RunningCommand } from "../support/run-command.ts";
import { builtClient, conclaveServer, missingOf, postgresql } from "../support/tools.ts";
import { allPrograms, matches, NOT_RUN, type Program } from "./bad-day-programs.ts";
import { onSources } from "./examples.ts";

/** Only detects a hang. */
const PATIENCE_MS = 150_000;
/** The default of Kubernetes. No program states a shorter limit. */
const STOP_MS = 30_000;
/** Programs that start at once. More would starve the members, so that first calls time out. */
const STARTING_MAX = 4;
const OUTAGE = new URL("bad-day-outage.mjs", import.meta.url).href;
const FEEDS = "examples/sharded-feeds/worker.mjs";

vi.setConfig({ testTimeout: 2 * PATIENCE_MS, maxConcurrency: 32 });

/** What a reader changes to turn a code block into a service. */
const EDITS: readonly (readonly [RegExp, string])[] = [
  [/AbortSignal\.timeout\(.*\/\/ ends this example.*/, "closeOnSignals(client).signal;"],
  [/^.*\/\/ ends this example$/gm, ""],
  [/^await (worker\.close|tenants\.removeIds)\(.*/ms, ""],
  [/^import { conclave } from .*/m, "const conclave = client;"],
  [/^export const conclave = .*/m, "$&\ncloseOnSignals(conclave);"],
  [/^export function startBackground/m, "startBackground();\n$&"],
  [
    /^export class AppModule {}/m,
    `$&
    import { NestFactory } from "@nestjs/core";
    (await NestFactory.createApplicationContext(AppModule)).enableShutdownHooks();`,
  ],
  [/0\.0\.0\.0:/, "127.0.0.1:"],
];

/** Adds the client and the shutdown that the guides take for granted, if the block has none. */
function serviceOf(block: string, endpoint: string): string {
  let source = EDITS.reduce((text, [pattern, by]) => text.replace(pattern, by), block);
  if (!source.includes("ConclaveModule")) {
    if (!source.includes("closeOnSignals(")) {
      const after = /^const client = [^;]*;$|^(?![\s\S]*const client = )/m;
      source = source.replace(after, "$&\ncloseOnSignals(client);\n");
    }
    if (!source.includes("const client = ")) {
      source = `import { createClient } from "conclave/client";
        const client = createClient("http://127.0.0.1:2379");\n${source}`;
    }
    if (!source.includes("import { closeOnSignals }")) {
      source = `import { closeOnSignals } from "conclave/client/shutdown";\n${source}`;
    }
  }
  const compilerOptions = {
    target: ts.ScriptTarget.ES2022,
    module: ts.ModuleKind.ESNext,
    experimentalDecorators: true,
  };
  const addressed = onSources(source).replaceAll("http://127.0.0.1:2379", endpoint);
  return ts.transpileModule(addressed, { compilerOptions }).outputText;
}

/** Sends SIGTERM, and expects the process to end in order and to leave no session behind. */
async function expectToStop(child: RunningCommand, client: Client): Promise<void> {
  expect(child.running).toBe(true);
  child.kill("SIGTERM");
  const { code, signal, stderr } = await child.result(STOP_MS);
  expect([0, "SIGTERM"], stderr).toContain(signal ?? code);
  expect(stderr).not.toContain("CONCLAVE_SHUTDOWN");
  expect(await client.leases.list()).toEqual([]);
}

const programs = allPrograms();

test.each(NOT_RUN)("the exception for $file ($reason) applies to a program", (exception) => {
  expect(programs.some((program) => matches(exception, program))).toBe(true);
});

test("PM2 and Kubernetes get the time that the guide to shutdowns recommends", () => {
  const numberIn = (guide: string, pattern: RegExp) =>
    Number(pattern.exec(readFileSync(join(root, `docs/guides/${guide}.md`), "utf8"))?.[1]);
  const seconds = numberIn("shutdown", /allow (\d+) s/);
  expect(numberIn("hosts", /kill_timeout: (\d+)_000/)).toBeGreaterThanOrEqual(seconds);
  expect(numberIn("hosts", /terminationGracePeriodSeconds: (\d+)/)).toBeGreaterThanOrEqual(
    seconds + numberIn("hosts", /sleep: { seconds: (\d+)/),
  );
});

const missing = missingOf([builtClient, conclaveServer]);
describe.skipIf(missing !== "").concurrent(`after an outage of five seconds${missing}`, () => {
  let directory = "";
  let postgres: PostgresProcess;
  beforeAll(async () => {
    // Inside this directory, so that the programs resolve the same packages as this file.
    directory = await mkdtemp(join(import.meta.dirname, "run-"));
    // Before the programs, because it blocks this process, in which their members run.
    if (postgresql.present) postgres = await startPostgres();
  }, PATIENCE_MS);
  afterAll(async () => {
    await rm(directory, { recursive: true, force: true });
    await postgres?.[Symbol.asyncDispose]();
  }, PATIENCE_MS);

  async function commandOf({ file, title, source }: Program, endpoint: string) {
    if (!file.endsWith(".md")) return [join(root, file), "ada", endpoint];
    const path = join(directory, `${title.replaceAll(/\W/g, "-")}.mjs`);
    await writeFile(path, serviceOf(source, endpoint));
    return [path];
  }

  const others = [...NOT_RUN, { file: FEEDS }];
  const started: Promise<void>[] = [];
  for (const program of programs.filter((each) => !others.some((other) => matches(other, each)))) {
    test(`${program.title} recovers, and stops at SIGTERM`, async ({ onTestFinished }) => {
      const { promise, resolve: onStarted } = Promise.withResolvers<void>();
      onTestFinished(() => onStarted());
      started.push(promise);
      await started.at(-1 - STARTING_MAX);

      await using server = await startTestServer();
      await using client = createClient(server.endpoint, { timeout: PATIENCE_MS });
      const [peerPort] = await freePorts(1); // for a program that is its own cluster
      const env = { ...process.env, NAME: "ada", CLUSTER: `ada=http://127.0.0.1:${peerPort}` };
      const args = ["--import", OUTAGE, ...(await commandOf(program, server.endpoint))];
      await using child = new RunningCommand(process.execPath, args, { env });
      await child.waitForOutput(/^outage$/m, PATIENCE_MS);
      onStarted();
      await child.waitForOutput(/^recovered$/m, PATIENCE_MS);
      await expectToStop(child, client);
    });
  }

  test.skipIf(!postgresql.present)(
    `${FEEDS} continues with its real database, and stops at SIGTERM${missingOf([postgresql])}`,
    async () => {
      await using server = await startTestServer();
      const options = { namespace: "sharded-feeds/", timeout: PATIENCE_MS };
      await using client = createClient(server.endpoint, options);
      await client.shards("feeds").setIds(["acme"]);
      async function query(text: string) {
        const database = new pg.Client(postgres.url);
        await database.connect();
        return database.query(text).finally(() => database.end());
      }
      async function untilItAdvances(): Promise<void> {
        const count = async () => (await query("SELECT FROM example_entries")).rowCount!;
        const before = await count();
        await vi.waitUntil(async () => !child.running || (await count()) > before, {
          timeout: PATIENCE_MS,
          interval: 500,
        });
      }
      const main = readFileSync(join(root, "examples/sharded-feeds/main.mjs"), "utf8");
      const tables = main.match(/CREATE TABLE [^;`]*/g)!.join(";");
      await query(`${tables}; INSERT INTO example_feeds (id) VALUES ('acme')`);

      const env = { ...process.env, DATABASE_URL: postgres.url };
      const args = [join(root, FEEDS), "ada", server.endpoint];
      await using child = new RunningCommand(process.execPath, args, { env });
      await untilItAdvances();
      await postgres.restart(() => sleep(5_000));
      await untilItAdvances();
      await expectToStop(child, client);
    },
  );
});
