import { isBuiltin } from "node:module";
import type { Plugin } from "esbuild";
import { packages } from "./sources.ts";

const READER = "read-builtin";

/** A Node without `getBuiltinModule` would fail before an entry point can check its version. */
const READER_CODE = `import { whyUnsupported } from "./base/src/supported-runtime.ts";
export function readBuiltin(name) {
  if (process.getBuiltinModule === undefined) throw new Error(whyUnsupported());
  return process.getBuiltinModule(name);
}`;

/**
 * An `import` of one of Node's modules runs all its lazy getters: those of `node:tls` decode the
 * root certificates, and those of `node:http` load undici. With this plugin, a bundle reads only
 * the names that it uses. `node:module` stays an import, because Jest replaces it.
 */
export const unwrappedBuiltins: Plugin = {
  name: "unwrapped-builtins",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^[a-z]/ }, ({ path, kind }) => {
      const isUnwrapped = path === READER || (isBuiltin(path) && !path.endsWith("module"));
      if (kind !== "import-statement" || !isUnwrapped) return null;
      return { path, namespace: "unwrapped", sideEffects: false };
    });
    onLoad({ filter: /.*/, namespace: "unwrapped" }, ({ path }) => ({
      contents: path === READER ? READER_CODE : exportsOf(path),
      resolveDir: packages,
    }));
  },
};

/** The annotation lets the bundler drop each export that nothing imports. */
function exportsOf(path: string): string {
  const module = `readBuiltin("node:${path.replace("node:", "")}")`;
  const named = Object.keys(process.getBuiltinModule(path)!).map(
    (name) => `const _${name} = /* @__PURE__ */ (() => ${module}.${name})();
      export { _${name} as ${name} };`,
  );
  return `import { readBuiltin } from "${READER}";
    export default /* @__PURE__ */ ${module};
    ${named.join("\n")}`;
}
