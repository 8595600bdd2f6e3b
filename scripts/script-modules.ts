import { dirname, join, resolve } from "node:path";
import { build, type Plugin as EsbuildPlugin } from "esbuild";
import type { Plugin as VitePlugin } from "vite";
import { packages, sources } from "./sources.ts";

/**
 * Importing `./module.ts?script` yields the text of a script that bundles the module and its imports. A worker can be started from
 * that text in either module format, from the sources or a build, and after a user's bundler has processed the package. A file
 * that is located at run time would not work in all of these cases.
 */
const SCRIPT = "?script";
/** Importing `./main.tsx?page` yields the `script` and `style` of a web page, which the server keeps in memory. */
const PAGE = "?page";

const isBundled = (path: string): boolean => path.endsWith(SCRIPT) || path.endsWith(PAGE);

const bundledModule = (id: string): Promise<string> =>
  id.endsWith(PAGE)
    ? pageModule(id.slice(0, -PAGE.length))
    : scriptModule(id.slice(0, -SCRIPT.length));

/** A script has its own copy of `verify`, which nothing enables, so these checks could never run. */
const withoutRoutingChecks: EsbuildPlugin = {
  name: "without-routing-checks",
  setup({ onLoad }) {
    onLoad({ filter: /routing[\\/]invariants\.ts$/ }, () => ({
      contents: "export function checkInvariants() {}",
    }));
  },
};

async function scriptModule(path: string): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [path],
    bundle: true,
    minify: true,
    write: false,
    format: "iife",
    platform: "node",
    target: "node26",
    supported: { using: false }, // Bun 1.3 crashes on it in a thread
    alias: Object.fromEntries(sources.map(([name, file]) => [name, join(packages, file)])),
    conditions: ["module"],
    plugins: [withoutRoutingChecks],
  });
  return `export default ${JSON.stringify(outputFiles[0]?.text)};`;
}

async function pageModule(path: string): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [path],
    outdir: "page",
    bundle: true,
    minify: true,
    write: false,
    format: "esm",
    platform: "browser",
    target: "es2022",
    jsx: "automatic",
    jsxImportSource: "preact",
    legalComments: "none",
  });
  const textOf = (extension: string) =>
    JSON.stringify(outputFiles.find((file) => file.path.endsWith(extension))?.text ?? "");
  return `export const script = ${textOf(".js")}; export const style = ${textOf(".css")};`;
}

/** For builds with esbuild and tsup. */
export const scriptModules: EsbuildPlugin = {
  name: "script-modules",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /\?(script|page)$/ }, ({ path, resolveDir }) => ({
      path: resolve(resolveDir, path),
      namespace: "bundled",
    }));
    onLoad({ filter: /.*/, namespace: "bundled" }, async ({ path }) => ({
      contents: await bundledModule(path),
    }));
  },
};

/** For tests, which run on the sources. */
export function scriptModulesOfSources(): VitePlugin {
  return {
    name: "script-modules",
    enforce: "pre",
    resolveId(source, importer) {
      if (!isBundled(source) || importer === undefined) return null;
      return resolve(dirname(importer), source);
    },
    load(id) {
      return isBundled(id) ? bundledModule(id) : null;
    },
  };
}
