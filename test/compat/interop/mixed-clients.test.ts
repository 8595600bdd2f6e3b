// @module-tag compatibility
// @module-tag needs/processes

import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { seededPrng } from "@conclave/base";
import { chooseSeed, replayCommand } from "@conclave/base/testing";
import { type Client, connect } from "@conclave/client";
import { beforeAll, expect, test } from "vitest";
import { describeEachServer } from "../../support/each-server.ts";
import { buildGoProgram, goWithEtcd } from "../../support/go-program.ts";
import { scaled } from "../../support/scale.ts";
import { etcdctl, pythonEtcd3 } from "../../support/tools.ts";
import { type Contender, ContenderProcess } from "./contender-process.ts";
import { Contest, type Run } from "./contest.ts";
import { EtcdctlContender } from "./etcdctl-contender.ts";
import { type Change, overlaps, type QueueHistory, readHistory } from "./history.ts";
import type { QueueSettings, Recipe } from "./queue-settings.ts";

/** The duration of the run after every contender has had two turns. */
const DURATION_MS = scaled(10_000);
const SEED = chooseSeed(1);
const START_TIMEOUT_MS = 120_000;
/** Killing a holder blocks the others for its TTL. */
const TEST_TIMEOUT_MS = 120_000 + 2 * DURATION_MS;
const pythonProgram = fileURLToPath(new URL("./contender.py", import.meta.url));

interface Programs {
  readonly sdk: string;
  readonly go: string;
}

/** Two SDK contenders, so that they also compete with each other, and one of every other implementation. */
function contenders(settings: QueueSettings, programs: Programs): Contender[] {
  const { recipe, endpoint, name, register, ttlSeconds, holdMs } = settings;
  const process_ = (who: string, file: string, ...before: string[]) =>
    new ContenderProcess(who, file, [
      ...[...before, endpoint, name, register, who, `${ttlSeconds}`, `${holdMs}`],
    ]);
  return [
    process_("sdk-1", process.execPath, programs.sdk, recipe),
    process_("sdk-2", process.execPath, programs.sdk, recipe),
    process_("go", programs.go, recipe === "lock" ? "mutex" : "election"),
    process_("service", programs.go, recipe === "lock" ? "lock-service" : "election-service"),
    process_("python", pythonEtcd3.path, pythonProgram),
    new EtcdctlContender("etcdctl", settings),
  ];
}

/** All changes under a prefix after a revision. */
async function changesSince(client: Client, prefix: string, revision: number): Promise<Change[]> {
  const end = await client.kv.put(`${prefix}end`, "");
  const changes: Change[] = [];
  for await (const event of client.watch({ prefix }, { from: revision + 1 })) {
    if (event.revision >= end.revision) break;
    const { type, keyText: key, text, kv } = event;
    changes.push({ type, key, text, revision: event.revision, createRevision: kv.createRevision });
  }
  return changes;
}

function suite(recipe: Recipe): void {
  describeEachServer(
    `${recipe}s shared with other clients`,
    (server) => {
      let run: Run;
      let history: QueueHistory;
      let who: readonly string[];

      beforeAll(async () => {
        const sdk = join(import.meta.dirname, "contender.ts");
        const go = buildGoProgram("compat/interop/go", "go-contender");
        const [endpoint = ""] = server.deployment.endpoints;
        const space = server.prefix(recipe);
        const [name, register] = [`${space}queue`, `${space}register`];
        const settings = { recipe, endpoint, name, register, ttlSeconds: 3, holdMs: 10 };
        const all = contenders({ ...settings, waitMsMax: 30_000 }, { sdk, go });
        await using contest = new Contest(all, seededPrng(SEED));
        who = all.map(({ reports }) => reports.who);
        await using client = await connect(endpoint);
        const { revision } = await client.kv.getAll({ key: register });
        run = await contest.run(DURATION_MS);
        history = readHistory(await changesSince(client, space, revision), register);
        console.info(summary(run, history, who));
      }, START_TIMEOUT_MS + TEST_TIMEOUT_MS);

      test("there are never two holders, and turns come in the order of create revisions", () => {
        expect(history.violations).toEqual([]);
      });

      test("turns do not overlap in time", () => {
        const found = overlaps(run.turns);
        expect(found, found.join("; ")).toEqual([]);
      });

      test("every contender gets turns, even when holders and waiters are killed", () => {
        expect(run.killed.holders).toBeGreaterThan(0);
        expect(run.killed.waiters).toBeGreaterThan(0);
        const turns = who.map((each) => history.appended.filter((turn) => turn.who === each));
        for (const each of turns) expect(each.length).toBeGreaterThanOrEqual(4);
      });

      test("no waiter is skipped unless it was killed", () => {
        const skipped = history.entries.length - history.appended.length;
        const excused = run.killed.holders + run.killed.waiters + run.losses.length + who.length;
        expect(skipped, run.losses.join("\n")).toBeLessThanOrEqual(excused);
      });

      test("the holders' reports match the server's history", () => {
        const appended = new Map(history.appended.map((turn) => [turn.fence, turn.who]));
        const finished = run.turns.filter(({ releasedAtMs }) => releasedAtMs !== null);
        for (const turn of finished) expect(appended.get(turn.fence)).toBe(turn.who);
        const fences = run.turns.map(({ fence }) => fence);
        expect(new Set(fences).size).toBe(fences.length);
      });
    },
    { sizes: [1], needs: [goWithEtcd, etcdctl, pythonEtcd3] },
  );
}

function summary(run: Run, history: QueueHistory, who: readonly string[]): string {
  const turns = who.map(
    (each) => `${each} ${history.appended.filter((turn) => turn.who === each).length}`,
  );
  const { holders, waiters } = run.killed;
  const losses = run.losses.length === 0 ? "" : `; lost: ${run.losses.join(", ")}`;
  return `turns: ${turns.join(", ")}; killed: ${holders} holders, ${waiters} waiters${losses}; replay with: ${replayCommand(SEED)}`;
}

suite("lock");
suite("election");
