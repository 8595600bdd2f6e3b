import { compileFunction } from "node:vm";

/** Runs a bundled CommonJS script in this thread. On Bun, `require` is not a global. */
export function runScript(script: string, load: NodeJS.Require): void {
  compileFunction(script, ["require"])(load);
}
