/** Turns the arguments of `npm test` into a run of Vitest. */

import { relative, resolve } from "node:path";
import { CommandFailed, root } from "./commands.ts";
import { NODE_ONLY, QUICK, SUITES, type Suite } from "./suites.ts";
import { SETTINGS, type Setting } from "./test-settings.ts";
import { type TestFile, TOPICS } from "./test-tags.ts";

export interface TestPlan {
  /** Without one, Vitest isolates each file, and runs it on every kind of server. */
  readonly suite: Suite | undefined;
  readonly setting: Setting | undefined;
  /** For Vitest: the paths that select the files, and the options that we do not know. */
  readonly args: readonly string[];
}

const OPTIONS = ["--suite", "--with", "--topic"];

export function planOf(given: readonly string[], files: readonly TestFile[]): TestPlan {
  if (given.length === 0) return { suite: QUICK, setting: undefined, args: [] };
  const words = given.flatMap((word) =>
    OPTIONS.includes(word.split("=")[0]!) ? word.split("=") : word,
  );
  const valuesOf = (option: string) =>
    words.flatMap((word, at) => (word === option ? (words[at + 1] ?? "") : []));
  const suite = chosen("suite", SUITES, valuesOf("--suite"));
  const setting = chosen("setting", SETTINGS, valuesOf("--with"));
  const args = [
    ...words.filter(
      (word, at) => !OPTIONS.includes(word) && !OPTIONS.includes(words[at - 1] ?? ""),
    ),
    ...valuesOf("--topic").flatMap((topic) => pathsAbout(topic, files)),
  ];
  if (setting !== undefined && !args.some((argument) => filesAt(argument, files).length > 0)) {
    args.push(...files.filter(setting.concerns).map(({ path }) => path));
  }
  const isNodeOnly = !args.some((argument) => needsMoreThanNode(argument, files));
  const implied = setting === undefined && isNodeOnly ? NODE_ONLY : setting?.suite;
  return { suite: suite ?? implied, setting, args: [...(setting?.args ?? []), ...args] };
}

function chosen<T extends { readonly name: string }>(
  kind: string,
  choices: readonly T[],
  names: readonly string[],
): T | undefined {
  if (names.length === 0) return undefined;
  if (names.length > 1)
    throw new CommandFailed(`expected one ${kind}; received ${names.join(", ")}`);
  const choice = choices.find(({ name }) => name === names[0]);
  if (choice !== undefined) return choice;
  const expected = choices.map(({ name }) => name).join(", ");
  throw new CommandFailed(`unknown ${kind} "${names[0]}"; expected ${expected}`);
}

function pathsAbout(topic: string, files: readonly TestFile[]): string[] {
  if (!Object.hasOwn(TOPICS, topic)) {
    throw new CommandFailed(`unknown topic "${topic}"; expected ${Object.keys(TOPICS).join(", ")}`);
  }
  return files.filter(({ tags }) => tags.includes(topic)).map(({ path }) => path);
}

const pathOf = (argument: string): string => relative(root, resolve(root, argument));

function filesAt(argument: string, files: readonly TestFile[]): TestFile[] {
  const path = pathOf(argument);
  return files.filter((file) => file.path.startsWith(path));
}

/** A folder of a package stands for its tests that need only Node, if it has any. */
function needsMoreThanNode(argument: string, files: readonly TestFile[]): boolean {
  const named = filesAt(argument, files);
  const needsMore = (file: TestFile) => !NODE_ONLY.selects(file);
  if (pathOf(argument).startsWith("test/")) return named.some(needsMore);
  return named.length > 0 && named.every(needsMore);
}
