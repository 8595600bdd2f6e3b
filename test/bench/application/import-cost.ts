import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";
import type { Effort } from "../section.ts";
import { median } from "../statistics.ts";
import type { Table } from "./table.ts";

/** The folder `test`, which resolves all the libraries. */
const folder = fileURLToPath(new URL("../..", import.meta.url));

const RUNS_PER_ROUND = 3;

const LIBRARIES = [
  { title: "`conclave/client`", imports: { createClient: "@conclave/client" } },
  { title: "redlock with ioredis", imports: { default: "redlock", Redis: "ioredis" } },
];

/** The CPU time of importing the modules in a new process. */
function importMs(modules: readonly string[]): number {
  const script = `const before = process.cpuUsage();
    for (const name of ${JSON.stringify(modules)}) await import(name);
    const { user, system } = process.cpuUsage(before);
    process.stdout.write(String((user + system) / 1000));`;
  const args = ["--input-type=module", "--eval", script];
  return Number(execFileSync(process.execPath, args, { cwd: folder, encoding: "utf8" }));
}

async function bundleOf(imports: object): Promise<Uint8Array> {
  const lines = Object.entries(imports).map(([name, from]) => `export { ${name} } from "${from}";`);
  const { outputFiles } = await build({
    stdin: { contents: lines.join("\n"), resolveDir: folder },
    bundle: true,
    minify: true,
    write: false,
    platform: "node",
    format: "esm",
  });
  return outputFiles[0]!.contents;
}

export async function importCost({ rounds }: Effort): Promise<Table> {
  const rows: string[][] = [];
  const kB = ({ length }: Uint8Array) => Math.round(length / 1000).toLocaleString("en");
  // The libraries alternate, so that a change in the machine's speed affects them alike.
  const samples = Array.from({ length: rounds * RUNS_PER_ROUND }, () =>
    LIBRARIES.map(({ imports }) => importMs(Object.values(imports))),
  );
  for (const [at, { title, imports }] of LIBRARIES.entries()) {
    const times = samples.map((run) => run[at]!);
    const bundle = await bundleOf(imports);
    rows.push([title, `${Math.round(median(times))}`, `${kB(bundle)} (${kB(gzipSync(bundle))})`]);
  }
  return {
    method: "Each import runs in a new process. The bundles are esbuild's.",
    heading: ["library", "CPU to import, ms", "minified bundle (gzipped), kB"],
    rows,
  };
}
