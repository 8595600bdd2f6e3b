import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { scriptModules } from "../../scripts/script-modules.ts";

/** The exports that the build gives to a module whose URL ends with `?script` or `?page`. */
export async function importBundled(url: string): Promise<unknown> {
  const { outputFiles } = await build({
    entryPoints: [`${fileURLToPath(url)}${new URL(url).search}`],
    format: "esm",
    write: false,
    plugins: [scriptModules],
  });
  return import(
    `data:text/javascript;base64,${Buffer.from(outputFiles[0]!.text).toString("base64")}`
  );
}
