// @module-tag shutdown
// @module-tag needs/cpu

/** Shuts generated programs down, and checks the rules of the two periods. */
import { testSeed } from "@conclave/base/testing";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { scaled } from "../../support/scale.ts";
import { FORMS, type Program, programOf, type Step, textOf } from "./deploy-generator.ts";
import { GRACE_MS } from "./deploy-hosts.ts";
import { type Section, type Trace, tracesOf } from "./deploy-interpreter.ts";
import { isDecorated } from "./deploy-nest-host.ts";

const OPTIONS = { timeout: 300_000 };
const PROGRAMS_PER_BATCH = 4 * FORMS.length;
const BATCHES = Array.from({ length: scaled(3) }, (_, at) => at);
/** Allows for the requests of a shutdown. */
const LATENCY_MS = 100;
/** In Nest, the decorated methods have their periods before the rest of the client. */
const GRACES_MAX = { none: 2, nest: 3, "nest with hook": 4 };

beforeEach(() => void vi.spyOn(process, "emitWarning").mockReturnValue());
afterEach(() => vi.restoreAllMocks());

const isShort = ({ tenths }: Section): boolean => tenths < 10;
const isCut = ({ state }: Section): boolean => state === "running" || state === "refused";
const isOfFirstPeriod = ({ beganMs }: Section): boolean => beganMs > 0 && beganMs < GRACE_MS;

function violationsOf(program: Program, { atEnd, atClose, closedMs }: Trace): string[] {
  const { holder, framework } = program;
  const found: string[] = [];
  const [callback] = atClose as [Section];
  const isInNest = framework !== "none";

  for (const section of atClose) {
    if (section.beganMs < GRACE_MS) {
      if (isShort(section) && isCut(section)) found.push(`cuts ${section.path}`);
    } else if (!isInNest && section.beganMs > GRACE_MS + LATENCY_MS) {
      const isInner = atClose.some((it) => isOfFirstPeriod(it) && section.path.startsWith(it.path));
      if (!isInner) found.push(`starts ${section.path} in the second period`);
    }
  }
  // A section that begins after its run has ended is other work, which only the hook waits for.
  const untilMs = Math.min(GRACE_MS, callback.endedMs ?? GRACE_MS);
  for (const section of isInNest && holder === "schedule" ? atEnd : []) {
    if (section.beganMs < untilMs && isShort(section) && isCut(section))
      found.push(`closes the database under ${section.path}`);
  }

  const { abortedMs = Number.POSITIVE_INFINITY, endedMs = closedMs } = callback;
  const isEndless = ["acquire", "try", "leader", "shard"].includes(holder);
  if (isEndless && (!isInNest || isDecorated(holder))) {
    // A shard first waits briefly for its next owner.
    const latestMs = holder === "shard" ? GRACE_MS / 2 : LATENCY_MS;
    if (Math.min(abortedMs, endedMs) > latestMs) found.push("asks its holder late");
  } else if (!isEndless) {
    if (abortedMs < GRACE_MS) found.push("asks its holder early");
    if (Math.min(abortedMs, endedMs) > GRACE_MS + LATENCY_MS) found.push("asks its holder late");
  }
  // A section of the second period may finish after it. `GRACE_MS` is less than the limit of that.
  const young = atClose.filter(({ beganMs }) => beganMs >= GRACE_MS);
  for (const { path } of young.filter((it) => isShort(it) && it.state === "running")) {
    found.push(`exits inside ${path}`);
  }
  const periods = GRACES_MAX[framework] + (young.length > 0 ? 1 : 0);
  if (closedMs > periods * GRACE_MS + LATENCY_MS) found.push(`takes ${closedMs} ms`);
  return found.map((what) => `${holder}, ${framework}: ${textOf(program.body)}: ${what}`);
}

async function expectRulesToHold(programs: readonly Program[]): Promise<readonly Trace[]> {
  const traces = await tracesOf(programs);
  expect(programs.flatMap((program, at) => violationsOf(program, traces[at]!))).toEqual([]);
  return traces;
}

test.each(BATCHES)(
  "a deploy cuts no section that is shorter than grace, in batch %i",
  OPTIONS,
  async (batch) => {
    const first = testSeed(1) * 100_000 + batch * PROGRAMS_PER_BATCH;
    const programs = Array.from({ length: PROGRAMS_PER_BATCH }, (_, at) => programOf(first + at));
    const sections = (await expectRulesToHold(programs)).flatMap(({ atClose }) => atClose);
    const spanning = sections.filter((it) => isOfFirstPeriod(it) && it.endedMs! > GRACE_MS);
    expect(spanning.filter(isShort).length).toBeGreaterThan(0);
  },
);

const RECORD: Step = ["request", 0];

test.each<[string, Step]>([
  ["a record of the holder itself", ["each", 4, RECORD]],
  ["a record under a request", ["each", 9, ["request", 9, RECORD]]],
  ["a record under an earlier acquire", ["acquire", 8, RECORD]],
  ["a record under a late acquire", ["each", 9, ["acquire", 9, RECORD]]],
  ["a task whose sibling has failed", ["all", ["each", 11, "check"], ["each", 9, ["request", 9]]]],
])("%s finishes in every form", OPTIONS, async (_, body) => {
  const traces = await expectRulesToHold(FORMS.map((form) => ({ ...form, body })));
  const lasts = traces.map(({ atClose }) => atClose.at(-1)!);
  expect(lasts.filter(({ path, state }) => path === "." || state !== "finished")).toEqual([]);
});
