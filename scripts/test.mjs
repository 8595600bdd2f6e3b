// @ts-check
/**
 * `npm test`: checks formatting, types and import rules, then runs the quick suite.
 * `npm test -- FOLDER …`: runs only the tests in these folders or files. Other arguments are passed to Vitest.
 * On Windows, only the portable tests run.
 */
import { relative } from "node:path";
import { build } from "./build.mjs";
import { CommandFailed, main, root, run, runNpm } from "./commands.mjs";
import { PUBLISHED } from "./entries.mjs";
import { install } from "./install.mjs";
import { PORTABLE_FOLDERS, QUICK_FOLDERS } from "./suites.mjs";

/** @param {string} script of package.json */
async function check(script) {
  const { code, output } = await runNpm("npm", ["run", "--silent", script], { isQuiet: true });
  if (code !== 0) throw new CommandFailed(`failed: npm run ${script}`, output);
  console.log(`passed: npm run ${script}`);
}

/** Whether an argument names tests that the quick suite does not contain. @param {string} argument */
function isSlowPath(argument) {
  const path = relative(root, argument);
  const isQuick = QUICK_FOLDERS.some((folder) => path.startsWith(folder));
  return path.includes(".slow.") || (path.startsWith("test/") && !isQuick);
}

const isWindows = process.platform === "win32";
const PORTABLE_NOTICE = `On Windows, only the tests in ${PORTABLE_FOLDERS.join(", ")} run. The others need Linux or macOS.`;

await main(async () => {
  const args = process.argv.slice(2);
  const isSlow = !isWindows && args.some(isSlowPath);
  if (isWindows) console.log(PORTABLE_NOTICE);
  await install();
  // Declarations take most of the build's time, and no quick test needs them.
  const built = build(PUBLISHED, { hasTypes: isSlow });
  const checked = async (/** @type {string} */ script) => args.length > 0 || check(script);
  const mode = isSlow ? [] : ["--mode", isWindows ? "portable" : "quick"];
  const tested = Promise.all([checked("lint"), built.then(() => checked("types"))]).then(() =>
    run(process.execPath, ["node_modules/vitest/vitest.mjs", "run", ...mode, ...args]),
  );
  // The import rules take longest and use one core, so the tests do not wait for them.
  const [{ code }] = await Promise.all([tested, built.then(() => checked("imports"))]);
  process.exitCode = code;
});
