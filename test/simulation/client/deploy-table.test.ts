// @module-tag shutdown
// @module-tag compatibility
// @module-tag needs/cpu

/**
 * Shuts down every kind of program with the recorded SDKs and with the current one. The outcomes
 * are kept in deploy-table/, so that a change to the shutdown shows in the diff. `-u` updates them.
 */
import { Client } from "@conclave/client";
import { simulate } from "@conclave/testing";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { closeDuringHang, HANGING_PROGRAMS } from "./deploy-during-hang.ts";
import { NEST_HOLDERS, NEST_SDKS, nestHost } from "./deploy-nest-host.ts";
import {
  expectNoRegression,
  LATENCY_MS,
  RELEASES,
  releasedClient,
  tableOf,
  textOf,
} from "./deploy-outcomes.ts";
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

const SDKS = [...RELEASES.map(releasedClient), Client];
const SDK_NAMES = [...RELEASES, "current"];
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
  type: typeof Client,
  hostOf: (client: Client, cell: Cell) => Host | Promise<Host>,
): Promise<Outcome[]> {
  await using sim = await simulate({ members: 1, seed: 1 });
  const deploys: (() => Promise<Outcome>)[] = [];
  for (const [at, cell] of cells.entries()) {
    const options = { namespace: `${at}/` };
    const host = await hostOf(sim.clientOfType(type, options), cell);
    const other = sim.client(options);
    deploys.push(() => deploy(sim, host, other, cell));
  }
  return await sim.run(() => Promise.all(deploys.map((start) => start())));
}

/** Checks a table that has a column for each release. Only a deploy that cut a section may take longer. */
async function expectTable(
  name: string,
  cells: readonly Cell[],
  columns: readonly Outcome[][],
): Promise<void> {
  const rows = cells.map((cell, at) => {
    const outcomes = columns.map((column) => column[at]!);
    expectNoRegression(cell, outcomes, ({ cut, stored }) => cut.length > 0 || stored === "running");
    return [cell.holder, cell.activity, cell.check, `${cell.fits}`, ...outcomes.map(textOf)];
  });
  const heading = ["holder", "activity", "checks", "fits", ...SDK_NAMES];
  const table = tableOf([10, 22, 8, 7, 28, 28, 28], [heading, ...rows]);
  await expect(table).toMatchFileSnapshot(`deploy-table/${name}.txt`);
}

test.each(Object.keys(HOLDERS) as Cell["holder"][])(
  "a deploy of a %s cuts no section and loses no job that a release kept",
  OPTIONS,
  async (holder) => {
    const cells = cellsOf(holder, ACTIVITIES);
    const columns: Outcome[][] = [];
    // The current column was recorded with 0.7.0.
    const isShown = (_: unknown, at: number) => SDK_NAMES[at] !== "0.7.0";
    for (const type of SDKS.filter(isShown)) columns.push(await outcomesOf(cells, type, plainHost));
    const rows = cells.map((cell, at) => {
      const outcomes = columns.map((column) => column[at]!);
      expectNoRegression(cell, outcomes, () => !cell.fits && cell.activity !== "works");
      return [cell.activity, cell.check, `${cell.fits}`, ...outcomes.map(textOf)];
    });
    const heading = ["activity", "checks", "fits", ...SDK_NAMES.filter(isShown)];
    const table = tableOf([22, 8, 7, 28, 28], [heading, ...rows]);
    await expect(table).toMatchFileSnapshot(`deploy-table/${holder}.txt`);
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
    const columns: Outcome[][] = [];
    for (const type of SDKS) columns.push(await outcomesOf(cells, type, plainHost));
    await expectTable("acquire", cells, columns);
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
    const columns: Outcome[][] = [];
    for (const sdk of NEST_SDKS) {
      columns.push(
        await outcomesOf(cells, sdk.Client, (client, cell) => nestHost(sdk, client, cell)),
      );
    }
    await expectTable("nest", cells, columns);
  },
);

test("while the cluster hangs, a shutdown waits only for the program's work", OPTIONS, async () => {
  const columns: number[][] = [];
  for (const type of SDKS) columns.push(await closeDuringHang(type));
  const rows = Object.keys(HANGING_PROGRAMS).map((name, at) => {
    const durationsMs = columns.map((column) => column[at]!);
    // 0.6.0 waited for no call at all.
    const [withoutCalls, current] = [durationsMs[SDK_NAMES.indexOf("0.6.0")]!, durationsMs.at(-1)!];
    expect.soft(current > withoutCalls + LATENCY_MS, name).toBe(name.startsWith("has started"));
    return [name, ...durationsMs.map((ms) => `${(ms / 1_000).toFixed(1)} s`)];
  });
  const table = tableOf([44, 8, 8, 8], [["program", ...SDK_NAMES], ...rows]);
  await expect(table).toMatchFileSnapshot("deploy-table/hanging-cluster.txt");
});
