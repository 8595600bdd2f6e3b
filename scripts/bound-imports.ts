import type { Plugin } from "vite";

const SOURCE = /\/packages\/[^/]+\/src\/.*(?<!\.test)\.ts$/;
/** A named import of one of our own modules, as esbuild prints it once types are removed. */
const NAMED_IMPORT = /^import \{([^}]*)\} from ("(?:\.|@conclave\/)[^"]*");$/gm;

/**
 * Vitest turns every use of an import into a call of a getter, which slows down code that crosses modules often. This plugin reads
 * each import once, into a constant. That is equivalent as long as imports have no cycles (`npm run imports` checks it) and no module
 * exports a variable that it reassigns. Line numbers do not change.
 */
export function boundImports(): Plugin {
  return {
    name: "bound-imports",
    transform(code, id) {
      if (!SOURCE.test(id) || id.includes("/node_modules/")) return null;
      if (/^export let /m.test(code)) this.error("tests would not see changes of an `export let`");
      let count = 0;
      const bound = code.replace(NAMED_IMPORT, (_, names: string, from: string) => {
        const module = `__bound_${count++}__`;
        return `import * as ${module} from ${from}; const {${names.replaceAll(" as ", ": ")}} = ${module};`;
      });
      return { code: bound, map: null };
    },
  };
}
