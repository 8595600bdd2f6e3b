/**
 * `npm run test:all [-- SUITE …]`: runs all suites in sequence, or the named suites and groups. A
 * suite that exceeds its time limit is killed, and counts as a failure. Unused time carries over to
 * the next suite. The last line is `N passed, N failed, N skipped`, summed over all suites.
 */

import { spawn } from "node:child_process";
import { existsSync, rmSync } from "node:fs";
import { CommandFailed, main, readJson, root } from "./commands.ts";
import type { FileRecord } from "./suites.ts";
import { recordOf, repeatCommandsOf, SUITES } from "./suites.ts";
import { versionsFor } from "./versions.ts";

/** The length of the list of slowest files. */
const SLOWEST_FILES = 12;

/** @returns empty if the suite did not finish */
const filesOf = (suite: string): FileRecord[] =>
  existsSync(recordOf(suite)) ? readJson(recordOf(suite)) : [];

function printSlowest(suites: readonly string[]) {
  const files = suites.flatMap((suite) => filesOf(suite).map((file) => ({ suite, ...file })));
  files.sort((a, b) => b.seconds - a.seconds);
  console.log("\nslowest files (.cache/test-runs has the times of all files and tests):");
  for (const { suite, file, seconds, cpuSeconds } of files.slice(0, SLOWEST_FILES)) {
    const [wall, cpu] = [seconds, cpuSeconds].map((time) => time.toFixed(0).padStart(4));
    console.log(`${wall} s, ${cpu} s of CPU  ${file} (${suite})`);
  }
}

/** @returns its output, which is also shown */
function runFor(
  [command = "", ...args]: readonly string[],
  env: NodeJS.ProcessEnv,
  minutes: number,
): Promise<string> {
  return new Promise((resolve, reject) => {
    // A separate process group, so that its child processes can be killed with it.
    const child = spawn(command, args, {
      cwd: root,
      env,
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
  const names = [...new Set(SUITES.flatMap(({ group, name }) => [group, name]))];
  const unknown = named.filter((name) => !names.includes(name));
  if (unknown.length > 0) {
    throw new CommandFailed(`unknown suite ${unknown.join(", ")}; expected ${names.join(", ")}`);
  }
  const sum = { passed: 0, failed: 0, skipped: 0 };
  const times: string[] = [];
  let minutes = 0;
  const allStartedMs = performance.now();
  const chosen = SUITES.filter(
    ({ name, group }) => named.length === 0 || named.includes(name) || named.includes(group),
  );
  for (const suite of chosen) {
    const { name, minutesMax, command = ["npx", "vitest", "run", "--mode", name] } = suite;
    rmSync(recordOf(name), { force: true });
    const { env, used, missing } = versionsFor(suite);
    times.push(...missing.map((problem) => `${name}: ${problem}`));
    minutes += minutesMax;
    console.log(`\n== ${name} (${used}), at most ${minutes} minutes`);
    const startedMs = performance.now();
    const output = await runFor(command, { ...env, CONCLAVE_SUITE: name }, minutes);
    const found = [...output.matchAll(/^(\d+) passed, (\d+) failed, (\d+) skipped$/gm)].at(-1);
    const [passed = 0, failed = 0, skipped = 0] = (found ?? []).slice(1).map(Number);
    sum.passed += passed;
    sum.skipped += skipped;
    // A suite can fail without a failed test, for example because of a formatting error or a timeout.
    sum.failed += failed === 0 && /\nexit code \S+$/.test(output) ? 1 : failed;
    const seconds = Math.round((performance.now() - startedMs) / 1000);
    const cpuSeconds = filesOf(name).reduce((all, file) => all + file.cpuSeconds, 0);
    times.push(
      `${name} (${used}): ${seconds} s, ${cpuSeconds.toFixed(0)} s of CPU in tests, ${failed} failed`,
    );
    minutes = Math.max(0, minutes - Math.ceil(seconds / 60));
    // Repeat the failures, because often only the end of a long log is read.
    const failures = output.match(/^(failed: |timed out after \d+ minutes$).*/gm) ?? [];
    times.push(...failures);
    if (/\nexit code \S+$/.test(output)) times.push(...repeatCommandsOf(suite, failures));
  }
  printSlowest(chosen.map(({ name }) => name));
  times.push(`total: ${Math.round((performance.now() - allStartedMs) / 1000)} s`);
  console.log(`\n${times.join("\n")}`);
  console.log(`${sum.passed} passed, ${sum.failed} failed, ${sum.skipped} skipped`);
  if (sum.failed > 0) process.exitCode = 1;
});
