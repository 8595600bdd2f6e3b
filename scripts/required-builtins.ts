import { isBuiltin } from "node:module";
import type { Plugin } from "esbuild";

/**
 * An ES module has no `require`, so a bundled CommonJS package could not load Node's own modules.
 * This plugin turns those calls into imports.
 */
export const requiredBuiltins: Plugin = {
  name: "required-builtins",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^[a-z_]+$/ }, ({ path, kind }) =>
      kind === "require-call" && isBuiltin(path) ? { path, namespace: "builtin" } : null,
    );
    onLoad({ filter: /.*/, namespace: "builtin" }, ({ path }) => ({
      contents: `export * from "node:${path}";`,
    }));
  },
};
