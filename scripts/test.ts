/**
 * `npm test`: checks formatting, types and import rules, then runs the quick suite.
 * `npm test -- [--suite SUITE] [--with SETTING] [--topic TOPIC] [PATH …]`: runs only these tests.
 * Other arguments are passed to Vitest. On Windows, only the portable tests run.
 */

import { build } from "./build.ts";
import { CommandFailed, main, run, runNpm } from "./commands.ts";
import { PUBLISHED } from "./entries.ts";
import { install } from "./install.ts";
import { PORTABLE, PORTABLE_FOLDERS } from "./suites.ts";
import { planOf, type TestPlan } from "./test-plan.ts";
import { testFiles } from "./test-tags.ts";
import { versionsFor } from "./versions.ts";

const PORTABLE_NOTICE = `On Windows, only the tests in ${PORTABLE_FOLDERS.join(", ")} run. The others need Linux or macOS.`;

async function check(command: "npm" | "npx", args: string): Promise<void> {
  const { code, output } = await runNpm(command, args.split(" "), { isQuiet: true });
  if (code !== 0) throw new CommandFailed(`failed: ${command} ${args}`, output);
  console.log(`passed: ${command} ${args}`);
}

async function runVitest(plan: TestPlan): Promise<void> {
  const { suite, setting, args } = plan;
  const mode = suite
    ? ["--mode", suite.name]
    : ["--reporter=default", "--reporter=./scripts/test-summary.ts"];
  const vitest = ["node_modules/vitest/vitest.mjs", "run", ...mode, ...args];
  const env = { ...versionsFor(plan).env, ...setting?.env };
  const { code } = setting?.launcher
    ? await run(setting.launcher, [process.execPath, ...vitest], { env })
    : await run(process.execPath, vitest, { env });
  process.exitCode ||= code;
}

await main(async () => {
  const given = process.argv.slice(2);
  let plan = planOf(given, testFiles());
  if (process.platform === "win32") {
    console.log(PORTABLE_NOTICE);
    plan = { ...plan, suite: PORTABLE };
  }
  await install();
  // Declarations take most of the build's time, and no quick test needs them.
  const built = build(PUBLISHED, { hasTypes: plan.suite?.env?.CONCLAVE_QUICK === undefined });
  if (given.length > 0) return built.then(() => runVitest(plan));
  await Promise.all([
    Promise.all([
      check("npx", "biome check --error-on-warnings"),
      built.then(() => check("npm", "run -s types")),
    ]).then(() => runVitest(plan)),
    // The import rules take longest and use one core, so the tests do not wait for them.
    built.then(() => check("npm", "run -s imports")),
  ]);
});
