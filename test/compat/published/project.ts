import { mkdtemp, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect } from "vitest";
import { root, run } from "../../../scripts/commands.ts";
import { builtEntries, PUBLISHED } from "../../../scripts/entries.ts";
import { packageManagerEnvironment } from "../../../scripts/install.ts";

/** Turns off the requests of npm that an installation does not need. */
const WITHOUT_EXTRAS = {
  NO_COLOR: "1",
  npm_config_audit: "false",
  npm_config_update_notifier: "false",
};

/** Runs a command as a user would, outside of the package manager that started the tests. @returns its stdout and stderr */
export async function succeed(
  cwd: string,
  [command = "", ...args]: readonly string[],
  variables: NodeJS.ProcessEnv = {},
): Promise<string> {
  const env = { ...packageManagerEnvironment(), ...WITHOUT_EXTRAS, ...variables };
  const { code, output } = await run(command, args, { cwd, env, isQuiet: true });
  expect(code, output).toBe(0);
  return output;
}

/** Creates a project without dependencies below `parent`. @returns its folder */
export async function emptyProject(parent: string): Promise<string> {
  const project = await mkdtemp(join(parent, "conclave-project-"));
  const manifest = { name: "project", private: true, type: "module" };
  await writeFile(join(project, "package.json"), JSON.stringify(manifest));
  return project;
}

/** Packs the root package, as it is built now, into an empty folder. @returns the tarball */
export async function packRoot(folder: string): Promise<string> {
  await succeed(root, ["npm", "pack", "--ignore-scripts", "--pack-destination", folder]);
  const [tarball = ""] = await readdir(folder);
  return join(folder, tarball);
}

/** The names that users import, each with the path of its declarations. */
export function publicEntries(): [name: string, types: string][] {
  return PUBLISHED.flatMap((folder) =>
    Object.keys(builtEntries(folder))
      .filter((file) => file !== "simulation") // Only the testing kit imports it, by its path.
      .map((file): [string, string] => [
        file === "index" ? `conclave/${folder}` : `conclave/${folder}/${file}`,
        `./packages/${folder}/dist/${file}.d.ts`,
      ]),
  );
}
