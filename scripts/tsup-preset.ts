import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { type Plugin, transform } from "esbuild";
import type { Options } from "tsup";
import { siblingPathOf } from "./entries.mjs";
import { programStart } from "./program-start.ts";
import { requiredBuiltins } from "./required-builtins.ts";
import { scriptModules } from "./script-modules.ts";
import { packages, sources } from "./sources.mjs";

/** The declaration files that build.mjs generates before it runs tsup. */
const declarations = join(packages, "../.cache/declarations");

/**
 * tsup converts chunks to CommonJS with Sucrase, which writes invalid code for a class that has both fields and `super(), …` in its
 * constructor, as jose's errors do. This plugin removes the field syntax first.
 */
const joseWithoutClassFields: Plugin = {
  name: "jose-without-class-fields",
  setup({ onLoad }) {
    onLoad({ filter: /node_modules[\\/]jose[\\/].*errors\.js$/ }, async ({ path }) => {
      const supported = { "class-field": false, "class-static-field": false };
      return { contents: (await transform(await readFile(path), { supported })).code };
    });
  },
};

/**
 * Sucrase also takes `this.#name = …`, and the initializer of a public field, for an assignment to
 * an export of that name, and then overwrites the export. A static field does no harm, because a
 * chunk assigns its exports at its end.
 */
const OVERWRITTEN_EXPORT = /(?:#|__init\d*\(\) \{this\.)(\w+) *\S{0,3}= *exports\.\1\b/;

const intactExports: NonNullable<Options["plugins"]>[number] = {
  name: "intact-exports",
  async buildEnd({ writtenFiles }) {
    for (const { name: file } of writtenFiles.filter(({ name }) => name.endsWith(".cjs"))) {
      const [, name] = OVERWRITTEN_EXPORT.exec(await readFile(file, "utf8")) ?? [];
      if (name !== undefined)
        throw new Error(`${file}: the field ${name} has the name of an export`);
    }
  },
};

function importedByPath(siblings: RegExp | undefined, extension: "js" | "cjs"): Plugin {
  return {
    name: "imported-by-path",
    setup({ onResolve }) {
      if (siblings === undefined) return;
      onResolve({ filter: siblings }, ({ path }) => ({
        path: siblingPathOf(path, extension),
        external: true,
      }));
    },
  };
}

export interface PublishedPackage {
  /** Maps the output file of each entry point to its source, relative to `packages`. */
  readonly entries: Readonly<Record<string, string>>;
  /** Executables, which cannot be imported. */
  readonly programs?: Readonly<Record<string, string>>;
  /** The `@conclave/*` packages whose builds it imports. The others are bundled. */
  readonly siblings?: RegExp;
  /** Third-party packages that remain imports, besides its dependencies. */
  readonly external?: RegExp;
  /** Dependencies that are ES modules only, which Jest's `require` cannot load. */
  readonly bundledForRequire?: readonly string[];
  readonly inject?: string[];
}

/** Builds a published package as ES modules and CommonJS, with declarations for each entry. */
export function published(options: PublishedPackage): Options[] {
  const {
    entries,
    programs = {},
    siblings,
    external,
    bundledForRequire = [],
    inject = [],
  } = options;
  const isBundled = ([name]: readonly [string, string]) => siblings?.test(name) !== true;
  const bundled = sources.filter(isBundled);
  const sourceOf = (file: string) => join(packages, file);
  const declarationsOf = (file: string) => join(declarations, file.replace(/\.ts$/, ".d.ts"));
  const code: Options = {
    target: "node26",
    platform: "node",
    sourcemap: true,
    metafile: true, // for the list of licenses
    splitting: true,
    treeshake: false,
    removeNodeProtocol: false, // Deno needs the prefix `node:` outside node_modules
    clean: false, // build.mjs empties dist; the configurations of a package would delete each other's output
    inject: [join(packages, "../scripts/real-globals.ts"), ...inject],
    external: external === undefined ? [] : [external],
    noExternal: bundled.map(([name]) => name),
    plugins: [programStart, intactExports],
    esbuildOptions(esbuild) {
      // The bundlers of applications read these files too, and not all of them parse `using`.
      esbuild.supported = { using: false };
      esbuild.alias = Object.fromEntries(bundled.map(([name, file]) => [name, sourceOf(file)]));
    },
  };
  const types: Options = {
    entry: mapValues(entries, sourceOf), // required by tsup, although no code is built
    format: ["esm", "cjs"],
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
  return [
    {
      ...code,
      format: ["esm"],
      entry: mapValues({ ...entries, ...programs }, sourceOf),
      esbuildPlugins: [scriptModules, requiredBuiltins, importedByPath(siblings, "js")],
    },
    {
      ...code,
      format: ["cjs"],
      define: { "import.meta.url": "__filename" }, // used only for `createRequire`, which accepts both
      entry: mapValues(entries, sourceOf),
      esbuildPlugins: [scriptModules, joseWithoutClassFields, importedByPath(siblings, "cjs")],
      noExternal: [...bundled.map(([name]) => name), ...bundledForRequire],
    },
    // `npm start` does not need declarations.
    ...(process.env.CONCLAVE_BUILD_TYPES === "0" ? [] : [types]),
  ];
}

function mapValues(
  record: Readonly<Record<string, string>>,
  change: (value: string) => string,
): Record<string, string> {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, change(value)]));
}
