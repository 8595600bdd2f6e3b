import { drawing, element, textAt } from "./element.ts";
import { COLOURS } from "./line-chart.ts";

/** Conclave's figure as a multiple of the other server's. */
export interface Ratio {
  readonly title: string;
  readonly ratio: number;
  /** The label after the bar. */
  readonly text: string;
}

const [WIDTH, ROW_HEIGHT, HEADING] = [1080, 26, 60];
const PLOT = { left: 500, right: 800 } as const;

/** One bar per ratio on a logarithmic axis. Ratios above 1 extend to the right. */
export function ratioChart(title: string, ratios: readonly Ratio[]): string {
  const known = ratios.map(({ ratio }) => Math.log2(ratio));
  const [low, high] = [Math.min(0, ...known), Math.max(1, ...known)];
  const x = (ratio: number) =>
    PLOT.left + ((Math.log2(ratio) - low) / (high - low)) * (PLOT.right - PLOT.left);
  const bottom = HEADING + ratios.length * ROW_HEIGHT;
  const edge = { x1: x(1), x2: x(1), y1: HEADING - 8, y2: bottom, stroke: "#57606a" };
  return drawing(
    WIDTH,
    bottom + 16,
    title,
    textAt(16, 24, title, { "font-size": 15, "font-weight": 600 }),
    textAt(16, 44, "Conclave ÷ etcd; the vertical line is 1"),
    ...ratios.flatMap((each, index) => bar(each, HEADING + index * ROW_HEIGHT, x)),
    element("line", edge),
  );
}

function bar({ title, ratio, text }: Ratio, y: number, x: (ratio: number) => number) {
  const [from, to] = [Math.min(x(1), x(ratio)), Math.max(x(1), x(ratio))];
  const rectangle = { x: from, y, width: to - from, height: ROW_HEIGHT - 8 };
  return [
    textAt(PLOT.left - 12, y + 13, title, { "text-anchor": "end" }),
    element("rect", { ...rectangle, fill: COLOURS[ratio >= 1 ? 0 : 1]! }),
    textAt(PLOT.right + 8, y + 13, text),
  ];
}
