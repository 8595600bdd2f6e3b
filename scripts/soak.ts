/**
 * `npm run soak -- [--minutes N] [--rounds N] [--from SEED] [--skip JOBS] [FILE | FOLDER …]`: runs
 * the random tests with fresh seeds. A round gives one seed to every seeded test file and 200 to
 * the simulation, or one seed to each of the named files and the seeded files of the named folders.
 * It ends with the commands that replay the failures, and the one that continues the run. See
 * test/README.md.
 */
import { randomInt } from "node:crypto";
import { readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { parseArgs } from "node:util";
import { CommandFailed, main, root, run, runNpm } from "./commands.ts";
import { testFiles } from "./test-tags.ts";

/** Seeds of the simulation in one round. Count. */
const SIMULATED_SEEDS = 200;
/** Test files that share one start of Vitest. Count. */
const FILES_PER_JOB = 10;
/** Without `--minutes` and `--rounds`. */
const DEFAULT_MINUTES = 10;
/** Matches the files that read `CONCLAVE_SEED`, which `simulate` does unless it gets a seed. */
const SEEDED = /\b(testSeeds?|chooseSeed)\(|\bsimulate\(\{(?![^}]*\bseed\b)|\/cut-sweep\.ts"/;
/** Stands for the simulation among the paths of test files. */
const SIMULATION = "simulation";

export interface Outcome {
  /** One line. */
  readonly summary: string;
  readonly output: string;
  /** The paths of the job that failed. */
  readonly failed: readonly string[];
  /** The commands that replay their failures. */
  readonly replays: readonly string[];
}

async function simulate(from: number): Promise<Outcome> {
  const args = `run sim -- --quiet --from ${from} --count ${SIMULATED_SEEDS}`;
  const command = `npm ${args}`;
  console.log(command);
  const { code, output } = await runNpm("npm", args.split(" "), { isQuiet: true });
  const summary = lastLineOf(output);
  if (code === 0) return { summary, output, failed: [], replays: [] };
  const printed = output.match(/(?<=FAILED\. replay: ).*/g);
  return { summary, output, failed: [SIMULATION], replays: printed ?? [command] };
}

async function runTests(paths: readonly string[], seed: number): Promise<Outcome> {
  const commandOf = (some: readonly string[]) =>
    `CONCLAVE_SEED=${seed} npx vitest run ${some.join(" ")}`;
  console.log(commandOf(paths));
  const reporters = ["--reporter=default", "--reporter=./scripts/test-summary.ts"];
  const args = ["node_modules/vitest/vitest.mjs", "run", ...reporters, ...paths];
  const env = { ...process.env, CONCLAVE_SEED: String(seed) };
  const { code, output } = await run(process.execPath, args, { env, isQuiet: true });
  const summary = output.match(/^\d+ passed, \d+ failed, \d+ skipped$/gm)?.at(-1) ?? "no result";
  if (code === 0) return { summary, output, failed: [], replays: [] };
  const failed = paths.filter((path) => output.includes(`\nfailed: ${path}`));
  // An error outside of any test names no file.
  if (failed.length === 0) return { summary, output, failed: paths, replays: [commandOf(paths)] };
  return { summary, output, failed, replays: failed.map((path) => commandOf([path])) };
}

const lastLineOf = (output: string) => output.trim().split("\n").at(-1) ?? "";

/**
 * The jobs of one round, each a list of paths. They are rotated by the first seed, so that short
 * soaks do not all run the same files.
 */
function jobsOf(named: readonly string[], from: number) {
  const seeded = testFiles()
    .map(({ path }) => path)
    .filter((path) => SEEDED.test(readFileSync(join(root, path), "utf8")))
    .sort();
  function pathsOf(name: string) {
    const path = relative(root, name);
    const paths = path.endsWith(".ts")
      ? [path]
      : seeded.filter((each) => each.startsWith(`${path}/`));
    if (paths.length === 0) throw new CommandFailed(`no test file in ${name} uses a seed`);
    return paths;
  }
  const paths = named.length > 0 ? named.flatMap(pathsOf) : seeded;
  const jobs = named.length > 0 ? [] : [[SIMULATION]];
  for (let at = 0; at < paths.length; at += FILES_PER_JOB) {
    jobs.push(paths.slice(at, at + FILES_PER_JOB));
  }
  const first = from % jobs.length;
  return [...jobs.slice(first), ...jobs.slice(0, first)];
}

function integerOf(name: string, text: string, min: number) {
  if (/^\d+$/.test(text) && Number(text) >= min) return Number(text);
  throw new Error(`--${name} must be an integer of at least ${min}; received "${text}"`);
}

function parseOptions() {
  try {
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: {
        minutes: { type: "string" },
        rounds: { type: "string" },
        from: { type: "string", default: String(randomInt(1_000_000, 2 ** 30)) },
        skip: { type: "string", default: "0" },
      },
    });
    const hasRounds = values.rounds !== undefined;
    const minutes = Number(values.minutes ?? (hasRounds ? Infinity : DEFAULT_MINUTES));
    if (!(minutes > 0)) throw new Error(`--minutes must be positive; received "${values.minutes}"`);
    return {
      minutes,
      rounds: values.rounds === undefined ? Infinity : integerOf("rounds", values.rounds, 1),
      from: integerOf("from", values.from, 0),
      skip: integerOf("skip", values.skip, 0),
      named: positionals,
    };
  } catch (error) {
    throw new CommandFailed(error instanceof Error ? error.message : String(error));
  }
}

await main(async () => {
  const { minutes, rounds, from, skip, named } = parseOptions();
  const jobs = jobsOf(named, from);
  const limits = Object.entries({ rounds, minutes }).filter(([, limit]) => limit !== Infinity);
  const options = [...limits.map(([name, limit]) => `--${name} ${limit}`), `--from ${from}`];
  const commandFrom = (job: number) =>
    ["npm run soak --", ...options, `--skip ${job}`, ...named].join(" ");

  const endMs = performance.now() + minutes * 60_000;
  /** These get no further seeds, so that one bug does not fill the log. */
  const failed: Set<string> = new Set();
  const replays: string[] = [];
  let passed = 0;
  /** Each skipped test, with the program that it lacks. */
  const skipped: Set<string> = new Set();
  let next = skip;
  const hasJobs = () => next < rounds * jobs.length && failed.size < jobs.flat().length;
  for (; hasJobs() && performance.now() < endMs; next += 1) {
    const round = Math.floor(next / jobs.length);
    const paths = (jobs[next % jobs.length] ?? []).filter((path) => !failed.has(path));
    if (paths.length === 0) continue;
    console.log(`\n== round ${round + 1}; to start from here: ${commandFrom(next)}`);
    const outcome = paths.includes(SIMULATION)
      ? await simulate(from + round * SIMULATED_SEEDS)
      : await runTests(paths, from + round);
    console.log(outcome.failed.length > 0 ? outcome.output : `passed (${outcome.summary})`);
    for (const path of outcome.failed) failed.add(path);
    for (const line of outcome.output.match(/^skipped: .*/gm) ?? []) skipped.add(line);
    replays.push(...outcome.replays);
    passed += paths.length - outcome.failed.length;
  }
  console.log(["", ...skipped].join("\n"));
  if (hasJobs()) console.log(`continue with: ${commandFrom(next)}`);
  for (const replay of replays) console.log(`failed: replay with: ${replay}`);
  console.log(`${passed} passed, ${failed.size} failed, ${skipped.size} skipped`);
  if (failed.size > 0) process.exitCode = 1;
});
