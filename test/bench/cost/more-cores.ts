import { table } from "../servers/report.ts";
import { figureText } from "../statistics.ts";
import { COMPONENTS, type Component } from "./components.ts";
import type { HandOverCost } from "./hand-over.ts";
import type { PathCost } from "./measure-path.ts";

/** Components that could run on another thread, because they need only a connection's bytes and no member state. */
const TRANSPORT: readonly Component[] = [
  COMPONENTS[0],
  "Node's sockets",
  "libuv and the kernel, outside JavaScript",
];
const MICROS = 1_000_000;
const CORES = 2;

/** Estimates the gain from a transport thread. See docs/inside/decisions.md. */
export function moreCoresText(costs: readonly PathCost[], handed: readonly HandOverCost[]): string {
  const ringOf = ({ perTurn }: PathCost): number => {
    const rings = handed.filter(({ way }) => way === "ring");
    const { main, count } = rings.filter(({ count }) => count <= perTurn).at(-1) ?? rings[0]!;
    return main / count;
  };
  const line = (title: string, of: (cost: PathCost) => number) => [
    title,
    ...costs.map((cost) => figureText(of(cost))),
  ];
  const perSecond = (micros: number, cores = 1) => (micros === 0 ? 0 : (cores * MICROS) / micros);
  const lines = [
    line("main thread, µs", mainOf),
    line("of which movable to a transport thread, µs", transportOf),
    line("ring overhead per thread, µs", ringOf),
    line(
      "main thread with a transport thread, including ring overhead, µs",
      (cost) => keptOf(cost) + ringOf(cost),
    ),
    line("per second, one event loop, current design", (cost) => perSecond(mainOf(cost))),
    line("per second, one event loop, with a transport thread", (cost) =>
      perSecond(keptOf(cost) + ringOf(cost)),
    ),
    line(`per second, ${CORES} cores shared with the load, current design`, (cost) =>
      perSecond(serverOf(cost) + cost.loadCpu, CORES),
    ),
    line(`per second, ${CORES} cores shared with the load, with a transport thread`, (cost) =>
      perSecond(serverOf(cost) + cost.loadCpu + 2 * ringOf(cost), CORES),
    ),
    line(`per second, ${CORES} dedicated cores, current design`, (cost) =>
      Math.min(perSecond(mainOf(cost)), perSecond(serverOf(cost), CORES)),
    ),
    line(`per second, ${CORES} dedicated cores, with a transport thread`, (cost) =>
      Math.min(
        perSecond(keptOf(cost) + ringOf(cost)),
        perSecond(serverOf(cost) + 2 * ringOf(cost), CORES),
      ),
    ),
  ];
  const heading = ["upper bound", ...costs.map(({ path }) => path.unit)];
  return [
    "A transport thread would take over part of the main thread's work, and both threads would pay for the ring buffer between them.",
    "The estimate uses the largest batch above that fits in one event loop turn, and assumes no other bottleneck:\n",
    table([heading, ["---", ...costs.map(() => "--:")], ...lines]),
  ].join("\n");
}

function mainOf({ main }: PathCost): number {
  return main.user + main.kernel;
}

function serverOf(cost: PathCost): number {
  return mainOf(cost) + cost.others.user + cost.others.kernel;
}

function transportOf(cost: PathCost): number {
  const share = TRANSPORT.reduce(
    (sum, component) => sum + (cost.cpu.components.get(component) ?? 0),
    0,
  );
  return share * mainOf(cost);
}

function keptOf(cost: PathCost): number {
  return mainOf(cost) - transportOf(cost);
}
