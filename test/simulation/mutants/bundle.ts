import { readFileSync } from "node:fs";
import { join } from "node:path";
import { build, type Plugin } from "esbuild";
import { editSource, type SourceEdit } from "../../support/source-edit.ts";

/** The simulators with the sources that they run, one program, as if the edits had been made. */
export async function bundleHunt(
  root: string,
  edits: readonly SourceEdit[],
  outfile: string,
): Promise<void> {
  await build({
    absWorkingDir: root,
    entryPoints: ["test/simulation/mutants/hunt.ts"],
    outfile,
    bundle: true,
    platform: "node",
    format: "esm",
    target: "node26",
    conditions: ["conclave-source"],
    plugins: [leftOut, editedSources(root, edits)],
    banner: {
      js: 'import { createRequire } from "node:module"; const require = createRequire(import.meta.url);',
    },
  });
}

/** A simulated cluster has its disks in memory, runs in one thread, and serves no console. */
const leftOut: Plugin = {
  name: "left-out",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^level$|\?(script|page)$/ }, ({ path }) => ({
      path,
      namespace: "left-out",
    }));
    onLoad({ filter: /.*/, namespace: "left-out" }, () => ({
      contents: "export let Level, script, style; export default undefined;",
    }));
  },
};

function editedSources(root: string, edits: readonly SourceEdit[]): Plugin {
  return {
    name: "edited-sources",
    setup({ onLoad }) {
      onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const here = edits.filter(({ file }) => join(root, file) === path);
        if (here.length === 0) return null;
        return { contents: here.reduce(editSource, readFileSync(path, "utf8")), loader: "ts" };
      });
    },
  };
}
