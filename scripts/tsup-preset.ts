import { join } from "node:path";
import type { Plugin } from "esbuild";
import type { Options } from "tsup";
import { siblingPathOf } from "./entries.ts";
import { programStart } from "./program-start.ts";
import { requiredBuiltins } from "./required-builtins.ts";
import { scriptModules } from "./script-modules.ts";
import { packages, sources } from "./sources.ts";
import { unwrappedBuiltins } from "./unwrapped-builtins.ts";

/** The declaration files that build.ts generates before it runs tsup. */
const declarations = join(packages, "../.cache/declarations");

function importedByPath(siblings: RegExp | undefined): Plugin {
  return {
    name: "imported-by-path",
    setup({ onResolve }) {
      if (siblings === undefined) return;
      onResolve({ filter: siblings }, ({ path }) => ({
        path: siblingPathOf(path),
        external: true,
      }));
    },
  };
}

function importedWhole(standalone: Readonly<Record<string, string>>): Plugin {
  return {
    name: "imported-whole",
    setup({ onResolve }) {
      onResolve({ filter: /^\./ }, ({ path, kind, resolveDir }) => {
        if (kind !== "dynamic-import") return null;
        const isImported = ([, file]: [string, string]) =>
          join(packages, file) === join(resolveDir, path);
        const [folder] = Object.entries(standalone).find(isImported) ?? [];
        return folder === undefined ? null : { path: `./${folder}/index.js`, external: true };
      });
    },
  };
}

/**
 * esbuild escapes characters beyond ASCII, except in comments. One of them makes V8 keep the
 * whole file with two bytes for each character, and parse it more slowly.
 */
const asciiOnly: NonNullable<Options["plugins"]>[number] = {
  name: "ascii-only",
  renderChunk: (code) => ({ code: code.replaceAll("…", "...") }),
};

export interface PublishedPackage {
  /** Maps the output file of each entry point to its source, relative to `packages`. */
  readonly entries: Readonly<Record<string, string>>;
  /** Executables, which cannot be imported. */
  readonly programs?: Readonly<Record<string, string>>;
  /**
   * Modules that are each bundled into one file, with their own copy of all that they import. Maps
   * a folder below `dist` to the source.
   */
  readonly standalone?: Readonly<Record<string, string>>;
  /** The `@conclave/*` packages whose builds it imports. The others are bundled. */
  readonly siblings?: RegExp;
  /** Third-party packages that remain imports, besides its dependencies. */
  readonly external?: RegExp;
  readonly inject?: string[];
}

/** Builds a published package as ES modules, with declarations for each entry. */
export function published(options: PublishedPackage): Options[] {
  const { entries, programs = {}, standalone = {}, siblings, external, inject = [] } = options;
  const isBundled = ([name]: readonly [string, string]) => siblings?.test(name) !== true;
  const bundled = sources.filter(isBundled);
  const sourceOf = (file: string) => join(packages, file);
  const declarationsOf = (file: string) => join(declarations, file.replace(/\.ts$/, ".d.ts"));
  const code: Options = {
    entry: mapValues({ ...entries, ...programs }, sourceOf),
    format: ["esm"],
    target: "node26",
    platform: "node",
    sourcemap: true,
    metafile: true, // for the list of licenses
    splitting: true,
    treeshake: false,
    removeNodeProtocol: false, // Deno needs the prefix `node:` outside node_modules
    clean: false, // build.ts empties dist; the configurations of a package would delete each other's output
    inject: [join(packages, "../scripts/real-globals.ts"), ...inject],
    external: external === undefined ? [] : [external],
    noExternal: bundled.map(([name]) => name),
    plugins: [programStart, asciiOnly],
    esbuildPlugins: [
      scriptModules,
      requiredBuiltins,
      unwrappedBuiltins,
      importedByPath(siblings),
      importedWhole(standalone),
    ],
    esbuildOptions(esbuild) {
      // The bundlers of applications read these files too, and not all of them parse `using`.
      esbuild.supported = { using: false };
      esbuild.alias = Object.fromEntries(bundled.map(([name, file]) => [name, sourceOf(file)]));
    },
  };
  const wholes = Object.entries(standalone).map(
    ([folder, file]): Options => ({
      ...code,
      entry: { index: sourceOf(file) },
      outDir: `dist/${folder}`,
      splitting: false,
      sourcemap: false,
      minifyWhitespace: true,
    }),
  );
  const types: Options = {
    entry: mapValues(entries, sourceOf), // required by tsup, although no code is built
    format: ["esm"],
    clean: false,
    external: siblings === undefined ? [] : [siblings],
    dts: {
      only: true,
      entry: mapValues(entries, declarationsOf),
      compilerOptions: {
        paths: Object.fromEntries(bundled.map(([name, file]) => [name, [declarationsOf(file)]])),
      },
    },
  };
  // `npm start` does not need declarations.
  return process.env.CONCLAVE_BUILD_TYPES === "0" ? [code, ...wholes] : [code, ...wholes, types];
}

function mapValues(
  record: Readonly<Record<string, string>>,
  change: (value: string) => string,
): Record<string, string> {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, change(value)]));
}
