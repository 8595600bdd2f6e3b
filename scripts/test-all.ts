/**
 * `node scripts/test-all.ts GROUP|SUITE …`, or with the arguments of one `npm test`: what `.ci/run`
 * runs. A run that exceeds its time limit is killed, and counts as a failure. Unused time carries
 * over to the next run. The last line is `N passed, N failed, N skipped`, summed over all runs.
 */

import { spawn } from "node:child_process";
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { CommandFailed, main, readJson, root } from "./commands.ts";
import { GROUPS } from "./test-groups.ts";
import { planOf } from "./test-plan.ts";
import type { FileRecord } from "./test-summary.ts";
import { testFiles } from "./test-tags.ts";
import { versionsFor } from "./versions.ts";

/** The length of the list of slowest files. */
const SLOWEST_FILES = 12;
/** For a run without a suite and a setting. */
const MINUTES_MAX = 60;

/** Each run is the arguments of `npm test`, separated by spaces. */
function runsOf(words: readonly string[]): readonly string[] {
  if (words[0] === undefined) throw new CommandFailed("expected ci, release, a suite, or options");
  if (words[0].startsWith("--")) return [words.join(" ")];
  return words.flatMap((word) => GROUPS[word] ?? `--suite ${word}`);
}

/** @param failures the lines `failed: …` of test-summary.ts */
export function repeatCommandsOf(run: string, failures: readonly string[]): string[] {
  const files = new Set(
    failures.flatMap((line) => /^failed: (\S+\.test\.\w+)/.exec(line)?.[1] ?? []),
  );
  return [
    `repeat the run: .ci/run ${run}`,
    ...[...files].map((file) => `repeat the file: npm test -- ${optionsOf(run)} ${file}`),
  ];
}

/** Omits the paths. */
const optionsOf = (run: string): string => run.replaceAll(/ \S+\/\S*/g, "");

function recordOf(run: string): string {
  const name = optionsOf(run)
    .replaceAll(/--(suite |with )?/g, "")
    .replaceAll(" ", "_");
  return join(root, `.cache/test-runs/${name}.json`);
}

/** @returns empty if the run did not finish */
const filesOf = (run: string): FileRecord[] =>
  existsSync(recordOf(run)) ? readJson(recordOf(run)) : [];

function commandOf(run: string): string[] {
  if (run === "--suite quick") return [process.execPath, "scripts/beside-member.ts"];
  return [process.execPath, "scripts/test.ts", ...run.split(" ")];
}

function printSlowest(runs: readonly string[]) {
  const files = runs.flatMap((run) => filesOf(run).map((file) => ({ run, ...file })));
  files.sort((a, b) => b.seconds - a.seconds);
  console.log("\nslowest files (.cache/test-runs has the times of all files and tests):");
  for (const { run, file, seconds, cpuSeconds } of files.slice(0, SLOWEST_FILES)) {
    const [wall, cpu] = [seconds, cpuSeconds].map((time) => time.toFixed(0).padStart(4));
    console.log(`${wall} s, ${cpu} s of CPU  ${file} (${optionsOf(run)})`);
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

async function runAll(runs: readonly string[]): Promise<void> {
  const files = testFiles();
  const plans = runs.map((run) => ({ run, plan: planOf(run.split(" "), files) }));
  const sum = { passed: 0, failed: 0, skipped: 0 };
  const times: string[] = [];
  let minutes = 0;
  const allStartedMs = performance.now();
  for (const { run, plan } of plans) {
    const name = optionsOf(run);
    rmSync(recordOf(run), { force: true });
    const { used, missing } = versionsFor(plan);
    times.push(...missing.map((problem) => `${name}: ${problem}`));
    minutes += (plan.setting ?? plan.suite)?.minutesMax ?? MINUTES_MAX;
    console.log(`\n== ${name} (${used}), at most ${minutes} minutes`);
    const startedMs = performance.now();
    const env = { ...process.env, CONCLAVE_TEST_RECORD: recordOf(run) };
    const output = await runFor(commandOf(run), env, minutes);
    const found = [...output.matchAll(/^(\d+) passed, (\d+) failed, (\d+) skipped$/gm)].at(-1);
    const [passed = 0, failed = 0, skipped = 0] = (found ?? []).slice(1).map(Number);
    sum.passed += passed;
    sum.skipped += skipped;
    // A run can fail without a failed test, for example by a formatting error or a timeout.
    sum.failed += failed === 0 && /\nexit code \S+$/.test(output) ? 1 : failed;
    const seconds = Math.round((performance.now() - startedMs) / 1000);
    const cpuSeconds = filesOf(run).reduce((all, file) => all + file.cpuSeconds, 0);
    times.push(
      `${name} (${used}): ${seconds} s, ${cpuSeconds.toFixed(0)} s of CPU in tests, ${failed} failed`,
    );
    minutes = Math.max(0, minutes - Math.ceil(seconds / 60));
    // Repeat the failures, because often only the end of a long log is read.
    const failures = output.match(/^(failed: |timed out after \d+ minutes$).*/gm) ?? [];
    times.push(...failures);
    if (/\nexit code \S+$/.test(output)) times.push(...repeatCommandsOf(run, failures));
  }
  printSlowest(runs);
  times.push(`total: ${Math.round((performance.now() - allStartedMs) / 1000)} s`);
  console.log(`\n${times.join("\n")}`);
  console.log(`${sum.passed} passed, ${sum.failed} failed, ${sum.skipped} skipped`);
  if (sum.failed > 0) process.exitCode = 1;
}

if (import.meta.main) await main(() => runAll(runsOf(process.argv.slice(2))));
