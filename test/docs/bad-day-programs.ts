/** Finds the programs of the manual and the examples that lead, own shards, run jobs or register. */
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../../scripts/commands.ts";

export interface Program {
  /** Relative to the repository. */
  readonly file: string;
  /** The file, and for a code block its first line. */
  readonly title: string;
  readonly source: string;
}

/** Applies to the programs of `file` that contain `text`. A folder ends with a slash. */
interface Selector {
  readonly file: string;
  readonly text?: string;
}

const STARTS_WORK =
  /\.(lead|run|entities|work|schedule)\(|services\.register\(|@(OnLeader|OnShard|ClusterCron)\(/;
const BLOCK = /^```(?:[cm]?js|javascript|ts|typescript)\n(.*?)^```/gms;
const PATTERNS = ["README.md", "docs/*.md", "packages/*/README.md", "examples"];

const guide = (name: string) => `docs/guides/${name}.md`;
const ENDS_ITSELF = "it is a script that stops its own work to show the result";

/** Every other program is run. */
export const NOT_RUN: readonly (Selector & { readonly reason: string })[] = [
  { file: "examples/ticket-shop/", reason: "test/system/ticket-shop stops its real database" },
  { file: "examples/worker-cluster/worker.mjs", reason: "its guide has the same text" },
  { file: guide("entities"), reason: "entities-guide.test.ts stops its real database" },
  { file: guide("manage-shards"), text: ".drain(", reason: ENDS_ITSELF },
  { file: guide("with-your-framework"), text: "TestModule", reason: ENDS_ITSELF },
  { file: guide("with-your-framework"), text: "traceConclave", reason: "it adds no job" },
  { file: guide("with-your-framework"), text: "node-cron", reason: "node-cron runs the callback" },
];

export function matches({ file, text = "" }: Selector, program: Program): boolean {
  return program.file.startsWith(file) && program.source.includes(text);
}

export function allPrograms(): readonly Program[] {
  const args = ["ls-files", "--cached", "--others", "--exclude-standard", ...PATTERNS];
  const files = spawnSync("git", args, { cwd: root, encoding: "utf8" }).stdout.split("\n");
  return files
    .filter((file) => /(?<!\.test)\.(md|[cm]?js|ts)$/.test(file) && existsSync(join(root, file)))
    .flatMap(programsIn)
    .filter(({ source }) => STARTS_WORK.test(source));
}

function programsIn(file: string): readonly Program[] {
  const text = readFileSync(join(root, file), "utf8");
  if (!file.endsWith(".md")) return [{ file, title: file, source: text }];
  return [...text.matchAll(BLOCK)].map(({ 1: source = "", index }) => {
    return { file, title: `${file}:${text.slice(0, index).split("\n").length}`, source };
  });
}
