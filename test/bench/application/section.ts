import type { Section } from "../section.ts";
import { commandCost } from "./command-cost.ts";
import { containerCost } from "./container-cost.ts";
import { importCost } from "./import-cost.ts";
import { routeCost } from "./route-cost.ts";
import { markdownOf } from "./table.ts";

const TITLE = "The cost to the application";

const ROWS = [
  { name: "route", title: "A Fastify route", measure: routeCost },
  { name: "import", title: "Import and bundle", measure: importCost },
  { name: "command", title: "A command", measure: commandCost },
  { name: "cpu-limit", title: "Under a CPU quota", measure: containerCost },
];

export const applicationSection: Section = {
  name: "application",
  title: TITLE,
  rows: ROWS,
  async run({ rows, effort, progress }) {
    const page = [`## ${TITLE}\n`];
    const details = [...page];
    for (const { title, measure } of ROWS.filter(({ name }) => rows.includes(name))) {
      progress(title);
      const table = markdownOf(await measure(effort));
      page.push(table);
      details.push(`### ${title}\n`, table);
    }
    return { page: page.join("\n"), details: details.join("\n"), drawings: new Map() };
  },
};
