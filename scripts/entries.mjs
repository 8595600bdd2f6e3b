// @ts-check
/**
 * `node scripts/entries.mjs [--write]`: keeps the entry points in the manifests consistent. Each is declared once, in its package's `exports`,
 * with its source as "conclave-source". The other fields are derived from it. Without --write, the script fails if a manifest is out of date.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join, posix } from "node:path";
import { fileURLToPath } from "node:url";
import { CommandFailed, main, readJson, root } from "./commands.mjs";

/**
 * The packages that are built. Only the root package is published, and it offers each as
 * `conclave/NAME`.
 */
export const PUBLISHED = ["client", "server", "testing"];

/** The file of an entry below `dist`, without its extension. @param {string} entry */
const fileOf = (entry) => (entry === "." ? "index" : entry.slice(2));

/** @param {string} file */
const targets = (file) => ({
  import: { types: `${file}.d.ts`, default: `${file}.js` },
  require: { types: `${file}.d.cts`, default: `${file}.cjs` },
});

/**
 * The entries of a package that are built, each with its source. An entry that is only a path is
 * for this repository's tests.
 * @param {{ exports: Record<string, any> }} manifest
 * @returns {[entry: string, source: string][]}
 */
function sourcesOf({ exports }) {
  return Object.entries(exports).flatMap(([entry, target]) =>
    typeof target === "string" ? [] : [[entry, target["conclave-source"]]],
  );
}

/**
 * Maps each output file to its source, relative to `packages`.
 * @param {string} folder of the package
 * @returns {Record<string, string>}
 */
export function builtEntries(folder) {
  const entries = sourcesOf(readJson(join(root, "packages", folder, "package.json")));
  return Object.fromEntries(
    entries.map(([entry, source]) => [fileOf(entry), posix.join(folder, source)]),
  );
}

/**
 * How one build imports an entry of another, whose name does not exist where `conclave` is
 * installed.
 * @param {string} name such as `@conclave/client/simulation` @param {"js" | "cjs"} extension
 */
export function siblingPathOf(name, extension) {
  const [, folder, file = "index"] = name.split("/");
  return `../../${folder}/dist/${file}.${extension}`;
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
    for (const [entry, source] of sourcesOf(manifest)) {
      const file = `dist/${fileOf(entry)}`;
      manifest.exports[entry] = {
        "conclave-source": source,
        import: `./${file}.js`,
        require: `./${file}.cjs`,
      };
      const built = `./packages/${folder}/${file}`;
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
