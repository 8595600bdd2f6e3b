import type { Section } from "../section.ts";
import { growthLines } from "./growth/lines.ts";
import { growthDrawing, growthTable, growthText, type MeasuredLine } from "./growth/report.ts";
import { runGrowth } from "./growth/runner.ts";
import { conditions } from "./report.ts";
import { unlessItCannotRun } from "./section.ts";

const title = "How cost grows";
const heading = [
  `## ${title}\n`,
  [
    "One member of each server is loaded in steps, and measured with 256 callers at each step. Memory is RSS after two idle seconds.",
    "Each row links to a chart of its first figure.\n",
  ].join("\n"),
];

export const growthSection: Section = {
  name: "growth",
  title,
  rows: growthLines,
  run: (order) =>
    unlessItCannotRun(heading, "growth", order, async () => {
      const drawings = new Map<string, string>();
      const measured: MeasuredLine[] = [];
      for (const line of growthLines.filter(({ name }) => order.rows.includes(name))) {
        const results = await runGrowth(line, order.effort, order.progress);
        drawings.set(`growth-${line.name}.svg`, growthDrawing(line, results));
        measured.push({ line, results });
      }
      const begin = [...heading, `${conditions(order)}\n`];
      const parts = measured.map(
        ({ line, results }) => `### ${line.title}\n\n${growthText(line, results)}`,
      );
      return {
        page: [...begin, growthTable(measured)].join("\n"),
        details: [...begin, ...parts].join("\n"),
        drawings,
      };
    }),
};
