import { expect, onTestFailed } from "vitest";

/** Returns `CONCLAVE_SEED` if it is set, or else the given seed, which defaults to a hash of the test's name. */
export function chooseSeed(usual: number = seedOfTestName()): number {
  return setting("CONCLAVE_SEED") ?? usual;
}

/** Like {@link chooseSeed}, and prints the replay command if the current test fails. */
export function testSeed(usual?: number): number {
  const seed = chooseSeed(usual);
  printReplayOnFailure(seed);
  return seed;
}

/** Returns `count` consecutive seeds from `first`. `CONCLAVE_SEED` selects a single other seed, and `CONCLAVE_SEEDS` overrides the count. */
export function testSeeds(first: number, count: number): readonly number[] {
  const from = chooseSeed(first);
  const length = setting("CONCLAVE_SEEDS") ?? (setting("CONCLAVE_SEED") === undefined ? count : 1);
  return Array.from({ length }, (_, at) => from + at);
}

/** For a test that runs one of several seeds. */
export function printReplayOnFailure(seed: number): void {
  const command = replayCommand(seed);
  onTestFailed(() => console.error(`replay: ${command}`));
}

/** The command that reruns the current test file with this seed and the same settings. */
export function replayCommand(seed: number): string {
  const settings = Object.entries(process.env)
    .filter(
      ([name]) =>
        name.startsWith("CONCLAVE_") && !/^CONCLAVE_(SEEDS?|DEFAULT_SEED|TEST_REPORT)$/.test(name),
    )
    .map(([name, value]) => `${name}=${value} `);
  const file = expect.getState().testPath ?? "";
  const path = file.startsWith(process.cwd()) ? file.slice(process.cwd().length + 1) : file;
  return `CONCLAVE_SEED=${seed} ${settings.join("")}npx vitest run ${path}`;
}

function seedOfTestName(): number {
  const name = expect.getState().currentTestName ?? "";
  return [...name].reduce((hash, char) => (Math.imul(hash, 31) + char.charCodeAt(0)) >>> 0, 1);
}

/** Rejects a mistyped seed, which would otherwise replay a different run. */
function setting(name: "CONCLAVE_SEED" | "CONCLAVE_SEEDS"): number | undefined {
  const text = process.env[name];
  if (text === undefined) return undefined;
  if (!/^\d+$/.test(text))
    throw new RangeError(`${name} must be a non-negative integer; received ${text}`);
  return Number(text);
}
