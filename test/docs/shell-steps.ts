import { readFileSync } from "node:fs";
import { mkdir, mkdtempDisposable, writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import { delimiter, join } from "node:path";
import { fileURLToPath } from "node:url";
import { dataPlace } from "../support/data-place.ts";
import { runCommand } from "../support/run-command.ts";
import { conclaveServer } from "../support/tools.ts";

/** Commands from a page, and their documented output, which is null if the page shows none. */
export interface Step {
  readonly page: string;
  readonly typed: string;
  readonly shown: string | null;
}

/** Every `sh` block of an operations page, in order, each with the `text` block that follows it. */
export function stepsOf(page: string): readonly Step[] {
  return sectionsOf(page).flat();
}

/** The steps of a page, with a rolling restart and the loss of one member after each section that starts or changes members. */
export function proceduresOf(page: string): readonly Step[] {
  const sections = sectionsOf(page).filter((steps) => steps.length > 0);
  const script = fileURLToPath(new URL("rolling-restart.sh", import.meta.url));
  return sections.flatMap((steps, at) => {
    if (!steps.some(({ typed }) => /\b(start|serve|member|certs)\b/.test(typed))) return steps;
    return [...steps, { page: `${page}, procedure ${at + 1}`, typed: `. '${script}'`, shown: "" }];
  });
}

function sectionsOf(page: string): readonly (readonly Step[])[] {
  const text = readFileSync(new URL(`../../docs/operate/${page}`, import.meta.url), "utf8");
  return text.split(/^## /m).map((section) => stepsIn(page, section));
}

function stepsIn(page: string, text: string): readonly Step[] {
  const blocks = [...text.matchAll(/^( *)```(\w+)\n([\s\S]*?)^ *```$/gm)].map(
    ([, indentation = "", kind = "", block = ""]) => ({
      kind,
      block: block.replaceAll(new RegExp(`^${indentation}`, "gm"), ""),
    }),
  );
  return blocks.flatMap(({ kind, block }, at) => {
    const next = blocks[at + 1];
    const shown = next?.kind === "text" ? next.block : null;
    return kind === "sh" ? [{ page, typed: block, shown }] : [];
  });
}

/** A port in the pages is the member's number followed by one of these. */
const ENDINGS = ["2379", "2380"] as const;
const MEMBERS = ["", 1, 2, 3, 4];

function isFree(port: number): Promise<boolean> {
  const server = createServer();
  return new Promise((resolve) => {
    server.once("error", () => resolve(false));
    server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
  });
}

/** Finds a four-digit replacement for each ending that gives free ports for all members. */
async function freeEndings(): Promise<readonly string[]> {
  const found: string[] = [];
  while (found.length < ENDINGS.length) {
    const ending = String(3_000 + Math.floor(Math.random() * 2_000));
    const ports = MEMBERS.map((member) => Number(`${member}${ending}`));
    const areFree = (await Promise.all(ports.map(isFree))).every(Boolean);
    if (areFree && !found.includes(ending)) found.push(ending);
  }
  return found;
}

export interface Outcome {
  readonly step: Step;
  /** The output, with ports mapped back to those of the page. Null if the step was not reached. */
  readonly printed: string | null;
}

const MARK = "\u0001";
const FAILED = "this command failed:";

/** A separate host, on which the ports of the pages are free. */
interface Place {
  readonly prefix: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/** Runs all steps in one shell, in an empty directory. Background jobs are killed when the shell exits. */
export async function runSteps(
  steps: readonly Step[],
  timeoutMs: number,
  place?: Place,
): Promise<Outcome[]> {
  await using directory = await mkdtempDisposable(join(await dataPlace(), "conclave-typed-"));
  await mkdir(join(directory.path, "bin"));
  const started = join(directory.path, "started");
  await mkdir(started);
  const record = `[ "$1" != serve ] || printf '%s\\0' "$@" > '${started}'/$$`;
  const program = `#!/bin/sh\n${record}\nexec '${process.execPath}' '${conclaveServer.path}' "$@"\n`;
  await writeFile(join(directory.path, "bin/conclave"), program, { mode: 0o755 });
  const endings: readonly string[] = place ? ENDINGS : await freeEndings();
  const typed = steps.map(({ typed: text }) => `printf '${MARK}'\n${text}`).join("\n");
  const script = ENDINGS.reduce((all, ending, at) => all.replaceAll(ending, endings[at]!), typed);
  // `kill` and `wait` may fail, because they report the status of a stopped member.
  const check = `trap 'case $BASH_COMMAND in kill*|wait*) ;; *) echo "${FAILED} $BASH_COMMAND" ;; esac' ERR`;
  const end = "trap 'trap - ERR; kill -KILL $(jobs -p) 2> /dev/null; wait 2> /dev/null' EXIT";
  const file = join(directory.path, "typed.sh");
  await mkdir(join(directory.path, "work"));
  await writeFile(file, `cd '${directory.path}/work'\n${end}\n${check}\nexec 2>&1\n${script}\n`);
  const env: NodeJS.ProcessEnv = { ...process.env, ...place?.env, STARTED: started };
  env.PATH = `${directory.path}/bin${delimiter}${env.PATH}`;
  const shell = ["--signal=TERM", `${timeoutMs / 1_000}`, ...(place?.prefix ?? []), "bash", file];
  const { stdout } = await runCommand("timeout", shell, { env, timeoutMs: timeoutMs + 5_000 });
  const [, ...printed] = endings
    .reduce((all, ending, at) => all.replaceAll(ending, ENDINGS[at]!), stdout)
    .split(MARK);
  return steps.map((step, at) => ({ step, printed: printed[at] ?? null }));
}

/** Whether a step succeeded and printed its documented output, if any. "…" matches anything within a line. */
export function matchesPage({ step: { shown }, printed }: Outcome): boolean {
  if (printed === null || printed.includes(FAILED)) return false;
  if (shown === null) return true;
  const pattern = shown.trim().split("…").map(RegExp.escape).join(".*");
  return new RegExp(`^${pattern}$`).test(printed.trim());
}
