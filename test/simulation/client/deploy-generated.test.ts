// @module-tag shutdown
// @module-tag compatibility
// @module-tag needs/cpu

/** Shuts generated programs down with the recorded 0.7.0 and 0.8.0, and with the current SDK. */
import { testSeed } from "@conclave/base/testing";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { scaled } from "../../support/scale.ts";
import { type Program, programOf, type Step, textOf } from "./deploy-generator.ts";
import { type Trace, tracesOf } from "./deploy-interpreter.ts";
import { CURRENT_NEST_SDK, releasedNestSdk } from "./deploy-nest-host.ts";
import { LATENCY_MS } from "./deploy-outcomes.ts";
import { GRACE_MS } from "./deploy-programs.ts";

const SDKS = [releasedNestSdk("0.7.0"), releasedNestSdk("0.8.0"), CURRENT_NEST_SDK];
const OPTIONS = { timeout: 300_000 };
const PROGRAMS_PER_BATCH = 50;
const BATCHES = Array.from({ length: scaled(3) }, (_, at) => at);
/** The guide's bounds, as multiples of `grace`. */
const GRACES_MAX = { queue: 4, lock: 4, nest: 3, "nest with hook": 4 };

type Traces = readonly [older: Trace, last: Trace, current: Trace];

beforeEach(() => void vi.spyOn(process, "emitWarning").mockReturnValue());
afterEach(() => vi.restoreAllMocks());

async function compare(programs: readonly Program[]): Promise<Traces[]> {
  const columns: Trace[][] = [];
  for (const sdk of SDKS) columns.push(await tracesOf(sdk, programs));
  return programs.map((_, at) => [columns[0]![at]!, columns[1]![at]!, columns[2]![at]!]);
}

const cuts = ({ cut, wasHolding }: Trace): boolean => cut.length > 0 || wasHolding;

/** Whether the reference says that a request is refused, in view of the stage and its sections. */
function isDue(
  request: string,
  { grantedMs, refusedMs, endedMs }: Trace,
  { host }: Program,
): boolean {
  const hasRunStopped = host.startsWith("nest") && endedMs >= GRACE_MS;
  if (hasRunStopped && refusedMs.get(request)! >= endedMs) return true;
  const isLate = [...grantedMs].some(([path, atMs]) => request.startsWith(path) && atMs > 0);
  return refusedMs.get(request)! >= (isLate ? 1.5 : 1) * GRACE_MS;
}

/**
 * Whether a cut is one of the {@link CONTRADICTIONS}: the bound is reached, or a payment has lost
 * a request that 0.8.0 refuses too, in order to stop a program, and no further payment is cut.
 * A request counts as refused by 0.8.0 if that has closed by then, and refused the first one.
 */
function isContradiction(program: Program, last: Trace, current: Trace): boolean {
  if (current.wasHolding) return current.closedMs >= 4 * GRACE_MS;
  const refused = [...current.refusedMs.keys()];
  const isAfterLastClosed = (path: string): boolean =>
    last.refusedMs.has(refused[0]!) &&
    !last.grantedMs.has(path) &&
    current.refusedMs.get(path)! > last.closedMs;
  const stopping = refused.filter(
    (path) =>
      (last.refusedMs.has(path) || isAfterLastClosed(path)) &&
      (isDue(path, current, program) || isDue(refused[0]!, current, program)),
  );
  if (!current.cut.every((payment) => last.cut.includes(payment))) return false;
  return current.cut.some((payment) => stopping.some((path) => path.startsWith(payment)));
}

/**
 * Whether a second extension has finished a step that 0.7.0 refused and 0.8.0 cut, and has then stopped the
 * program at a request of a later payment. That request could also start the next step of a loop.
 */
function isStoppedAfterLateStep([older, last, current]: Traces): boolean {
  const steps = [...older.refusedMs.keys()].filter(
    (step) => current.grantedMs.has(step) && last.cut.some((payment) => payment.startsWith(step)),
  );
  const isLater = (payment: string) =>
    !last.begun.has(payment) && !steps.some((step) => payment.startsWith(step));
  const isRefusedInSecondExtension = (payment: string) =>
    [...current.refusedMs].some(([path, atMs]) => path.startsWith(payment) && atMs > 2 * GRACE_MS);
  if (current.wasHolding || current.cut.length > steps.length) return false;
  return current.cut.every((payment) => isLater(payment) && isRefusedInSecondExtension(payment));
}

/** A program that 0.8.0 leaves whole has no exception: it stays whole, and takes no longer. */
function regressionsOf(program: Program, traces: Traces): string[] {
  const [older, last, current] = traces;
  const found: string[] = [];
  const isDisputed = isContradiction(program, last, current) || isStoppedAfterLateStep(traces);
  const mayCut = cuts(last) && (cuts(older) || isDisputed);
  if (cuts(current) && !mayCut) found.push(`cuts ${current.cut.join(" ")}`);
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
  "a deploy cuts no program that 0.8.0 left whole, nor one that 0.7.0 did unless they contradict each other, in batch %i",
  OPTIONS,
  async (batch) => {
    const first = testSeed(1) * 100_000 + batch * PROGRAMS_PER_BATCH;
    const programs = Array.from({ length: PROGRAMS_PER_BATCH }, (_, at) => programOf(first + at));
    const traces = await compare(programs);
    expect(programs.flatMap((program, at) => regressionsOf(program, traces[at]!))).toEqual([]);
    const withoutException = traces.filter(([, last]) => !cuts(last));
    expect(withoutException.length).toBeGreaterThan(0);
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
  "the same, with a record after the close of 0.8.0": {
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

test("the smallest regressions and contradictions keep their outcomes", OPTIONS, async () => {
  const traces = await compare(Object.values(EXAMPLES));
  const outcomeOf = (trace: Trace): string =>
    `${cuts(trace) ? "CUT" : "whole"} after ${Math.floor((10 * trace.closedMs + 50) / GRACE_MS)}`;
  const rows = Object.entries(EXAMPLES).map(([name, program], at) => {
    expect.soft(regressionsOf(program, traces[at]!)).toEqual([]);
    const outcomes = traces[at]!.map(outcomeOf).join(" | ");
    return `${name}\n  ${program.host}: ${textOf(program.body)}\n  ${outcomes}\n`;
  });
  const heading = "0.7.0 | 0.8.0 | current, in tenths of grace\n";
  await expect([heading, ...rows].join("\n")).toMatchFileSnapshot("deploy-table/examples.txt");
});

/**
 * Pairs that make the same calls until a request, which one needs granted and the other refused.
 */
const CONTRADICTIONS: Record<string, readonly [Program["host"], older: Step, last: Step]> = {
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
  "the releases contradict each other on a request %s, and 0.8.0 prevails",
  OPTIONS,
  async (_, [host, ...bodies]) => {
    const [ofOlder, ofLast] = await compare(bodies.map((body) => ({ host, body })));
    expect(ofOlder!.map(cuts)).toEqual([false, true, true]);
    expect(ofLast!.map(cuts)).toEqual([true, false, false]);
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
    expect(traces.map(cuts)).toEqual([false, false, false]);
    expect(regressionsOf(programs[at]!, traces)).toEqual([]);
  }
});
