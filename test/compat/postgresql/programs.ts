/** The folder `programs`, whose packages are installed on first use. */
import { join } from "node:path";
import { root } from "../../../scripts/commands.mjs";
import { install } from "../../../scripts/install.mjs";
import type { Tool } from "../../support/tools.ts";

const FOLDER = "test/compat/postgresql/programs";

export const inPrograms = (...names: readonly string[]): string => join(root, FOLDER, ...names);

export async function installed(name: string): Promise<Tool> {
  const present = await install(FOLDER).then(
    () => true,
    (error: unknown) => {
      console.warn(error);
      return false;
    },
  );
  return { name, path: inPrograms("node_modules"), present };
}
