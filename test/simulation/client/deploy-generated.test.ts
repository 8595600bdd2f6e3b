// @module-tag shutdown
// @module-tag compatibility
// @module-tag needs/cpu

/** Shuts generated programs down with the SDK of the last release, and with the current one. */
import { testSeed } from "@conclave/base/testing";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { LAST_RELEASE } from "../../support/releases.mjs";
import { scaled } from "../../support/scale.ts";
import { type Program, programOf, type Step, textOf } from "./deploy-generator.ts";
import { type Trace, tracesOf } from "./deploy-interpreter.ts";
import { CURRENT_NEST_SDK, releasedNestSdk } from "./deploy-nest-host.ts";
import { LATENCY_MS } from "./deploy-outcomes.ts";
import { GRACE_MS } from "./deploy-programs.ts";

const SDKS = [releasedNestSdk(LAST_RELEASE.version), CURRENT_NEST_SDK];
const OPTIONS = { timeout: 300_000 };
const PROGRAMS_PER_BATCH = 50;
const BATCHES = Array.from({ length: scaled(3) }, (_, at) => at);
/** The guide's bounds, as multiples of `grace`. */
const GRACES_MAX = { queue: 4, lock: 4, nest: 3, "nest with hook": 4 };

type Traces = readonly [last: Trace, current: Trace];

beforeEach(() => void vi.spyOn(process, "emitWarning").mockReturnValue());
afterEach(() => vi.restoreAllMocks());

async function compare(programs: readonly Program[]): Promise<Traces[]> {
  const columns: Trace[][] = [];
  for (const sdk of SDKS) columns.push(await tracesOf(sdk, programs));
  return programs.map((_, at) => [columns[0]![at]!, columns[1]![at]!]);
}

const cuts = ({ cut, wasHolding }: Trace): boolean => cut.length > 0 || wasHolding;

/** A program that the last release leaves whole stays whole, and takes no longer. */
function regressionsOf(program: Program, [last, current]: Traces): string[] {
  const found: string[] = [];
  if (cuts(current) && !cuts(last)) found.push(`cuts ${current.cut.join(" ")}`);
  const closedMsMax = cuts(last) ? GRACES_MAX[program.host] * GRACE_MS : last.closedMs;
  if (current.closedMs > closedMsMax + LATENCY_MS) found.push(`takes ${current.closedMs} ms`);
  for (const [signal, atMs] of current.abortedMs) {
    const isKnown = last.grantedMs.has(signal.replace(/[a-z]+$/, ""));
    const earliestMs = last.abortedMs.get(signal) ?? last.closedMs;
    if (isKnown && atMs < earliestMs - LATENCY_MS) found.push(`aborts ${signal} earlier`);
  }
  return found.map((what) => `${program.host} ${textOf(program.body)}: ${what}`);
}

test.each(BATCHES)(
  "a deploy cuts no program that the last release left whole, in batch %i",
  OPTIONS,
  async (batch) => {
    const first = testSeed(1) * 100_000 + batch * PROGRAMS_PER_BATCH;
    const programs = Array.from({ length: PROGRAMS_PER_BATCH }, (_, at) => programOf(first + at));
    const traces = await compare(programs);
    expect(programs.flatMap((program, at) => regressionsOf(program, traces[at]!))).toEqual([]);
    expect(traces.filter(([last]) => !cuts(last)).length).toBeGreaterThan(0);
  },
);

const pay = (...steps: Step[]): Step => ["request", ["payment", ...steps]];
const RECORD: Step = ["request", 1];

const EXAMPLES: Record<string, Program> = {
  "parallel sections": {
    host: "nest with hook",
    body: ["all", ["each", 12, "check"], ["each", 8, pay(6, RECORD)]],
  },
  "the same, with allSettled": {
    host: "nest",
    body: ["each", ["allSettled", ["each", 12, "check"], ["each", 8, pay(6, RECORD)]], "check"],
  },
  "the same, with one lock": {
    host: "nest",
    body: ["all", ["each", 12, "check"], ["each", 8, pay(9)]],
  },
  "the same, longer than the hook's grace": {
    host: "nest with hook",
    body: ["all", ["each", 12, "check"], ["each", 8, pay(18)]],
  },
  "the same, with a late record": {
    host: "nest with hook",
    body: [
      "all",
      ["each", 13, RECORD],
      ["each", 6, ["request", 6, ["acquire", ["payment", 13, RECORD]]]],
    ],
  },
  "parallel loops": {
    host: "nest",
    body: ["all", ["each", pay(12), pay(9)], ["each", pay(13), pay(9)], pay(15)],
  },
  "a step under a late acquire": { host: "queue", body: ["each", 5, ["acquire", pay(9), pay(9)]] },
  "the same, with a record": {
    host: "queue",
    body: ["each", 5, ["acquire", pay(9), pay(9, RECORD), pay(9)]],
  },
  "the same, beyond the bound": { host: "queue", body: ["each", 5, ["acquire", pay(9), pay(30)]] },
  "the same, followed by a payment without a lock": {
    host: "queue",
    body: ["each", 5, ["acquire", pay(9), pay(9), ["payment", 6, RECORD]]],
  },
  "the same, with a check before that payment": {
    host: "queue",
    body: ["each", 5, ["acquire", pay(9), pay(9), "check", ["payment", 6, RECORD]]],
  },
  "a record under a late acquire": {
    host: "queue",
    body: ["each", 5, ["acquire", ["payment", 9, RECORD]]],
  },
  "a record after the grace period": { host: "nest with hook", body: ["payment", 12, RECORD] },
  "a new step after the grace period": { host: "nest", body: ["each", 12, pay(6), pay(6)] },
  "the same, too long": { host: "nest", body: ["each", 12, pay(30)] },
  "the same, with a check": { host: "nest", body: ["each", 12, "check", pay(30)] },
  "a loop": { host: "nest with hook", body: ["each", pay(12), pay(30)] },
  "a payment of two locks": { host: "nest with hook", body: ["payment", ["request", 12], RECORD] },
  "the same, nested": { host: "nest with hook", body: pay(12, RECORD) },
  "the same, with both locks first": {
    host: "nest with hook",
    body: ["request", pay(12, 1)],
  },
  "the same, with acquire and other tasks": {
    host: "nest with hook",
    body: ["all", ["each", pay(12), pay(1)], ["acquire", ["payment", 14, RECORD]]],
  },
};

test("the examples keep their outcomes", OPTIONS, async () => {
  const traces = await compare(Object.values(EXAMPLES));
  const outcomeOf = (trace: Trace): string =>
    `${cuts(trace) ? "CUT" : "whole"} after ${Math.floor((10 * trace.closedMs + 50) / GRACE_MS)}`;
  const rows = Object.entries(EXAMPLES).map(([name, program], at) => {
    expect.soft(regressionsOf(program, traces[at]!)).toEqual([]);
    const outcome = outcomeOf(traces[at]![1]);
    return `${name}\n  ${program.host}: ${textOf(program.body)}\n  ${outcome}\n`;
  });
  const heading = "In tenths of grace\n";
  await expect([heading, ...rows].join("\n")).toMatchFileSnapshot("deploy-table/examples.txt");
});

/**
 * Pairs that make the same calls until a request, which one needs granted and the other refused.
 */
const CONTRADICTIONS: Record<string, readonly [Program["host"], cut: Step, whole: Step]> = {
  "after the grace period": ["nest with hook", ["payment", 12, RECORD], ["each", 12, pay(50)]],
  "after a lock": [
    "nest with hook",
    ["payment", ["request", 12], RECORD],
    ["each", pay(12), pay(50)],
  ],
  "inside a lock": ["nest with hook", pay(12, RECORD), ["request", 12, pay(50)]],
  "after the refusal of another task": [
    "nest with hook",
    ["all", ["each", 12, RECORD], ["each", 8, pay(6, RECORD)]],
    ["all", ["each", 12, RECORD], ["each", 8, ["request", 6, pay(50)]]],
  ],
  "after another task has stopped by the signal": [
    "nest with hook",
    ["all", ["each", 12, "check"], ["each", 8, pay(6, RECORD)]],
    ["all", ["each", 12, "check"], ["each", 8, ["request", 6, pay(50)]]],
  ],
  "under a late acquire": [
    "queue",
    ["each", 5, ["acquire", 9, pay(50)]],
    ["each", 5, ["acquire", ["payment", 9, RECORD]]],
  ],
};

test.each(Object.entries(CONTRADICTIONS))(
  "of two programs that need opposite answers to a request %s, the second stays whole",
  OPTIONS,
  async (_, [host, ...bodies]) => {
    const programs = bodies.map((body) => ({ host, body }));
    expect((await tracesOf(CURRENT_NEST_SDK, programs)).map(cuts)).toEqual([true, false]);
  },
);

test("a task that outlives its run gets locks while the HTTP server closes", OPTIONS, async () => {
  const tasks: Step[] = [
    ["each", 8, ["acquire", ["payment", 6, RECORD]]],
    ["acquire", ["payment", 14, RECORD]],
    ["payment", ["request", 14], RECORD],
  ];
  const programs = tasks.map(
    (task): Program => ({ host: "nest", closing: 10, body: ["all", ["each", 12, RECORD], task] }),
  );
  for (const [at, traces] of (await compare(programs)).entries()) {
    expect(traces.map(cuts)).toEqual([false, false]);
    expect(regressionsOf(programs[at]!, traces)).toEqual([]);
  }
});
