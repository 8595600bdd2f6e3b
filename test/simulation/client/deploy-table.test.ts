// @module-tag shutdown
// @module-tag needs/cpu

/**
 * Shuts down every kind of program. The outcomes are kept in deploy-table/, so that a change to the
 * shutdown shows in the diff. `-u` updates them.
 */
import { Client } from "@conclave/client";
import { simulate } from "@conclave/testing";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { closeDuringHang, HANGING_PROGRAMS } from "./deploy-during-hang.ts";
import { CURRENT_NEST_SDK, NEST_HOLDERS, nestHost } from "./deploy-nest-host.ts";
import { tableOf, textOf } from "./deploy-outcomes.ts";
import {
  ACTIVITIES,
  type Cell,
  CHECKS,
  deploy,
  HOLDERS,
  type Host,
  NESTED_ACTIVITIES,
  type Outcome,
  plainHost,
} from "./deploy-programs.ts";

const OPTIONS = { timeout: 300_000 };

beforeEach(() => void vi.spyOn(process, "emitWarning").mockReturnValue());
afterEach(() => vi.restoreAllMocks());

function cellsOf(holder: Cell["holder"], byName: object): readonly Cell[] {
  const activities = Object.keys(byName) as Cell["activity"][];
  const hasSignal = ({ activity, check }: Cell) =>
    check === "inner" ? activity !== "works" : check === "none" || holder !== "request";
  return activities
    .flatMap((activity) => CHECKS.map((check) => ({ holder, activity, check })))
    .flatMap((cell) => [true, false].map((fits) => ({ ...cell, fits })))
    .filter(hasSignal);
}

/** The cells share a cluster, each in its own namespace. */
async function outcomesOf(
  cells: readonly Cell[],
  hostOf: (client: Client, cell: Cell) => Host | Promise<Host>,
): Promise<Outcome[]> {
  await using sim = await simulate({ members: 1, seed: 1 });
  const deploys: (() => Promise<Outcome>)[] = [];
  for (const [at, cell] of cells.entries()) {
    const options = { namespace: `${at}/` };
    const host = await hostOf(sim.clientOfType(Client, options), cell);
    const other = sim.client(options);
    deploys.push(() => deploy(sim, host, other, cell));
  }
  return await sim.run(() => Promise.all(deploys.map((start) => start())));
}

async function expectTable(
  name: string,
  cells: readonly Cell[],
  outcomes: readonly Outcome[],
): Promise<void> {
  const rows = cells.map(({ holder, activity, check, fits }, at) => [
    holder,
    activity,
    check,
    `${fits}`,
    textOf(outcomes[at]!),
  ]);
  const heading = ["holder", "activity", "checks", "fits", "outcome"];
  const table = tableOf([10, 22, 8, 7], [heading, ...rows]);
  await expect(table).toMatchFileSnapshot(`deploy-table/${name}.txt`);
}

test.each(Object.keys(HOLDERS) as Cell["holder"][])(
  "a deploy of a %s has the outcomes of its table",
  OPTIONS,
  async (holder) => {
    const cells = cellsOf(holder, ACTIVITIES);
    await expectTable(holder, cells, await outcomesOf(cells, plainHost));
  },
);

test(
  "a deploy treats a section alike, whether acquire or request has opened it",
  OPTIONS,
  async () => {
    const holders = ["lock", "leader", "once", "queue"] as const;
    const cells = holders
      .flatMap((holder) => cellsOf(holder, NESTED_ACTIVITIES))
      .filter(({ check }) => check === "none" || check === "lost");
    await expectTable("acquire", cells, await outcomesOf(cells, plainHost));
  },
);

test(
  "a deploy in Nest ends the decorated methods before the database closes",
  OPTIONS,
  async () => {
    const { works, "takes locks": takes, "waits for a lock": waits } = ACTIVITIES;
    const { "acquires, then locks": acquires } = NESTED_ACTIVITIES;
    const activities = {
      works,
      "takes locks": takes,
      "waits for a lock": waits,
      "acquires, then locks": acquires,
    };
    // A shard is stopped like a leader, and Nest waits for a request however long it takes.
    const isTelling = ({ holder, check, fits }: Cell) => {
      if (holder === "request") return fits && check === "none";
      if (holder === "schedule") return fits ? check === "signal" : check !== "inner";
      return !fits && (holder === "leader" ? check !== "inner" : check === "lost");
    };
    const cells = NEST_HOLDERS.flatMap((holder) => cellsOf(holder, activities)).filter(isTelling);
    const outcomes = await outcomesOf(cells, (client, cell) =>
      nestHost(CURRENT_NEST_SDK, client, cell),
    );
    await expectTable("nest", cells, outcomes);
  },
);

test("while the cluster hangs, a shutdown waits only for the program's work", OPTIONS, async () => {
  const durationsMs = await closeDuringHang(Client);
  const rows = Object.keys(HANGING_PROGRAMS).map((name, at) => [
    name,
    `${(durationsMs[at]! / 1_000).toFixed(1)} s`,
  ]);
  const table = tableOf([44], [["program", "duration"], ...rows]);
  await expect(table).toMatchFileSnapshot("deploy-table/hanging-cluster.txt");
});
