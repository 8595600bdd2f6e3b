/** `npm run bench`: runs the benchmarks, prints all figures, and writes the table of each complete section to the page. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import manifest from "../../package.json" with { type: "json" };
import { dayAndMachine, writeSection } from "../support/page-section.ts";
import type { Section, SectionReport } from "./section.ts";
import { sections } from "./sections.ts";
import { selectRows } from "./selection.ts";

const PAGE = fileURLToPath(new URL("../../docs/benchmarks.md", import.meta.url));
const namesOf = (some: readonly Section[]) => some.map(({ name }) => name).join(", ");
const USAGE = `Usage: npm run bench -- [SECTION | ROW | SECTION/ROW]... [options]

Runs all benchmarks by default. Each complete section updates its part of
docs/benchmarks.md. The members and the SDK use the Node that runs this command.
ETCD_BINARY selects another etcd.

Options:
  --rounds N     runs for each system (default: 5)
  --seconds S    duration of each run (default: 2)
  --warm-up S    duration of the warm-up before each run (default: 4)
  --remark TEXT  a note about the machine, added to the page
  --quick        a smoke test with a minimal workload; does not update the page

Options that do not update the page, for ${namesOf(sections.filter((each) => each.acceptsServers))}:
  --against COMMIT  compares with the server of a commit instead of etcd
  --node-flag=FLAG  passes a flag such as --cpu-prof to Node in Conclave's members; repeatable

Sections and rows:
${sections.map(({ name, rows }) => `  ${name}: ${rows.map((row) => row.name).join(" ")}`).join("\n")}`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    help: { type: "boolean", short: "h", default: false },
    quick: { type: "boolean", default: false },
    rounds: { type: "string", default: "5" },
    seconds: { type: "string", default: "2" },
    "warm-up": { type: "string", default: "4" },
    remark: { type: "string", default: "" },
    against: { type: "string" },
    "node-flag": { type: "string", multiple: true, default: [] },
  },
});

if (values.help) {
  console.log(USAGE);
  process.exit(0);
}

// Exit normally, so that the exit handlers stop the servers.
for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => process.exit(1));

const effort = values.quick
  ? { rounds: 1, durationMs: 60, warmUpMs: 20, isQuick: true }
  : {
      rounds: Number(values.rounds),
      durationMs: Number(values.seconds) * 1000,
      warmUpMs: Number(values["warm-up"]) * 1000,
      isQuick: false,
    };
const progress = (line: string) => console.error(line);
const { against, "node-flag": nodeFlags } = values;
const hasOtherServers = against !== undefined || nodeFlags.length > 0;
const choices = selectRows(positionals, sections);
const unfit = choices.map(({ section }) => section).filter((each) => !each.acceptsServers);
if (hasOtherServers && unfit.length > 0) {
  throw new Error(`--against and --node-flag do not apply to these sections: ${namesOf(unfit)}`);
}
const mayWrite = !values.quick && !hasOtherServers;
for (const { section, rows, isWhole } of choices) {
  const report = await section.run({ rows, effort, progress, against, nodeFlags });
  console.log(report.details);
  if (mayWrite && isWhole && !section.isOmitted) write(section, report);
}

function write(section: Section, { page, drawings }: SectionReport): void {
  const charts = join(dirname(PAGE), "benchmarks");
  mkdirSync(charts, { recursive: true });
  for (const [file, svg] of drawings) writeFileSync(join(charts, file), svg);
  const remark = values.remark && ` (${values.remark})`;
  const measured = `Conclave ${manifest.version} on Node ${process.versions.node}. Measured on ${dayAndMachine()}${remark}.`;
  writeSection(PAGE, `bench ${section.name}`, `${page.trimEnd()}\n\n${measured}`);
}
