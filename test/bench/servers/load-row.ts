import type { LoadSettings } from "./load-process.ts";
import { loadTimes, type MeasuredLoad, measureLoad, quantileMs } from "./measure-load.ts";
import type { Figure, Sample, ServerRow } from "./row.ts";

export interface LoadRowOptions {
  readonly name: string;
  readonly title: string;
  /** The workload's name in the Go program. Default: the row's name. */
  readonly workload?: string;
  readonly members?: 1 | 3;
  readonly load: LoadSettings;
  /** Overrides for the warm-up before the first round. */
  readonly warmUpLoad?: LoadSettings;
  /** See {@link ServerRow.roundsFactor}. */
  readonly roundsFactor?: number;
  /** See {@link ServerRow.isAlone}. */
  readonly isAlone?: boolean;
  /** The unit of work. Default: calls. */
  readonly unit?: string;
  /** Goals for Conclave ÷ etcd. `p99` defaults to 1, so that no row has a worse tail latency than etcd. */
  readonly goals?: { readonly rate?: number; readonly p99?: number; readonly cpu?: number };
}

/** Limits for `--quick`. */
const QUICK_MAX = { connections: 4, callers: 16, keys: 200, watchers: 20, count: 20 } as const;

/** A row that runs one workload for a fixed time. */
export function loadRow(options: LoadRowOptions): ServerRow {
  const { name, title, workload = name, members = 1, load, roundsFactor = 1 } = options;
  return {
    name,
    title,
    members,
    roundsFactor,
    isAlone: options.isAlone ?? false,
    figures: figuresOf(options),
    // The members share the cores, so the warm-up grows with their number.
    async prepare(deployment, effort) {
      if (effort.isQuick) return;
      const { seconds, warm } = loadTimes(effort);
      const settings = { ...load, ...options.warmUpLoad, seconds, warm: warm * members };
      await measureLoad(deployment, workload, settings);
    },
    async measure(deployment, effort) {
      const settings = { ...(effort.isQuick ? small(load) : load), ...loadTimes(effort) };
      return sampleOf(await measureLoad(deployment, workload, settings));
    },
  };
}

export function figuresOf({ goals, unit = "calls" }: LoadRowOptions): Figure[] {
  const rateGoal = goals?.rate === undefined ? {} : { ratioGoal: goals.rate };
  const cpuGoal = goals?.cpu === undefined ? {} : { ratioGoal: goals.cpu };
  return [
    { name: "rate", title: `${unit}/s`, isBetter: "more", ...rateGoal },
    { name: "p50", title: "p50, ms", isBetter: "less" },
    { name: "p99", title: "p99, ms", isBetter: "less", ratioGoal: goals?.p99 ?? 1 },
    { name: "p999", title: "p99.9, ms", isBetter: "less" },
    { name: "serverCpu", title: "server CPU, µs/op", isBetter: "less", ...cpuGoal },
    { name: "loadCpu", title: "client CPU, µs/op", isBetter: "less" },
    { name: "resident", title: "RSS of the largest member, MiB", isBetter: "less" },
    { name: "peak", title: "… at its peak", isBetter: "less" },
    { name: "peakAnonymous", title: "… at its peak, without mapped files", isBetter: "less" },
  ];
}

export function sampleOf(load: MeasuredLoad): Sample {
  return {
    quantiles: load.quantiles,
    figures: {
      rate: load.operations / load.seconds,
      p50: quantileMs(load, 0.5),
      p99: quantileMs(load, 0.99),
      p999: quantileMs(load, 0.999),
      serverCpu: load.serverCpuMicros / load.operations,
      loadCpu: load.cpuMicros / load.operations,
      resident: load.residentMiB,
      peak: load.peakResidentMiB,
      peakAnonymous: load.peakAnonymousMiB,
    },
  };
}

export function small(load: LoadSettings): LoadSettings {
  const limited = Object.entries(QUICK_MAX).map(([name, most]) => [
    name,
    Math.min(load[name as keyof typeof QUICK_MAX] ?? most, most),
  ]);
  return { ...load, ...Object.fromEntries(limited) };
}
