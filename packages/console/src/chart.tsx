import { useState } from "preact/hooks";
import { exact } from "./format.ts";
import { memberNow } from "./now.ts";

interface Point {
  readonly atMs: number;
  readonly value: number;
}

interface ChartProps {
  /** The description for screen readers. */
  readonly name: string;
  readonly points: readonly Point[];
  readonly shown: (value: number) => string;
  /** The time range of the x-axis. Milliseconds. */
  readonly spanMs: number;
}

const HEIGHT = 100;
const WIDTH = 1_000;
/** The line is interrupted between points that are further apart. Milliseconds. */
const GAP_MS = 30_000;

/** A time series. Hovering shows individual values. */
export function Chart({ name, points, shown, spanMs }: ChartProps) {
  const [at, setAt] = useState<number | null>(null);
  const endMs = points.at(-1)?.atMs ?? 0;
  const top = niceTop(Math.max(0, ...points.map(({ value }) => value)));
  const x = ({ atMs }: Point) => WIDTH * (1 - (endMs - atMs) / spanMs);
  const y = ({ value }: Point) => HEIGHT * (1 - value / top);
  const runs = runsOf(points);
  const line = (run: readonly Point[]) =>
    run.map((point) => `${x(point).toFixed(1)},${y(point).toFixed(1)}`).join("L");
  const picked = at === null ? undefined : nearest(points, endMs - (1 - at) * spanMs);
  const highest = Math.max(0, ...points.map(({ value }) => value));
  const text = `${name}: now ${shown(points.at(-1)?.value ?? 0)}, maximum ${shown(highest)}`;
  return (
    <figure
      class="chart"
      onPointerMove={(event) => {
        const { left, width } = event.currentTarget.getBoundingClientRect();
        setAt((event.clientX - left) / width);
      }}
      onPointerLeave={() => setAt(null)}
    >
      <svg
        viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
        preserveAspectRatio="none"
        role="img"
        aria-label={text}
      >
        {[0.25, 0.5, 0.75].map((part) => (
          <line key={part} class="grid" x1={WIDTH * part} x2={WIDTH * part} y1="0" y2={HEIGHT} />
        ))}
        <line class="grid" x1="0" x2={WIDTH} y1={HEIGHT / 2} y2={HEIGHT / 2} />
        {runs.map((run) => (
          <g key={run[0]!.atMs}>
            <path
              class="area"
              d={`M${x(run[0]!)},${HEIGHT}L${line(run)}L${x(run.at(-1)!)},${HEIGHT}Z`}
            />
            <path class="line" d={`M${line(run)}`} />
          </g>
        ))}
        {picked && <line class="cursor" x1={x(picked)} x2={x(picked)} y1="0" y2={HEIGHT} />}
      </svg>
      <span class="chart-top">{shown(top)}</span>
      <figcaption>
        {picked ? (
          <span>
            <strong>{shown(picked.value)}</strong> at {exact(picked.atMs, memberNow())}
          </span>
        ) : (
          <>
            <span>1 h ago</span>
            <span>30 min ago</span>
            <span>now</span>
          </>
        )}
      </figcaption>
    </figure>
  );
}

function runsOf(points: readonly Point[]): Point[][] {
  const runs: Point[][] = [];
  let lastMs = Number.NEGATIVE_INFINITY;
  for (const point of points) {
    if (point.atMs - lastMs > GAP_MS) runs.push([]);
    runs.at(-1)!.push(point);
    lastMs = point.atMs;
  }
  return runs;
}

function nearest(points: readonly Point[], atMs: number): Point | undefined {
  let best = points[0];
  for (const point of points) {
    if (Math.abs(point.atMs - atMs) < Math.abs(best!.atMs - atMs)) best = point;
  }
  return best;
}

/** 1, 2 or 5 times a power of ten, so that the scale rarely changes. */
function niceTop(value: number): number {
  if (value <= 1) return 1;
  const power = 10 ** Math.floor(Math.log10(value));
  return power * ([1, 2, 5, 10].find((factor) => factor * power >= value) ?? 10);
}
