import { median } from "../statistics.ts";
import { lineChart } from "../svg/line-chart.ts";
import type { Quantiles } from "./load-process.ts";
import { ratioOf } from "./report.ts";
import type { SizedRow } from "./rows/production.ts";
import type { RowResult } from "./runner.ts";

/** Legend labels. */
export const SERVER_TITLES: Readonly<Record<string, string>> = {
  conclave: "Conclave",
  etcd: "etcd",
};

/** Charts the latency distribution. Returns null if the row has no quantiles. */
export function latencyDrawing({ row, samples }: RowResult): string | null {
  const lines = [...samples].flatMap(([name, rounds]) => {
    const known = rounds.flatMap(({ quantiles }) => (quantiles === undefined ? [] : [quantiles]));
    if (known.length === 0) return [];
    const points = medianQuantiles(known).filter(([share]) => share < 1);
    return [
      {
        name: SERVER_TITLES[name] ?? name,
        points: points.map(([share, ms]) => [nines(share), ms] as const),
      },
    ];
  });
  if (lines.length === 0) return null;
  const furthest = Math.max(...lines.flatMap(({ points }) => points.map(([place]) => place)));
  const marks = [0, 0.5, 0.9, 0.99, 0.999, 0.9999, 0.99999].map((share) => ({
    place: nines(share),
    text: `${percentText(share)} %`,
  }));
  return lineChart({
    title: row.title.replaceAll("`", ""),
    xTitle: "percentile",
    yTitle: "latency, ms",
    xMarks: marks.filter(({ place }, index) => index < 2 || place < furthest + 1),
    isLogarithmic: true,
    lines,
  });
}

/** Charts Conclave's rate relative to etcd's against the value size. Returns null if a ratio is missing. */
export function sizeDrawing(
  rows: readonly SizedRow[],
  results: readonly RowResult[],
): string | null {
  const points: [place: number, ratio: number][] = [];
  for (const row of rows) {
    const result = results.find((each) => each.row === row);
    const ratio = result === undefined ? null : ratioOf(result.samples, row.figures[0]!);
    if (ratio === null) return null;
    points.push([Math.log2(row.valueBytes), ratio]);
  }
  return lineChart({
    title: "Puts on three members, with TLS and a user",
    xTitle: "value size",
    yTitle: "rate, relative to etcd",
    xMarks: rows.map(({ valueBytes, sizeText }) => ({
      place: Math.log2(valueBytes),
      text: sizeText,
    })),
    isLogarithmic: false,
    lines: [
      { name: "Conclave", points },
      { name: "etcd", points: points.map(([place]) => [place, 1]) },
    ],
  });
}

/** Maps 0.9 to 1, 0.99 to 2, and so on. */
function nines(share: number): number {
  return -Math.log10(1 - share);
}

function percentText(share: number): string {
  return `${Number((share * 100).toFixed(3))}`;
}

/** The median over the rounds of each quantile that all rounds report. */
export function medianQuantiles(rounds: readonly Quantiles[]): Quantiles {
  const [first = []] = rounds;
  return first.flatMap(([share]) => {
    const times = rounds.flatMap((round) => round.filter(([each]) => each === share));
    return times.length < rounds.length
      ? []
      : [[share, median(times.map(([, ms]) => ms))] as const];
  });
}
