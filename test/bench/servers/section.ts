import { statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import { goWithEtcd } from "../../support/go-program.ts";
import type { Order, Section, SectionReport } from "../section.ts";
import { latencyDrawing } from "./drawings.ts";
import { compared, conditions, figuresTable, rowTable, workloadsTable } from "./report.ts";
import type { ServerRow } from "./row.ts";
import { contestantsOf, Deployments, type RowResult, runRow } from "./runner.ts";

/** `TMPFS_MAGIC` of statfs(2). */
const MEMORY_FILE_SYSTEM = 0x01021994;

export interface ServerSectionOptions {
  readonly name: string;
  readonly title: string;
  /** Markdown that explains the figures. */
  readonly notes: readonly string[];
  readonly rows: readonly ServerRow[];
  /** The names of rows and figures that only developers need. They are printed, but not written to the page. */
  readonly omitted?: readonly string[];
  /** A chart of several rows, shown below the table. */
  readonly overview?: {
    readonly file: string;
    readonly title: string;
    /** Returns null if the results do not suffice. */
    draw(results: readonly RowResult[]): string | null;
  };
}

/** A section whose rows run an independent client against both servers. */
export function serverSection(options: ServerSectionOptions): Section {
  const { name, title, notes, rows, omitted = [], overview } = options;
  const isOnPage = (each: { readonly name: string }) => !omitted.includes(each.name);
  return {
    name,
    title,
    rows,
    acceptsServers: true,
    run(order) {
      const heading = [`## ${title}\n`, ...notes.map((note) => `${note}\n`)];
      return unlessItCannotRun(heading, name, order, () => measured(heading, order));
    },
  };

  async function measured(heading: readonly string[], order: Order): Promise<SectionReport> {
    const chosen = rows.filter((row) => order.rows.includes(row.name));
    const results: RowResult[] = [];
    const contestants = await contestantsOf(order.against, order.nodeFlags);
    await using deployments = new Deployments(contestants, order.nodeFlags.length > 0);
    for (const row of chosen) {
      if (row.needs?.present === false) order.progress(absenceOf(row));
      else results.push(await runRow(row, deployments, order.effort, order.progress));
    }
    const absences = chosen.filter(({ needs }) => needs?.present === false).map(absenceOf);
    const shown = results.filter(({ row }) => isOnPage(row));
    const drawings = drawingsOf(name, shown);
    const tables = [pageTable(shown, drawings)];
    const chart = overview?.draw(results);
    if (overview && chart) {
      drawings.set(overview.file, chart);
      tables.push(`![${overview.title}](benchmarks/${overview.file})\n`);
    }
    const begin = [...heading, `${conditions(order)}\n`];
    const parts = results.map((result) => `### ${result.row.title}\n\n${rowTable(result)}`);
    return {
      page: [...begin, ...tables, ...absences].join("\n"),
      details: [...begin, ...parts, ...absences].join("\n"),
      drawings,
    };
  }

  function pageTable(results: readonly RowResult[], drawings: ReadonlyMap<string, string>): string {
    const lines = results.map((result) => {
      const file = latencyFile(name, result);
      return compared(result, drawings.has(file) ? file : "");
    });
    const [line] = lines;
    if (rows.length > 1) return workloadsTable(lines);
    if (line === undefined) return "";
    const chart = line.drawing && `\n![Latency percentiles](benchmarks/${line.drawing})\n`;
    return `${figuresTable(rows[0]!.figures.filter(isOnPage), line)}${chart}`;
  }
}

function absenceOf({ title, needs }: ServerRow): string {
  return `### ${title}\n\nNot measured: ${needs?.name} is not installed.\n`;
}

const latencyFile = (section: string, { row }: RowResult) => `${section}-${row.name}.svg`;

function drawingsOf(name: string, results: readonly RowResult[]) {
  const drawings = new Map<string, string>();
  for (const result of results) {
    const latency = latencyDrawing(result);
    if (latency !== null) drawings.set(latencyFile(name, result), latency);
  }
  return drawings;
}

/** Runs the measurement. If the load generator cannot be built, reports that instead, also on the page. */
export async function unlessItCannotRun(
  heading: readonly string[],
  name: string,
  order: Order,
  measured: () => Promise<SectionReport>,
): Promise<SectionReport> {
  if (goWithEtcd.present) {
    requireDisk();
    return await measured();
  }
  const why = `${name} was not measured: ${goWithEtcd.name} is not installed`;
  order.progress(why);
  const text = [...heading, `${why}.\n`].join("\n");
  return { page: text, details: text, drawings: new Map() };
}

/** @throws Error on a memory file system, where syncs are free and the figures would be meaningless */
function requireDisk(): void {
  if (statfsSync(tmpdir()).type === MEMORY_FILE_SYSTEM) {
    throw new Error(`${tmpdir()} is in memory; set TMPDIR to a directory on a disk`);
  }
}
