/**
 * `npm run mutants [-- ID…] [--all] [--held] [--seeds N] [--report]`: checks that the simulators find known bugs: the named
 * ones, all, those that only other tests detect, or by default a fixed sample and the latter. Without IDs or --held, it then checks that the
 * tests of the failure modes fail without their defenses. `CONCLAVE_SEED` is the first seed.
 */
import { parseArgs } from "node:util";
import { HELD, HUNTED, MUTANTS, QUICKLY_HUNTED } from "./all.ts";
import { mutantsNamed, sampleOf } from "./choice.ts";
import { expectEachToFail, runsOfMutants, runsWithoutDefenses } from "./defenses.ts";
import { type HuntOptions, huntAll, type Verdict } from "./hunter.ts";
import { mutantsSection } from "./table.ts";

const SEEDS_MAX_DEFAULT = 2_000;
/** The rarest mutants need about a thousand seeds. */
const HUNT_TIMEOUT_MS = 45 * 60_000;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    all: { type: "boolean", default: false },
    held: { type: "boolean", default: false },
    seeds: { type: "string", default: String(SEEDS_MAX_DEFAULT) },
    report: { type: "boolean", default: false },
  },
});

const { CONCLAVE_SEED } = process.env;
const options: HuntOptions = {
  root: process.cwd(),
  firstSeed: Number(CONCLAVE_SEED ?? 1),
  seedsMax: Number(values.seeds),
  timeoutMs: HUNT_TIMEOUT_MS,
};

function chosen(): readonly (typeof MUTANTS)[number][] {
  if (positionals.length > 0) return mutantsNamed(MUTANTS, positionals);
  if (values.held) return HELD;
  return [...(values.all ? HUNTED : sampleOf(QUICKLY_HUNTED)), ...HELD];
}

function lineOf({ mutant, outcome, seeds, reason, elapsedMs }: Verdict): string {
  const seconds = (elapsedMs / 1000).toFixed(1);
  const start = outcome === "killed" ? "   " : "failed: ";
  return `${start}${outcome} ${mutant.id} (${mutant.bug}): ${seeds} seeds, ${seconds} s. ${reason}\n`;
}

const mutants = chosen().filter((mutant) => HUNTED.includes(mutant));
process.stdout.write(
  `   ${mutants.length} of ${HUNTED.length} mutants, seeds from ${options.firstSeed}\n`,
);
const verdicts = await huntAll(mutants, options, (verdict) => {
  process.stdout.write(lineOf(verdict));
});
if (values.report) {
  if (mutants.length < HUNTED.length) throw new Error("only a run of --all makes the table");
  const inOrder = HUNTED.flatMap((mutant) => verdicts.filter((each) => each.mutant === mutant));
  process.stdout.write(mutantsSection(inOrder, options));
}
const killed = verdicts.filter(({ outcome }) => outcome === "killed").length;
const isComplete = positionals.length === 0 && !values.held;
const runs = [...runsOfMutants(chosen()), ...(isComplete ? runsWithoutDefenses() : [])];
const tests = await expectEachToFail(runs);
const failed = verdicts.length - killed + tests.failed;
process.stdout.write(`${killed + tests.passed} passed, ${failed} failed, 0 skipped\n`);
if (failed > 0) process.exitCode = 1;
