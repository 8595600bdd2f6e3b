/** Compares a measured figure with that of the last release, in test/figures.json. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { readJson, root } from "../../scripts/commands.ts";
import { withLock } from "../../scripts/lock.ts";

const FILE = join(root, "test/figures.json");

export interface FigureGroup {
  readonly unit: string;
  readonly better: "more" | "less";
  /** The part of a recorded figure by which the current one may be worse. */
  readonly tolerance: number;
  readonly reason: string;
  /** The version that was measured. */
  readonly release: string;
  readonly figures: Readonly<Record<string, number>>;
}

export const readFigures = (): Record<string, FigureGroup> =>
  JSON.parse(readFileSync(FILE, "utf8"));

export function isWithinTolerance(group: FigureGroup, recorded: number, value: number): boolean {
  const loss = group.better === "more" ? recorded - value : value - recorded;
  return loss <= group.tolerance * recorded;
}

/**
 * `CONCLAVE_RECORD_FIGURES=1` stores the figure instead. That is a step of a release: if a change
 * recorded its own figures, small losses would add up unseen.
 */
export async function expectNoWorse(groupName: string, name: string, value: number): Promise<void> {
  const rounded = Math.round(10 * value) / 10;
  if (process.env.CONCLAVE_RECORD_FIGURES === "1") return await record(groupName, name, rounded);
  const group = readFigures()[groupName]!;
  const recorded = group.figures[name];
  if (recorded === undefined) throw new Error(`test/figures.json has no "${name}" in ${groupName}`);
  const text = `${groupName}, ${name}: ${rounded} ${group.unit}, and ${recorded} in ${group.release}`;
  if (process.env.CONCLAVE_REPORT) process.stdout.write(`${text}\n`);
  const message = `${text}. The tolerance is ${group.tolerance}. ${group.reason}`;
  expect(isWithinTolerance(group, recorded, value), message).toBe(true);
}

/** Test files run concurrently, and share the file. */
function record(groupName: string, name: string, value: number): Promise<void> {
  return withLock("figures", async () => {
    const groups = readFigures();
    const group = groups[groupName]!;
    const release: string = readJson(join(root, "package.json")).version;
    // The first figure of a release removes those of the previous one, so none can stay behind.
    const kept = group.release === release ? group.figures : {};
    const sorted = Object.entries({ ...kept, [name]: value }).sort(([a], [b]) => (a < b ? -1 : 1));
    groups[groupName] = { ...group, release, figures: Object.fromEntries(sorted) };
    writeFileSync(FILE, `${JSON.stringify(groups, null, 2)}\n`);
  });
}
