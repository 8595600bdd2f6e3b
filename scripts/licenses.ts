/** The licenses of third-party code that is copied into a build must be distributed with it. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join, relative, sep } from "node:path";
import { root } from "./commands.ts";

/**
 * Writes the file `LICENSES`, unless there is no third-party code.
 * @param target the folder of the build
 * @param sources absolute paths of the bundled files; those outside `node_modules` are ignored
 * @param others folders of further code in the build
 */
export function writeLicenses(
  target: string,
  sources: readonly string[],
  others: readonly string[] = [],
) {
  const packages = sources
    .map((file) => relative(root, file).replaceAll(sep, "/"))
    .flatMap((file) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file) ?? [])
    .map((folder) => join(root, folder));
  const folders = [...new Set([...packages.sort(), ...others])];
  if (folders.length > 0)
    writeFileSync(join(target, "LICENSES"), folders.map(licenseOf).join("\n\n"));
}

function licenseOf(folder: string) {
  const file = readdirSync(folder).find((name) => /^(licen[sc]e|copying)/i.test(name));
  if (file === undefined) throw new Error(`${folder} has no license file`);
  return `# ${basename(folder)}\n\n${readFileSync(join(folder, file), "utf8")}`;
}
