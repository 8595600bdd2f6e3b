/**
 * Locates the sources of our packages for builds without workspace links, which npm does not create
 * when it installs from git.
 */
import { readdirSync } from "node:fs";
import { join, posix } from "node:path";
import { fileURLToPath } from "node:url";
import { readJson } from "./commands.ts";
import type { Manifest } from "./entries.ts";

// Uses `import.meta.url`, the only property that tsup preserves when it bundles its configuration into another folder.
export const packages = fileURLToPath(new URL("../packages", import.meta.url));

/**
 * Each export with its source, relative to `packages`: for example, `@conclave/wire/etcd-errors`
 * and `wire/src/etcd-errors.ts`.
 */
export const sources: readonly (readonly [name: string, file: string])[] = readdirSync(
  packages,
).flatMap((folder) => {
  const { name, exports }: Manifest = readJson(join(packages, folder, "package.json"));
  return Object.entries(exports).map(([entry, target]) => {
    const source = typeof target === "string" ? target : target["conclave-source"];
    return [posix.join(name, entry), posix.join(folder, source)] as const;
  });
});
