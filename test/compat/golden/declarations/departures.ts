/** Compiles the programs of releases with the published declarations of a later version. */
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { basename, join, relative } from "node:path";
import ts from "typescript";
import { root } from "../../../../scripts/commands.mjs";
import { PUBLISHED } from "../../../../scripts/entries.mjs";
import { releaseIndex } from "../../../support/releases.mjs";
import { runCommand } from "../../../support/run-command.ts";
import {
  PRELUDE,
  type RecordedEntry,
  reExportsOf,
  type Use,
  type UseKind,
  usesOf,
} from "./uses.ts";

/** Compiling takes a few seconds on an idle machine. */
export const COMPILED_WITHIN_MS = 120_000;

/** A use of a released name that does not compile. */
export interface Departure {
  readonly version: string;
  /** A `call` is any line of the recording itself. */
  readonly kind: UseKind | "call";
  readonly name: string;
  /** Whether `exactOptionalPropertyTypes` was set. */
  readonly isExact: boolean;
  readonly message: string;
}

export interface Versions {
  /** Releases whose names are used in every way. */
  readonly used: readonly string[];
  readonly calledOnly: readonly string[];
}

/** @param checkout with its declarations built */
export async function departuresOf(
  checkout: string,
  { used, calledOnly }: Versions,
): Promise<Departure[]> {
  const versions = [...calledOnly, ...used];
  // Below `test/`, the compiler finds the types of Node and of the optional peers.
  mkdirSync(join(root, "test/.cache"), { recursive: true });
  const folder = mkdtempSync(join(root, "test/.cache/declarations-"));
  try {
    install(checkout, folder);
    for (const version of versions) copyRecording(version, folder);
    const programs = new Map(used.flatMap((version) => writePrograms(version, folder)));
    const both = [true, false].map((isExact) => compile(folder, versions, programs, isExact));
    return (await Promise.all(both)).flat();
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Copies instead of linking, because a program may name any file of a linked package. */
function install(checkout: string, folder: string): void {
  const filter = (path: string): boolean => /\.d\.c?ts$/.test(path) || statSync(path).isDirectory();
  const copy = (from: string, to: string): void =>
    cpSync(join(checkout, from), join(folder, "node_modules", to), {
      recursive: true,
      filter: (path) => basename(path) === "package.json" || filter(path),
    });
  copy("package.json", "conclave/package.json");
  for (const name of PUBLISHED) {
    copy(`packages/${name}/dist`, `conclave/packages/${name}/dist`);
    copy(`packages/${name}/dist`, `@conclave/${name}/dist`);
    copy(`packages/${name}/package.json`, `@conclave/${name}/package.json`);
  }
  writeFileSync(join(folder, "package.json"), JSON.stringify({ type: "module" }));
}

/** The files of a release import each other, but are stored in several folders. */
function copyRecording(version: string, folder: string): void {
  for (const name of releaseIndex.filesOf(version)) {
    if (!name.startsWith("declarations/")) continue;
    cpSync(releaseIndex.pathOf(version, name), join(folder, version, basename(name)));
  }
}

/** @returns the use in each line of each generated file, or null for its imports */
function writePrograms(version: string, folder: string): [string, (Use | null)[]][] {
  const read = (name: string): string => readFileSync(join(folder, version, name), "utf8");
  const imports = read("compared.ts").matchAll(/^import type \* as (\w+) from "(@.*)";$/gm);
  const entries = [...imports].map(([, entry = "", module = ""]): RecordedEntry => {
    const text = read(`${entry}.d.ts`);
    return {
      entry,
      module,
      source: ts.createSourceFile(entry, text, ts.ScriptTarget.Latest, true),
    };
  });
  const head = entries.flatMap(({ entry, module }) => [
    `import * as ${entry} from "${module}";`,
    `import type * as before_${entry} from "./${entry}.js";`,
  ]);
  const write = (name: string, lines: readonly (string | Use)[]): [string, (Use | null)[]] => {
    const text = lines.map((line) => (typeof line === "string" ? line : line.code)).join("\n");
    writeFileSync(join(folder, version, name), text);
    return [`${version}/${name}`, lines.map((line) => (typeof line === "string" ? null : line))];
  };
  const inRoot = entries.map((each) => ({ ...each, module: each.module.slice(1) }));
  return [
    write("uses.ts", [...head, ...PRELUDE, ...usesOf(entries)]),
    ...["mts", "cts"].flatMap((extension) => [
      write(`packages.${extension}`, reExportsOf(entries)),
      write(`root.${extension}`, reExportsOf(inRoot)),
    ]),
  ];
}

async function compile(
  folder: string,
  versions: readonly string[],
  programs: ReadonlyMap<string, readonly (Use | null)[]>,
  isExact: boolean,
): Promise<Departure[]> {
  const project = join(folder, `tsconfig.${isExact}.json`);
  const compilerOptions = {
    strict: true,
    exactOptionalPropertyTypes: isExact,
    module: "NodeNext",
    lib: ["ES2023", "ESNext.Disposable"],
    types: ["node"],
    skipLibCheck: true,
    declaration: true,
    emitDeclarationOnly: true,
    outDir: `emitted-${isExact}`,
    rootDir: ".",
  };
  const files = [...programs.keys(), ...versions.map((version) => `${version}/compared.ts`)];
  writeFileSync(project, JSON.stringify({ compilerOptions, files }));
  const { stdout, stderr, signal } = await runCommand(
    process.execPath,
    [join(root, "node_modules/typescript-native/bin/tsc"), "-p", project, "--pretty", "false"],
    { timeoutMs: COMPILED_WITHIN_MS },
  );
  if (stderr !== "" || signal !== null) throw new Error(`the compiler failed: ${signal ?? stderr}`);
  const errors = stdout.split(/\n(?=\S)/).filter((error) => error.trim() !== "");
  return errors.map((error) => {
    const [, path = "", line = "", message = error] =
      /^(.+?)\((\d+),\d+\): (.*)/s.exec(error) ?? [];
    const file = relative(folder, path);
    const use = programs.get(file)?.[Number(line) - 1];
    const version = file.split("/")[0]!;
    return {
      version,
      kind: use?.kind ?? "call",
      name: use?.name ?? `${file}:${line}`,
      isExact,
      message,
    };
  });
}
