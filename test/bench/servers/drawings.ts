import type { ServerKind } from "../../support/member-process.ts";
import { median } from "../statistics.ts";
import { lineChart } from "../svg/line-chart.ts";
import type { Quantiles } from "./load-process.ts";
import type { RowResult } from "./runner.ts";

/** Legend labels. */
export const SERVER_TITLES: Readonly<Record<ServerKind, string>> = {
  conclave: "Conclave",
  etcd: "etcd",
};

/** Charts the latency distribution. Returns null if the row has no quantiles. */
export function latencyDrawing({ row, samples }: RowResult): string | null {
  const lines = [...samples].flatMap(([kind, ofKind]) => {
    const known = ofKind.flatMap(({ quantiles }) => (quantiles === undefined ? [] : [quantiles]));
    if (known.length === 0) return [];
    const points = medianQuantiles(known).filter(([share]) => share < 1);
    return [
      {
        name: SERVER_TITLES[kind],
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
