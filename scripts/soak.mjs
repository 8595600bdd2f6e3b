// @ts-check
/**
 * `npm run soak -- [--minutes N] [--from SEED] [FILE …]`: runs the random tests with fresh seeds until the time is up or one fails, and
 * prints the command that replays the failure. Without files it runs every seeded test file and the simulation in turn.
 */
import { randomInt } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { CommandFailed, main, root, run } from "./commands.mjs";

/** Seeds that one run of the simulation covers. Count. */
const SIMULATED_SEEDS = 100;
/** The simulation runs once per this many other jobs, which gives it about half of the time. Count. */
const JOBS_PER_SIMULATION = 2;
/** Matches the test files that use a seed. */
const SEEDED = /\b(testSeeds?|chooseSeed)\(|\/cut-sweep\.ts"/;

/** @typedef {(seed: number) => readonly string[]} Job the command that runs with CONCLAVE_SEED set */

/** @param {string} file @returns {Job} */
const testFile = (file) => () => ["npx", "vitest", "run", file];
/** @type {Job} */
const simulation = (seed) =>
  `node scripts/run.mjs sim --quiet --from ${seed} --count ${SIMULATED_SEEDS}`.split(" ");

/** @param {string} folder @returns {string[]} */
function testFilesIn(folder) {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (entry.isDirectory())
      return /^(node_modules|dist)/.test(entry.name) ? [] : testFilesIn(path);
    return path.endsWith(".test.ts") ? [path] : [];
  });
}

/** The list is rotated by the seed, so that short soaks do not all run the same files. @param {number} seed */
function allJobs(seed) {
  const files = ["packages", "test"]
    .flatMap(testFilesIn)
    .filter((file) => SEEDED.test(readFileSync(join(root, file), "utf8")));
  const first = seed % files.length;
  return [...files.slice(first), ...files.slice(0, first)].flatMap((file, at) =>
    at % JOBS_PER_SIMULATION === 0 ? [simulation, testFile(file)] : [testFile(file)],
  );
}

function parseOptions() {
  try {
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: {
        minutes: { type: "string", default: "10" },
        from: { type: "string", default: String(randomInt(1_000_000, 2 ** 31)) },
      },
    });
    const minutes = Number(values.minutes);
    if (!(minutes > 0)) throw new Error(`--minutes must be positive; received "${values.minutes}"`);
    if (!/^\d+$/.test(values.from)) {
      throw new Error(`--from must be a non-negative integer; received "${values.from}"`);
    }
    return { minutes, from: Number(values.from), files: positionals };
  } catch (error) {
    throw new CommandFailed(error instanceof Error ? error.message : String(error));
  }
}

await main(async () => {
  const { minutes, from, files } = parseOptions();
  const jobs = files.length > 0 ? files.map(testFile) : allJobs(from);
  console.log(`soak for ${minutes} minutes, --from ${from}`);
  const endMs = performance.now() + minutes * 60_000;
  const count = { passed: 0, failed: 0 };
  for (let seed = from; count.failed === 0 && performance.now() < endMs; ) {
    const job = /** @type {Job} */ (jobs[count.passed % jobs.length]);
    const [command = "", ...args] = job(seed);
    const line = `CONCLAVE_SEED=${seed} ${command} ${args.join(" ")}`;
    console.log(line);
    const env = { ...process.env, CONCLAVE_SEED: String(seed) };
    const { code, output } = await run(command, args, { env, isQuiet: true });
    count[code === 0 ? "passed" : "failed"] += 1;
    if (code !== 0) console.log(`${output}\nfailed: replay with: ${line}`);
    seed += job === simulation ? SIMULATED_SEEDS : 1;
  }
  console.log(`${count.passed} passed, ${count.failed} failed, 0 skipped`);
  process.exitCode = count.failed;
});
