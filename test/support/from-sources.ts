/**
 * `node --import ./test/support/from-sources.ts PROGRAM`: the program imports the sources of our
 * packages instead of their builds. Threads and the console's page are bundled when imported.
 */
import { readFileSync } from "node:fs";
import { enableCompileCache, registerHooks } from "node:module";
import { join } from "node:path";

const BUNDLED = /\?(script|page)$/;
const BUNDLER = new URL("bundled-module.ts", import.meta.url).href;
const PACKAGES = new URL("../../packages/", import.meta.url).href;

const moduleOf = (source: string) => ({ format: "module", source, shortCircuit: true });

// Removing the types of all sources takes more than a second, and the cache keeps the result.
enableCompileCache(join(import.meta.dirname, "../../.cache/compile"));

registerHooks({
  resolve: (specifier, context, nextResolve) =>
    nextResolve(specifier, { ...context, conditions: [...context.conditions, "conclave-source"] }),

  load(url, context, nextLoad) {
    // The sources import `version` by name, which keeps the rest of the manifest out of the build.
    if (url.startsWith(PACKAGES) && url.endsWith("/package.json")) {
      const { version } = JSON.parse(readFileSync(new URL(url), "utf8"));
      return moduleOf(`export const version = ${JSON.stringify(version)};`);
    }
    if (!BUNDLED.test(url)) return nextLoad(url, context);
    // A hook is synchronous, and esbuild's plugins are not, so the module waits for its own bundle.
    return moduleOf(`
      import { importBundled } from ${JSON.stringify(BUNDLER)};
      const { default: text, script, style } = await importBundled(import.meta.url);
      export { text as default, script, style };`);
  },
});
