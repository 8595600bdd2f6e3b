// @ts-check
/**
 * `node scripts/entries.mjs [--write]`: keeps the entry points in the manifests consistent. Each is declared once, in its package's `exports`,
 * with its source as "conclave-source". The other fields are derived from it. Without --write, the script fails if a manifest is out of date.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join, posix } from "node:path";
import { fileURLToPath } from "node:url";
import { CommandFailed, main, readJson, root } from "./commands.mjs";

/** The packages that are built. Each can be installed alone as `@conclave/NAME`; the root package offers all as `conclave/NAME`. */
export const PUBLISHED = ["client", "server", "testing"];

/** The testing kit as the root package ships it: see {@link withRelativeImports}. */
export const ROOT_KIT = "packages/testing/dist/root";

/** The file of an entry below `dist`, without its extension. @param {string} entry */
const fileOf = (entry) => (entry === "." ? "index" : entry.slice(2));

/** @param {string} file */
const targets = (file) => ({
  import: { types: `${file}.d.ts`, default: `${file}.js` },
  require: { types: `${file}.d.cts`, default: `${file}.cjs` },
});

/**
 * Maps each output file to its source, relative to `packages`.
 * @param {string} folder of the package
 * @returns {Record<string, string>}
 */
export function builtEntries(folder) {
  const { exports } = readJson(join(root, "packages", folder, "package.json"));
  return Object.fromEntries(
    Object.entries(exports).map(([entry, target]) => [
      fileOf(entry),
      posix.join(folder, target["conclave-source"]),
    ]),
  );
}

/**
 * A built file of the testing kit, for {@link ROOT_KIT}. The kit imports `@conclave/client` and `@conclave/server`, which do not
 * exist where only the root package is installed. Relative paths reach the same files as `conclave/client` with every resolver.
 * @param {string} file its name @param {string} text
 */
export function withRelativeImports(file, text) {
  const extension = /\.c[jt]s$/.test(file) ? "cjs" : "js";
  return text.replaceAll(
    /(["'])@conclave\/(client|server)(\/[\w/-]+)?\1/g,
    (_, quote, folder, entry = "") =>
      `${quote}../../../${folder}/dist/${fileOf(`.${entry}`)}.${extension}${quote}`,
  );
}

/** The expected contents of each manifest. @returns {Record<string, any>} */
function manifests() {
  const rootManifest = readJson(join(root, "package.json"));
  rootManifest.exports = {};
  rootManifest.typesVersions = { "*": {} };
  /** @type {Record<string, any>} */
  const all = {};
  for (const folder of PUBLISHED) {
    const path = `packages/${folder}/package.json`;
    const manifest = readJson(join(root, path));
    const entries = Object.entries(manifest.exports);
    manifest.typesVersions = { "*": {} };
    for (const [entry, { "conclave-source": source }] of entries) {
      const file = fileOf(entry);
      manifest.exports[entry] = { "conclave-source": source, ...targets(`./dist/${file}`) };
      if (entry !== ".") manifest.typesVersions["*"][file] = [`./dist/${file}.d.cts`];
      const built = `./${folder === "testing" ? ROOT_KIT : `packages/${folder}/dist`}/${file}`;
      const name = posix.join(folder, entry);
      rootManifest.exports[`./${name}`] = targets(built);
      rootManifest.typesVersions["*"][name] = [`${built}.d.cts`];
    }
    all[path] = manifest;
  }
  return { ...all, "package.json": rootManifest };
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await main(async () => {
    for (const [path, manifest] of Object.entries(manifests())) {
      const text = `${JSON.stringify(manifest, null, 2)}\n`;
      if (text === readFileSync(join(root, path), "utf8")) continue;
      if (!process.argv.includes("--write")) {
        throw new CommandFailed(`${path} is out of date: run node scripts/entries.mjs --write`);
      }
      writeFileSync(join(root, path), text);
    }
  });
}
