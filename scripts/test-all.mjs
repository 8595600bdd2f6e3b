// @ts-check
/**
 * `npm run test:all [-- SUITE …]`: runs all suites in sequence. A suite that exceeds its time limit is killed, and counts as a failure.
 * The last line is `N passed, N failed, N skipped`, summed over all suites.
 */
import { spawn } from "node:child_process";
import { CommandFailed, main, root } from "./commands.mjs";

const vitest = (/** @type {string[]} */ ...args) => ["npx", "vitest", "run", ...args];
const program = (/** @type {string} */ name) => ["node", "scripts/run.mjs", name];

/** Name, time limit on two cores, command. The limits add up to less than an hour. Unused time carries over to the next suite. */
/** @type {readonly (readonly [name: string, minutes: number, command: readonly string[]])[]} */
const SUITES = [
  ["quick", 8, ["npm", "test", "--silent"]],
  ["without-answers", 7, program("without-answers")],
  ["mutants", 7, program("mutants")],
  ["slow", 37, vitest("--mode", "slow")],
];

/** @param {readonly string[]} command @param {number} minutes @returns {Promise<string>} its output, which is also shown */
function runFor([command = "", ...args], minutes) {
  return new Promise((resolve, reject) => {
    // A separate process group, so that its child processes can be killed with it.
    const child = spawn(command, args, {
      cwd: root,
      stdio: ["ignore", "pipe", "inherit"],
      detached: true,
    });
    let output = "";
    const timer = setTimeout(() => {
      if (child.pid !== undefined) process.kill(-child.pid, "SIGKILL");
      output += `\ntimed out after ${minutes} minutes\n`;
    }, minutes * 60_000);
    child.stdout.on("data", (chunk) => {
      process.stdout.write(chunk);
      output += chunk;
    });
    child.once("error", reject);
    child.once("close", (code) => {
      clearTimeout(timer);
      resolve(code === 0 ? output : `${output}\nexit code ${code}`);
    });
  });
}

await main(async () => {
  const named = process.argv.slice(2);
  const names = SUITES.map(([name]) => name);
  const unknown = named.filter((name) => !names.includes(name));
  if (unknown.length > 0) {
    throw new CommandFailed(`unknown suite ${unknown.join(", ")}; expected ${names.join(", ")}`);
  }
  const sum = { passed: 0, failed: 0, skipped: 0 };
  /** @type {string[]} */
  const times = [];
  let minutes = 0;
  for (const [name, ownMinutes, command] of SUITES) {
    if (named.length > 0 && !named.includes(name)) continue;
    minutes += ownMinutes;
    console.log(`\n== ${name}, at most ${minutes} minutes`);
    const startedMs = performance.now();
    const output = await runFor(command, minutes);
    const found = [...output.matchAll(/^(\d+) passed, (\d+) failed, (\d+) skipped$/gm)].at(-1);
    const [passed = 0, failed = 0, skipped = 0] = (found ?? []).slice(1).map(Number);
    sum.passed += passed;
    sum.skipped += skipped;
    // A suite can fail without a failed test, for example because of a formatting error or a timeout.
    sum.failed += failed === 0 && /\nexit code \S+$/.test(output) ? 1 : failed;
    const seconds = Math.round((performance.now() - startedMs) / 1000);
    times.push(`${name}: ${seconds} s of ${minutes * 60}, ${failed} failed`);
    minutes = Math.max(0, minutes - Math.ceil(seconds / 60));
    // Repeat the failures, because often only the end of a long log is read.
    times.push(...(output.match(/^(failed: |timed out after \d+ minutes$).*/gm) ?? []));
  }
  console.log(`\n${times.join("\n")}`);
  console.log(`${sum.passed} passed, ${sum.failed} failed, ${sum.skipped} skipped`);
  if (sum.failed > 0) process.exitCode = 1;
});
