// @module-tag docs
// @module-tag needs/node
// @module-tag slow
// @module-tag needs/servers

import { readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { freePorts } from "../test/support/free-ports.ts";
import { ProcessCluster } from "../test/support/process-cluster.ts";
import { isQuick } from "../test/support/quick.ts";
import { runCommand } from "../test/support/run-command.ts";
import {
  builtClient,
  bun,
  conclaveServer,
  deno,
  etcdServer,
  missingOf,
  type Tool,
} from "../test/support/tools.ts";

const fileOf = (path: string) => fileURLToPath(new URL(path, import.meta.url));

/** A JavaScript runtime, and the arguments with which it runs an example. */
interface Runtime {
  readonly tool: Tool;
  readonly args: readonly string[];
}

const node: Runtime = { tool: { name: "node", path: process.execPath, present: true }, args: [] };
const otherRuntimes: readonly Runtime[] = [
  { tool: bun, args: [] },
  { tool: deno, args: ["run", "--allow-all", "--node-modules-dir=manual"] },
];

/** Runs an example as its README describes, and returns its output. Its standard error must match `warnings`. */
async function run(
  example: string,
  endpoints: readonly string[] | null,
  { tool, args }: Runtime = node,
  warnings = /^$/,
  variables: NodeJS.ProcessEnv = {},
): Promise<string[]> {
  const env = { ...process.env, ...variables, CONCLAVE_ENDPOINTS: endpoints?.join(",") ?? "" };
  const { code, stdout, stderr } = await runCommand(
    tool.path,
    [...args, fileOf(`${example}/main.mjs`)],
    { env, timeoutMs: 100_000 },
  );
  expect({ code, stderr }, stdout).toEqual({ code: 0, stderr: expect.stringMatching(warnings) });
  return stdout.trim().split("\n");
}

function expectFleet(lines: readonly string[]): void {
  const leaders = lines.flatMap((line) => /^(\w+) leads, fence (\d+)$/.exec(line) ?? []);
  const [, first, firstFence, , second, secondFence] = leaders;
  expect(lines).toContain(`${first} was killed`);
  expect(second).not.toBe(first);
  expect(secondFence! > firstFence!).toBe(true);
  expect(lines.at(-1)).toMatch(/^the work continues/);
}

function suite(endpoints: () => readonly string[] | null): void {
  test.concurrent("a fleet elects a leader, and another with a higher fence when it is killed", async () => {
    expectFleet(await run("leader-fleet", endpoints()));
  }, 120_000);

  test.concurrent("a holder that was paused for too long is refused by the resource and by the store", async () => {
    const lines = await run(
      "fenced-section",
      endpoints(),
      node,
      /^.*CONCLAVE_SESSION_LOST.*\n.*\n$/,
    );
    const outcome = (start: string) => lines.find((line) => line.startsWith(start));
    expect(outcome("quick writes to the resource")).toMatch(/: accepted$/);
    expect(outcome("quick writes to the store")).toMatch(/: accepted$/);
    expect(outcome("slow writes to the resource")).toMatch(/: refused$/);
    expect(outcome("slow writes to the store")).toMatch(/refused: lock "account\/42" was lost/);
    expect(lines.at(-1)).toBe("the resource holds: written by quick");
  }, 120_000);
}

const missing = missingOf([builtClient, conclaveServer]);
describe.skipIf(missing !== "")(`examples with an embedded server${missing}`, () => {
  suite(() => null);
});

test.skipIf(isQuick || missing !== "")(
  `workers that form their own cluster replace a leader that lost its data (runs in the contract suite)${missing}`,
  async () => {
    const ports = { PEER_PORTS: (await freePorts(3)).join() };
    const lines = await run("worker-cluster", null, node, /"this member lost its data;/, ports);
    const leaders = lines.flatMap((line) => /^(.*) leads/.exec(line)?.[1] ?? []);
    expect(new Set(leaders).size).toBeGreaterThan(1);
    expect(lines.filter((line) => line === `${leaders[0]} has joined`)).toHaveLength(2);
  },
  120_000,
);

test("the guide to workers contains the example's program", async () => {
  const guide = await readFile(fileOf("../docs/guides/workers-as-cluster.md"), "utf8");
  expect(guide).toContain(await readFile(fileOf("worker-cluster/worker.mjs"), "utf8"));
});

const missingForEtcd = missingOf([builtClient, etcdServer]);
describe.skipIf(missingForEtcd !== "")(`examples on etcd${missingForEtcd}`, () => {
  let etcd: ProcessCluster | undefined;
  beforeAll(async () => {
    etcd = await ProcessCluster.start({ kind: "etcd" });
  }, 120_000);
  afterAll(() => etcd?.[Symbol.asyncDispose]());
  suite(() => etcd!.endpoints);

  for (const runtime of otherRuntimes) {
    const { tool } = runtime;
    test.skipIf(!tool.present)(
      `a fleet elects its leaders on ${tool.name}, too${missingOf([tool])}`,
      async () => expectFleet(await run("leader-fleet", etcd!.endpoints, runtime)),
      120_000,
    );
  }
});
