/** The time that a view of a service takes to choose an instance. */
import { connect, type Service } from "@conclave/client";
import { dayAndMachine } from "../../support/page-section.ts";
import type { Section } from "../section.ts";
import { start } from "../servers/runner.ts";
import { figureText, median } from "../statistics.ts";

const TITLE = "Choosing an instance by key";
const INSTANCES = 100;
const TARGET_MICROS = 20;
const KEYS = Array.from({ length: 1_000 }, (_, at) => `session-${at}`.padEnd(36, "x"));

const ROWS = [
  { name: "pick-equal", title: "100 instances of equal weight", weightOf: () => 1 },
  { name: "pick-weighted", title: "100 different weights", weightOf: (at: number) => at + 1 },
];

function microsPerPick(service: Service, durationMs: number): number {
  const startedMs = performance.now();
  let picks = 0;
  do {
    for (const affinityKey of KEYS) service.pick({ affinityKey });
    picks += KEYS.length;
  } while (performance.now() - startedMs < durationMs);
  return ((performance.now() - startedMs) * 1_000) / picks;
}

export const discoverySection: Section = {
  name: "discovery",
  title: TITLE,
  rows: ROWS,
  isOmitted: true,
  async run({ rows, effort: { rounds, durationMs, warmUpMs } }) {
    await using cluster = await start({ members: 1 }, "conclave");
    // The measurement blocks the event loop.
    await using client = await connect(cluster.endpoints, { session: { ttl: "1h" } });
    const parts = [`## ${TITLE}`, `Node ${process.versions.node}, ${dayAndMachine()}.`];
    for (const { name, title, weightOf } of ROWS.filter((row) => rows.includes(row.name))) {
      for (let at = 0; at < INSTANCES; at += 1) {
        const instance = { addr: `10.0.0.${at}:8080`, weight: weightOf(at) };
        await client.services.register(name, instance, { drain: 0 });
      }
      await using service = await client.services.use(name);
      microsPerPick(service, warmUpMs);
      const times = Array.from({ length: rounds }, () => microsPerPick(service, durationMs));
      const range = [Math.min(...times), Math.max(...times)].map(figureText).join(" to ");
      const row = `| ${figureText(median(times))} (${range}) | under ${TARGET_MICROS} |`;
      parts.push(`### ${title}`, `| µs per choice | target |\n| --: | --: |\n${row}`);
    }
    const page = `${parts.join("\n\n")}\n`;
    return { page, details: page, drawings: new Map() };
  },
};
