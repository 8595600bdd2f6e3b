/**
 * `node scripts/build.ts [--install] [--types] [client] [server] [testing]`: builds the named
 * packages, or all published ones, if their sources have changed. --install installs dependencies
 * first, and --types also generates declarations.
 */
import { globSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import type { Metafile } from "esbuild";
import { CommandFailed, main, readJson, root, run } from "./commands.ts";
import { builtEntries, PUBLISHED } from "./entries.ts";
import { fingerprintOf, isStamped, writeStamp } from "./fingerprint.ts";
import { install } from "./install.ts";
import { writeLicenses } from "./licenses.ts";
import { withLock } from "./lock.ts";
import { copyLevel } from "./prebuilt-level.ts";
import { sources } from "./sources.ts";

/**
 * The inputs of the bundles. All three packages share one fingerprint, because a build takes only
 * two seconds.
 */
const SOURCES = [
  ...readdirSync(join(root, "packages")).flatMap((name) =>
    ["src", "package.json", "tsup.config.ts"].map((file) => `packages/${name}/${file}`),
  ),
  ...["scripts", "tsconfig.json", "pnpm-lock.yaml"],
];

/** In a metafile, a module that a plugin made starts with the plugin's namespace. */
const PLUGIN_MODULE = /^[a-z-]{2,}:/;

/**
 * `conclave-node`. On Windows, npm starts the program that an executable's first line names, and
 * `conclave` names `sh`: see program-start.ts.
 */
const NODE_EXECUTABLE = '#!/usr/bin/env node\nimport "./cli.js";\n';

export async function build(
  names: readonly string[],
  { hasTypes }: { hasTypes: boolean },
): Promise<void> {
  const isBuilt = (name: string) => {
    const { code, types } = stampsOf(name);
    return isStamped(hasTypes ? types : code, fingerprint);
  };
  let fingerprint = fingerprintOf(SOURCES);
  if (names.every(isBuilt)) return;
  await withLock("build", async () => {
    fingerprint = fingerprintOf(SOURCES);
    const outdated = names.filter((name) => !isBuilt(name));
    if (outdated.length > 0 && hasTypes) await writeDeclarations();
    await Promise.all(outdated.map((name) => bundle(name, hasTypes, fingerprint)));
  });
}

function stampsOf(name: string) {
  const dist = join(root, "packages", name, "dist");
  return { code: join(dist, ".built"), types: join(dist, ".built-types") };
}

/**
 * Writes a declaration file for every source file. tsup then bundles those that a package needs.
 */
async function writeDeclarations() {
  const project = join(root, ".cache/tsconfig.json");
  const settings = {
    extends: "../tsconfig.json",
    compilerOptions: {
      noEmit: false,
      declaration: true,
      emitDeclarationOnly: true,
      rootDir: "../packages",
      outDir: "declarations",
      paths: Object.fromEntries(sources.map(([name, file]) => [name, [`../packages/${file}`]])),
    },
    include: ["../packages/*/src"],
    exclude: ["../**/*.test.ts", "../packages/server/src/testing", "../packages/console"],
  };
  writeFileSync(project, JSON.stringify(settings));
  const compiler = "node_modules/typescript-native/bin/tsc";
  const { code, output } = await run(process.execPath, [compiler, "--project", project], {
    isQuiet: true,
  });
  if (code !== 0) throw new CommandFailed("writing declarations failed", output);
  const { hideInternalMembers } = await declarationEditor();
  hideInternalMembers(join(root, ".cache/declarations"));
}

// Loaded on demand, because they import TypeScript and esbuild, which may not be installed yet.
const declarationEditor = () => import("./after-install/published-declarations.ts");
const commonJs = () => import("./after-install/commonjs.ts");

async function finishDeclarations(name: string) {
  const { locateSiblings, restoreTypeExports } = await declarationEditor();
  const { declareForCommonJs } = await commonJs();
  for (const [file, source] of Object.entries(builtEntries(name))) {
    const dist = join(root, "packages", name, "dist");
    const bundled = join(dist, `${file}.d.ts`);
    restoreTypeExports(join(root, "packages", source), bundled);
    locateSiblings(bundled);
    declareForCommonJs(dist, file);
  }
}

async function bundle(name: string, hasTypes: boolean, fingerprint: string) {
  const cwd = join(root, "packages", name);
  rmSync(join(cwd, "dist"), { recursive: true, force: true });
  const tsup = join(root, "node_modules/tsup/dist/cli-default.js");
  const { code, output } = await run(process.execPath, [tsup, "--silent"], {
    cwd,
    isQuiet: true,
    env: { ...process.env, CONCLAVE_BUILD_TYPES: hasTypes ? "1" : "0" },
  });
  if (code !== 0) throw new CommandFailed(`building ${name} failed`, output);
  if (hasTypes) await finishDeclarations(name);
  await finish(name, join(cwd, "dist"));
  const { code: codeStamp, types } = stampsOf(name);
  writeStamp(codeStamp, fingerprint);
  if (hasTypes) writeStamp(types, fingerprint);
}

/**
 * Prepares the output of tsup for publishing. Source maps stay on disk for the profiler, but are
 * not published, so no file may refer to one.
 */
async function finish(name: string, dist: string) {
  const bundled = takeBundledFiles(dist);
  const files = readdirSync(dist).filter((file) => /\.c?[jt]s$/.test(file));
  for (const file of files) {
    const text = readFileSync(join(dist, file), "utf8").replace(
      /\/\/# sourceMappingURL=\S+\s*$/,
      "",
    );
    writeFileSync(join(dist, file), text);
  }
  const { translateToCommonJs } = await commonJs();
  bundled.push(...(await translateToCommonJs(dist, Object.keys(builtEntries(name)))));
  // The console and the scripts of threads are bundled separately, so the metafiles omit these.
  const separate = name === "server" ? ["bcryptjs", "preact"] : [];
  const others = separate.map((library) => join(root, "node_modules", library));
  writeLicenses(dist, bundled, others);
  if (name !== "server") return;
  await copyLevel(join(dist, "level"));
  writeFileSync(join(dist, "cli-node.js"), NODE_EXECUTABLE, { mode: 0o755 });
}

/**
 * Reads and removes esbuild's metafiles.
 * @returns the absolute paths of the files whose code is in the build
 */
function takeBundledFiles(dist: string): string[] {
  const paths = globSync("**/metafile-esm.json", { cwd: dist }).map((file) => join(dist, file));
  const metafiles: Metafile[] = paths.map(readJson);
  for (const path of paths) rmSync(path);
  return metafiles
    .flatMap(({ outputs }) => Object.values(outputs))
    .flatMap(({ inputs }) => Object.entries(inputs))
    .filter(([, { bytesInOutput }]) => bytesInOutput > 0)
    .filter(([file]) => !PLUGIN_MODULE.test(file))
    .map(([file]) => resolve(dist, "..", file));
}

if (import.meta.main) {
  await main(async () => {
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: { install: { type: "boolean" }, types: { type: "boolean" } },
    });
    const unknown = positionals.filter((name) => !PUBLISHED.includes(name));
    if (unknown.length > 0) {
      throw new CommandFailed(
        `unknown package ${unknown.join(", ")}; expected ${PUBLISHED.join(", ")}`,
      );
    }
    if (values.install) await install();
    // In a clone, the first `npx conclave` runs `prepare`, like an installation. It needs only the program, not the declarations.
    const hasTypes = values.types === true && process.env.npm_command !== "exec";
    await build(positionals.length > 0 ? positionals : PUBLISHED, { hasTypes });
  });
}
