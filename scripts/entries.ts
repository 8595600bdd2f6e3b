/**
 * The entry points of the build. Each is declared in its package's `exports`, with its source as
 * "conclave-source".
 */
import { join, posix } from "node:path";
import { readJson, root } from "./commands.ts";

/**
 * The packages that are built. Only the root package is published, and it offers each as
 * `conclave/NAME`.
 */
export const PUBLISHED = ["client", "server", "testing"];

/** The `package.json` of a folder in `packages`. */
export interface Manifest {
  readonly name: string;
  readonly exports: Readonly<Record<string, string | { readonly "conclave-source": string }>>;
}

/** The file of an entry below `dist`, without its extension. */
const fileOf = (entry: string) => (entry === "." ? "index" : entry.slice(2));

/**
 * The entries of a package that are built, each with its source. An entry that is only a path is
 * for this repository's tests.
 */
function sourcesOf({ exports }: Manifest): [entry: string, source: string][] {
  return Object.entries(exports).flatMap(([entry, target]) =>
    typeof target === "string" ? [] : [[entry, target["conclave-source"]]],
  );
}

/**
 * Maps each output file to its source, relative to `packages`.
 * @param folder of the package
 */
export function builtEntries(folder: string): Record<string, string> {
  const entries = sourcesOf(readJson(join(root, "packages", folder, "package.json")));
  return Object.fromEntries(
    entries.map(([entry, source]) => [fileOf(entry), posix.join(folder, source)]),
  );
}

/**
 * How one build imports an entry of another, whose name does not exist where `conclave` is
 * installed.
 * @param name such as `@conclave/client/simulation`
 */
export function siblingPathOf(name: string) {
  const [, folder, file = "index"] = name.split("/");
  return `../../${folder}/dist/${file}.js`;
}
