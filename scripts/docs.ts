/**
 * `npm run docs [-- DIRECTORY]`: builds the documentation site with the API reference, by default
 * into `api-docs`. A broken link is a failure.
 */
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { CommandFailed, main, root, run } from "./commands.ts";
import { install } from "./install.ts";

/** `npm run types` omits the site, whose tools only this command installs. */
async function checkTypes(): Promise<void> {
  const args = ["node_modules/typescript-native/bin/tsc", "--noEmit", "--project", "site"];
  const { code, output } = await run(process.execPath, args, { isQuiet: true });
  if (code !== 0) throw new CommandFailed("the site's scripts have type errors", output);
}

await main(async () => {
  const out = resolve(process.argv[2] ?? join(root, "api-docs"));
  await install();
  await install("site");
  await checkTypes();
  // A computed path, so that type checks do not need the site's tools.
  const { buildSite } = await import(pathToFileURL(join(root, "site/build.ts")).href);
  await buildSite(out);
  console.log(`Open ${join(out, "index.html")}`);
  console.log(`The search needs a web server: npx vite preview --outDir ${out}`);
});
