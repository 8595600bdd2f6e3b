/**
 * `npm run docs [-- DIRECTORY]`: builds the documentation site with the API reference, by default
 * into `api-docs`. A broken link is a failure.
 */
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { main, root } from "./commands.ts";
import { install } from "./install.ts";

await main(async () => {
  const out = resolve(process.argv[2] ?? join(root, "api-docs"));
  await install();
  await install("site");
  // A computed path, so that type checks do not need the site's tools.
  const { buildSite } = await import(pathToFileURL(join(root, "site/build.mjs")).href);
  await buildSite(out);
  console.log(`Open ${join(out, "index.html")}`);
  console.log(`The search needs a web server: npx vite preview --outDir ${out}`);
});
