import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { buildReleasedSdk, builtRelease, releaseFolder } from "../../support/built-release.ts";
import { strace, type Tool, valgrind } from "../../support/tools.ts";
import type { Order, Section } from "../section.ts";
import { figureText } from "../statistics.ts";
import type { Work } from "./callgrind.ts";
import { ROLES, type Role } from "./roles.ts";
import { MEMBER_ROUNDS, SDK_ROUNDS, TASKS, workPerCycle } from "./work.ts";
import { writesPerCycle } from "./writes.ts";

const TITLE = "The work of a lock cycle";
const ROOT = fileURLToPath(new URL("../../..", import.meta.url));
const RESULTS = join(ROOT, ".cache/instructions");
/** Counts can be compared only if this is the same. */
export const RUNTIME: string = `Node ${process.versions.node} on ${process.arch}`;
const QUICK_ROUNDS = { warmUp: 1, perSample: 1, samples: 1 };
const CYCLES_OF_ONE_CALLER = 500;

const ROLE_ROWS = [
  { name: "sdk-work", title: `The SDK with ${TASKS} tasks`, role: "sdk" },
  { name: "leader-work", title: `The leader with ${TASKS} tasks`, role: "leader" },
  { name: "follower-work", title: `A follower with ${TASKS} tasks`, role: "follower" },
] as const;
/** The processes that are counted together. */
const RUNS = [
  { roles: ["sdk"], rounds: SDK_ROUNDS },
  { roles: ["leader", "follower"], rounds: MEMBER_ROUNDS },
] as const;
const WRITES_ROW = { name: "lock-writes", title: "System calls that write, with one task" };

/** The figures that have been measured, by name. */
type Counts = Record<string, number>;

async function rootOf({ against }: Order): Promise<string> {
  if (against === undefined) return ROOT;
  await builtRelease(against);
  await buildReleasedSdk(against);
  return releaseFolder(against);
}

const notMeasured = (tool: Tool): string => `Not measured: ${tool.name} is not installed.`;

function saveProfile(role: Role, { instructionsByFunction }: Work): void {
  const lines = [...instructionsByFunction]
    .filter(([, count]) => count >= 1)
    .sort(([, a], [, b]) => b - a)
    .map(([name, count]) => `${count.toFixed(0).padStart(7)} ${name}\n`);
  writeFileSync(join(RESULTS, `${role}.txt`), lines.join(""));
}

async function workParts(root: string, { rows, effort }: Order, counts: Counts): Promise<string[]> {
  const chosen = ROLE_ROWS.filter(({ name }) => rows.includes(name));
  if (chosen.length === 0 || !valgrind.present) {
    return chosen.map(({ title }) => `### ${title}\n\n${notMeasured(valgrind)}`);
  }
  const works = new Map<Role, Work>();
  for (const run of RUNS) {
    const roles = run.roles.filter((role) => chosen.some((row) => row.role === role));
    if (roles.length === 0) continue;
    const rounds = effort.isQuick ? QUICK_ROUNDS : run.rounds;
    for (const [role, work] of await workPerCycle(root, roles, rounds)) works.set(role, work);
  }
  return chosen.map(({ title, role }) => {
    const work = works.get(role)!;
    saveProfile(role, work);
    counts[`${role} instructions`] = work.instructions;
    counts[`${role} allocated bytes`] = work.allocatedBytes;
    return [
      `### ${title}\n`,
      "| instructions | allocated bytes |",
      "|--:|--:|",
      `| ${figureText(work.instructions)} | ${figureText(work.allocatedBytes)} |`,
    ].join("\n");
  });
}

async function writesPart(root: string, { effort }: Order, counts: Counts): Promise<string> {
  const heading = `### ${WRITES_ROW.title}\n`;
  if (!strace.present) return `${heading}\n${notMeasured(strace)}`;
  const writes = await writesPerCycle(root, effort.isQuick ? 5 : CYCLES_OF_ONE_CALLER);
  const lines = ROLES.map((role) => {
    const { socket, disk } = writes.get(role)!;
    // The fractions are a few heartbeats, and writes that a member has combined.
    counts[`${role} socket writes`] = Math.round(socket);
    counts[`${role} disk writes`] = Math.round(disk);
    return `| ${socket.toFixed(1)} | ${disk.toFixed(1)} | ${role} |`;
  });
  return [heading, "| to sockets | to files | process |", "|--:|--:|---|", ...lines].join("\n");
}

/** Counts instead of timing, so that a change of a few percent can be seen on a busy machine. */
export const instructionsSection: Section = {
  name: "instructions",
  title: TITLE,
  rows: [...ROLE_ROWS, WRITES_ROW],
  isOmitted: true,
  acceptsServers: true,
  async run(order) {
    if (order.nodeFlags.length > 0) throw new Error("--node-flag does not apply to counts");
    const root = await rootOf(order);
    mkdirSync(RESULTS, { recursive: true });
    const counts: Counts = {};
    const parts = [`## ${TITLE}`, ...(await workParts(root, order, counts))];
    if (order.rows.includes(WRITES_ROW.name)) parts.push(await writesPart(root, order, counts));
    const json = JSON.stringify({ runtime: RUNTIME, counts }, null, 2);
    writeFileSync(join(RESULTS, "counts.json"), `${json}\n`);
    const page = `${parts.join("\n\n")}\n`;
    return { page, details: page, drawings: new Map() };
  },
};
