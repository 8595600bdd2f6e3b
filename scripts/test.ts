/**
 * `npm test`: checks formatting, types and import rules, then runs the quick suite.
 * `npm test -- --slow`: the same, together with the slow suite.
 * `npm test -- FOLDER …`: runs only the tests in these folders or files. Other arguments are passed
 * to Vitest.
 * `npm test -- --topic TOPIC`: runs all tests about a topic, whatever their suites. On Windows,
 * only the portable tests run.
 */
import { relative } from "node:path";
import { build } from "./build.ts";
import { CommandFailed, main, root, run, runNpm } from "./commands.ts";
import { PUBLISHED } from "./entries.ts";
import { install } from "./install.ts";
import { NODE_ONLY, PORTABLE_FOLDERS } from "./suites.ts";
import { TOPICS, testFiles } from "./test-tags.ts";

/** @param script of package.json */
async function check(script: string) {
  const { code, output } = await runNpm("npm", ["run", "--silent", script], { isQuiet: true });
  if (code !== 0) throw new CommandFailed(`failed: npm run ${script}`, output);
  console.log(`passed: npm run ${script}`);
}

import type { TestFile } from "./test-tags.ts";

/** Replaces each `--topic TOPIC` with the paths of its files. */
function withFilesOfTopics(args: readonly string[], files: readonly TestFile[]) {
  const words = args.flatMap((word) => (word.startsWith("--topic=") ? word.split("=") : word));
  return words.flatMap((word, at) => {
    if (words[at - 1] === "--topic") return [];
    if (word !== "--topic") return [word];
    const topic = words[at + 1] ?? "";
    if (!Object.hasOwn(TOPICS, topic)) {
      throw new CommandFailed(
        `unknown topic "${topic}"; expected ${Object.keys(TOPICS).join(", ")}`,
      );
    }
    return files.filter(({ tags }) => tags.includes(topic)).map(({ path }) => path);
  });
}

/**
 * Whether an argument asks for tests that need more than Node. A folder of a package stands for its
 * other tests, if it has any.
 */
function isSlowPath(argument: string, files: readonly TestFile[]) {
  const path = relative(root, argument);
  const named = files.filter((file) => file.path.startsWith(path));
  const isSlow = (file: TestFile) => !NODE_ONLY.selects(file);
  if (path.startsWith("test/")) return named.some(isSlow);
  return path.includes(".slow.") || (named.length > 0 && named.every(isSlow));
}

const isWindows = process.platform === "win32";
const PORTABLE_NOTICE = `On Windows, only the tests in ${PORTABLE_FOLDERS.join(", ")} run. The others need Linux or macOS.`;

await main(async () => {
  const files = testFiles();
  const given = process.argv.slice(2);
  const args = withFilesOfTopics(given, files).filter((word) => word !== "--slow");
  const isSlow = !isWindows && args.some((argument) => isSlowPath(argument, files));
  if (isWindows) console.log(PORTABLE_NOTICE);
  await install();
  // Declarations take most of the build's time, and no quick test needs them.
  const built = build(PUBLISHED, { hasTypes: isSlow });
  const checked = async (script: string) => args.length > 0 || check(script);
  const suite = given.length > 0 ? NODE_ONLY.name : "quick";
  const mode = isSlow ? [] : ["--mode", isWindows ? "portable" : suite];
  const tested = Promise.all([checked("lint"), built.then(() => checked("types"))]).then(() =>
    run(process.execPath, ["node_modules/vitest/vitest.mjs", "run", ...mode, ...args]),
  );
  // The import rules take longest and use one core, so the tests do not wait for them.
  const [{ code }] = await Promise.all([tested, built.then(() => checked("imports"))]);
  process.exitCode = code;
});
