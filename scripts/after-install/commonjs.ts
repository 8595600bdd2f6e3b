/**
 * Translates a built package to CommonJS, file by file. Node's `require` loads the ES modules
 * themselves, but that of Jest cannot.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { build, type Plugin } from "esbuild";

/** A dependency that has only ES modules, so its code is copied. */
const ESM_ONLY = "p-retry";

/**
 * Writes `NAME.cjs` for each entry, and for the chunks that they import.
 * @returns the absolute paths of the files whose code was copied
 */
export async function translateToCommonJs(dist: string, entries: string[]): Promise<string[]> {
  const files = new Set(entries.map((entry) => `./${entry}.js`));
  const keepImports: Plugin = {
    name: "keep-imports",
    setup({ onResolve }) {
      onResolve({ filter: /./ }, ({ path, kind, resolveDir }) => {
        if (kind === "entry-point" || resolveDir !== dist || path === ESM_ONLY) return null;
        if (path.startsWith("./")) files.add(path);
        return { path: path.replace(/^(\..*)\.js$/, "$1.cjs"), external: true };
      });
    },
  };
  const copied: string[] = [];
  // The loop also visits the chunks that the plugin adds.
  for (const file of files) {
    const { metafile } = await build({
      absWorkingDir: dist,
      entryPoints: [file],
      outfile: file.replace(/\.js$/, ".cjs"),
      format: "cjs",
      platform: "node",
      bundle: true,
      metafile: true,
      supported: { "dynamic-import": false }, // Jest has none without a flag.
      define: { "import.meta.url": "__filename" }, // Used only for `createRequire`, which accepts both.
      plugins: [keepImports],
    });
    copied.push(...Object.keys(metafile.inputs).map((input) => resolve(dist, input)));
  }
  return copied;
}

/** Writes `NAME.d.cts`, which refers to the declarations of the ES module. */
export function declareForCommonJs(dist: string, entry: string): void {
  const hasDefault = readFileSync(join(dist, `${entry}.d.ts`), "utf8").includes(" as default");
  const excuse = '// @ts-ignore With `module: "node16"`, CommonJS may not refer to an ES module.';
  const lines = (hasDefault ? ["*", "{ default }"] : ["*"]).map(
    (names) => `${excuse}\nexport ${names} from "./${entry}.js";\n`,
  );
  writeFileSync(join(dist, `${entry}.d.cts`), lines.join(""));
}
