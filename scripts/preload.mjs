/**
 * Preloaded by the commands that users run. It is JavaScript because it serves the two cases in
 * which Node cannot load the other scripts: an older Node, and a checkout below `node_modules`.
 */
import { readFileSync } from "node:fs";
import nodeModule from "node:module";

// npm only warns about `engines`, and an older Node would fail with an error that names no cause.
const { engines } = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8"));
const needed = Number(/\d+/.exec(engines.node));
if (Number.parseInt(process.versions.node, 10) < needed) {
  process.stderr.write(`Conclave needs Node.js ${needed} or later; this is ${process.version}\n`);
  process.exit(1);
}

// A package manager that installs from git may build there, where Node refuses to strip types.
const scripts = new URL(".", import.meta.url).href;
if (scripts.includes("/node_modules/")) {
  nodeModule.registerHooks({
    load(url, context, nextLoad) {
      if (!url.startsWith(scripts) || !url.endsWith(".ts")) return nextLoad(url, context);
      const source = nodeModule.stripTypeScriptTypes(readFileSync(new URL(url), "utf8"));
      return { format: "module", source, shortCircuit: true };
    },
  });
}
