/** Builds the site. scripts/docs.ts loads this file once the tools are installed. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { build } from "vitepress";
import { root } from "../scripts/commands.ts";
import { writeApiReference } from "./api.ts";
import { Manual } from "./manual.ts";

export async function buildSite(outDir: string): Promise<void> {
  const site = join(root, "site");
  const sources = join(site, ".cache/pages");
  await writeApiReference(sources);
  for (const [path, contents] of new Manual(root).pages()) {
    mkdirSync(dirname(join(sources, path)), { recursive: true });
    writeFileSync(join(sources, path), contents);
  }
  await build(site, { outDir });
}
