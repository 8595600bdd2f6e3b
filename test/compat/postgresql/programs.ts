/** The folder `programs`, whose packages are installed on first use. */
import { join } from "node:path";
import { root } from "../../../scripts/commands.ts";
import { installedIn } from "../../support/installed-packages.ts";
import type { Tool } from "../../support/tools.ts";

const FOLDER = "test/compat/postgresql/programs";

export const inPrograms = (...names: readonly string[]): string => join(root, FOLDER, ...names);

export const installed = (name: string): Promise<Tool> => installedIn(FOLDER, name);
