import { join } from "node:path";
import { root } from "../../scripts/commands.ts";
import { install } from "../../scripts/install.ts";
import type { Tool } from "./tools.ts";

type Workspace = NonNullable<Parameters<typeof install>[0]>;

/** Installs the packages of a separate workspace on first use. They are missing if that fails. */
export async function installedIn(folder: Workspace, name: string): Promise<Tool> {
  const present = await install(folder).then(
    () => true,
    (error: unknown) => {
      console.warn(error);
      return false;
    },
  );
  return { name, path: join(root, folder, "node_modules"), present };
}
