import { table } from "../servers/report.ts";
import { figureText } from "../statistics.ts";
import { COMPONENTS } from "./components.ts";
import type { PathCost } from "./measure-path.ts";
import type { FunctionShare } from "./shares.ts";
import type { SystemCalls } from "./system-calls.ts";

const TOP_FUNCTIONS = 10;
const TOP_ALLOCATIONS = 5;
const TOP_CALLS = 8;
const NOT_TRACED = "strace is not installed or cannot attach";

/** CPU time by component, with one column per path. */
export function componentsTable(costs: readonly PathCost[]): string {
  const heading = ["main thread CPU, µs", ...costs.map(({ path }) => path.unit)];
  const components = COMPONENTS.map((component) => [
    component,
    ...costs.map(({ cpu, main }) => figureText((cpu.components.get(component) ?? 0) * sum(main))),
  ]);
  const all = ["total", ...costs.map(({ main }) => `**${figureText(sum(main))}**`)];
  const kernel = ["of which in the kernel", ...costs.map(({ main }) => figureText(main.kernel))];
  const others = ["other threads", ...costs.map(({ others }) => figureText(sum(others)))];
  const rule = ["---", ...costs.map(() => "--:")];
  return table([heading, rule, ...components, all, kernel, others]);
}

/** The full report for one path. */
export function pathText(cost: PathCost): string {
  const { path, cpu, allocations, main } = cost;
  const top = cpu.functions.filter(({ place }) => !place.name.startsWith("("));
  const parts = [
    table([["", path.unit], ["---", "--:"], ...figuresOf(cost)]),
    "Functions by self time:\n",
    functionsTable(top.slice(0, TOP_FUNCTIONS), "µs", sum(main)),
    "Functions by allocated bytes:\n",
    functionsTable(allocations.functions.slice(0, TOP_ALLOCATIONS), "bytes", allocations.bytesEach),
    callsText(cost),
    floorText(cost),
  ];
  return `### ${path.title}\n\n${parts.join("\n")}`;
}

function figuresOf(cost: PathCost): string[][] {
  const { main, others, log, wire, calls } = cost;
  const cpu = (time: PathCost["main"]) =>
    `**${figureText(sum(time))}** (${figureText(time.kernel)} of it in the kernel)`;
  const bytes = (direction: "toServer" | "fromServer") => {
    const ours = wire.conclave[direction];
    const theirs = wire.etcd?.[direction];
    const beside =
      theirs === undefined
        ? "etcd is not installed"
        : `etcd ${figureText(theirs)}, ${figureText(ours / theirs)} ×`;
    return `**${figureText(ours)}** (${beside})`;
  };
  return [
    ["operations per second", figureText(cost.perSecond)],
    ["CPU of the main thread, µs", cpu(main)],
    ["CPU of the other threads, µs", cpu(others)],
    ["client CPU, µs/op", figureText(cost.loadCpu)],
    ["event loop utilization", percent(cost.busyShare)],
    ["operations per event loop turn", figureText(cost.perTurn)],
    ...(log === null || !cost.path.isLogged
      ? []
      : [
          ["operations per log write", figureText(log.perWrite)],
          ["bytes per log write", figureText(log.bytes)],
        ]),
    ["bytes allocated in V8's heap", figureText(cost.allocations.bytesEach)],
    ["read and write system calls", figureText(cost.readsAndWrites)],
    [
      "all system calls, under strace",
      calls === null ? NOT_TRACED : figureText(totalOf(calls.each)),
    ],
    ["bytes on the wire, to the server", bytes("toServer")],
    ["bytes on the wire, from the server", bytes("fromServer")],
  ];
}

function functionsTable(functions: readonly FunctionShare[], unit: string, whole: number): string {
  const lines = functions.map(({ place: { name, source, line }, share }) => [
    `\`${name}\``,
    source === "" ? "built in" : `\`${source}:${line}\``,
    percent(share),
    figureText(share * whole),
  ]);
  return table([["function", "location", "share", unit], ["---", "---", "--:", "--:"], ...lines]);
}

function callsText({ calls, path }: PathCost): string {
  if (calls === null) return `System calls were not counted: ${NOT_TRACED}.\n`;
  const { each, turnsEach } = calls;
  const largest = [...each].sort(([, a], [, b]) => b - a).slice(0, TOP_CALLS);
  const heading = ["system call", path.unit, "per event loop turn"];
  const perTurn = (count: number) => (turnsEach === 0 ? "–" : figureText(count / turnsEach));
  const lines = largest.map(([name, count]) => [`\`${name}\``, figureText(count), perTurn(count)]);
  const all = ["all", figureText(totalOf(each)), perTurn(totalOf(each))];
  return `Under strace, which slows the server down and enlarges its batches:\n\n${table([heading, ["---", "--:", "--:"], ...lines, all])}`;
}

/** The lower bound without any computation: one log write, one socket read and one socket write per batch. */
function floorText({ floor, path, perTurn, log, main }: PathCost): string {
  const sockets = (floor.socketRead + floor.socketWrite) / perTurn;
  const disk = floor.logWrite === null ? null : floor.logWrite / log!.perWrite;
  const batch = [
    `one read of ${figureText(floor.socketRead)} µs and one write of ${figureText(floor.socketWrite)} µs for the ${figureText(perTurn)} operations of a turn`,
    ...(floor.logWrite === null
      ? []
      : [
          `one durable write of ${figureText(floor.logWrite)} µs for the ${figureText(log!.perWrite)} operations of a log write`,
        ]),
  ].join(", and ");
  const each = [
    `${figureText(sockets)} µs of CPU time`,
    ...(disk === null ? [] : [`${figureText(disk)} µs of disk time`]),
  ].join(" and ");
  return [
    `The lower bound on this machine: ${batch}. That is ${each} for ${path.unit}. The main thread takes`,
    `${figureText(sum(main))} µs, which is ${figureText(sum(main) - sockets)} µs above the bound; ${figureText(main.user)} µs of the total is user time.\n`,
  ].join("\n");
}

function sum({ user, kernel }: PathCost["main"]): number {
  return user + kernel;
}

function totalOf(calls: SystemCalls): number {
  return [...calls.values()].reduce((total, count) => total + count, 0);
}

const percent = (share: number) => `${(share * 100).toFixed(1)} %`;
