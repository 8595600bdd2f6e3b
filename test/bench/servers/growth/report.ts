import type { ServerKind } from "../../../support/server-process.ts";
import { figureText, median } from "../../statistics.ts";
import { lineChart } from "../../svg/line-chart.ts";
import { SERVER_TITLES } from "../drawings.ts";
import { table } from "../report.ts";
import type { Figure } from "../row.ts";
import type { GrowthLine } from "./line.ts";
import type { PointResult } from "./runner.ts";

/** The fraction of the initial throughput that should remain at the last point. */
const KEPT_GOAL = 0.8;

export interface MeasuredLine {
  readonly line: GrowthLine;
  readonly results: readonly PointResult[];
}

/** Each series at its first and last points, and its memory per object. */
export function growthTable(measured: readonly MeasuredLine[]): string {
  const servers = ["Conclave", "etcd"];
  const heading = ["what grows", "figure", ...servers, "bytes per item, Conclave", "etcd"];
  const lines = measured.flatMap(({ line, results }) => {
    const ends = (["conclave", "etcd"] as const).map((kind) => {
      const own = results.filter((result) => result.kind === kind);
      return [own[0], own.at(-1)] as const;
    });
    const [from, to] = ends[0]!.map((result) => result?.point.toLocaleString("en"));
    const rates = line.figures.filter(({ isBetter }) => isBetter === "more");
    return rates.map((figure, at) => [
      at === 0 ? `[${line.counted}, ${from} → ${to}](benchmarks/growth-${line.name}.svg)` : "",
      figure.title,
      ...ends.map(([first, last]) =>
        first === undefined || last === undefined
          ? "–"
          : `${figureText(medianOf(first, figure))} → ${figureText(medianOf(last, figure))}`,
      ),
      ...(["conclave", "etcd"] as const).map((kind) =>
        at > 0 || !line.isHeld || ends[kind === "etcd" ? 1 : 0]![0] === undefined
          ? ""
          : figureText(bytesForOneMore(results, kind)),
      ),
    ]);
  });
  return table([heading, ["---", "---", "--:", "--:", "--:", "--:"], ...lines]);
}

/** All figures at all points, and the memory per object. */
export function growthText(line: GrowthLine, results: readonly PointResult[]): string {
  const kinds = kindsIn(results);
  const points = [...new Set(results.map(({ point }) => point))];
  const lineOf = (title: string, kind: ServerKind, value: (result: PointResult) => number) => [
    `${title}, ${SERVER_TITLES[kind]}`,
    ...results.filter((result) => result.kind === kind).map((result) => figureText(value(result))),
  ];
  const figures = line.figures.flatMap((figure) =>
    kinds.map((kind) => lineOf(figure.title, kind, (result) => medianOf(result, figure))),
  );
  const resident = kinds.map((kind) =>
    lineOf("idle RSS, MiB", kind, (result) => result.residentMiB),
  );
  const heading = [line.counted, ...points.map((point) => point.toLocaleString("en"))];
  const all = table([heading, ["---", ...points.map(() => "--:")], ...figures, ...resident]);
  const kept = kinds.flatMap((kind) => (line.isHeld ? [keptText(line, results, kind)] : []));
  return `${all}\n${kept.map((each) => `- ${each}\n`).join("")}`;
}

/** Describes the remaining throughput at the last point, and the memory per object. */
function keptText(line: GrowthLine, results: readonly PointResult[], kind: ServerKind): string {
  const own = results.filter((result) => result.kind === kind);
  const [first, last] = [own[0]!, own.at(-1)!];
  const rates = line.figures.filter(({ isBetter }) => isBetter === "more");
  const kept = rates.map((figure) => {
    const share = medianOf(last, figure) / medianOf(first, figure);
    const verdict =
      kind === "conclave" ? ` (goal ≥ ${KEPT_GOAL} ×${share >= KEPT_GOAL ? "" : ": missed"})` : "";
    return `${figureText(share)} × of its ${figure.title}${verdict}`;
  });
  const bytes = bytesForOneMore(results, kind);
  const goal = kind === "conclave" ? bytesGoalText(line, bytes) : "";
  return `${SERVER_TITLES[kind]} keeps ${kept.join(" and ")}; ${line.counted} cost ${figureText(bytes)} bytes of RSS each${goal}.`;
}

/** The growth of idle RSS per object. */
function bytesForOneMore(results: readonly PointResult[], kind: ServerKind): number {
  const own = results.filter((result) => result.kind === kind);
  const grownMiB = own.slice(1).reduce((sum, result) => sum + result.grownMiB, 0);
  return (grownMiB * 2 ** 20) / (own.at(-1)!.point - own[0]!.point);
}

function bytesGoalText({ bytesEachGoal }: GrowthLine, bytes: number): string {
  if (bytesEachGoal === undefined) return "";
  return ` (goal ≤ ${figureText(bytesEachGoal)}${bytes <= bytesEachGoal ? "" : ": missed"})`;
}

/** Charts the first figure of a series, with evenly spaced points. */
export function growthDrawing(line: GrowthLine, results: readonly PointResult[]): string {
  const [figure] = line.figures;
  const points = [...new Set(results.map(({ point }) => point))];
  return lineChart({
    title: line.title,
    xTitle: line.counted,
    yTitle: figure!.title,
    xMarks: points.map((point, place) => ({ place, text: point.toLocaleString("en") })),
    isLogarithmic: false,
    lines: kindsIn(results).map((kind) => ({
      name: SERVER_TITLES[kind],
      points: results
        .filter((result) => result.kind === kind)
        .map((result) => [points.indexOf(result.point), medianOf(result, figure!)] as const),
    })),
  });
}

function kindsIn(results: readonly PointResult[]): ServerKind[] {
  return [...new Set(results.map(({ kind }) => kind))];
}

function medianOf({ samples }: PointResult, { name }: Figure): number {
  const value = median(samples.map(({ figures }) => figures[name] ?? Number.NaN));
  if (!Number.isFinite(value)) throw new Error(`missing figure ${name}`);
  return value;
}
