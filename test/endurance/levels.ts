/** What the endurance run measures, and when a measure has levelled off. */

interface Measure {
  readonly title: string;
  readonly unit: string;
  /** The growth that counts as noise: a fraction of the earlier level, plus an amount. */
  readonly noise: readonly [part: number, amount: number];
  /** Replaces that amount in a run of less than {@link SHORT_RUN_MINUTES}. */
  readonly shortRunNoise?: number;
  /** The level of some samples. Default: their median. */
  readonly levelOf?: (values: readonly number[]) => number;
}

/** A shorter run writes so fast that the buffers of a member are rarely all empty. */
const SHORT_RUN_MINUTES = 30;

/** Logs and write buffers fill and empty, and a leak raises the floor between them. */
const least = (values: readonly number[]): number => Math.min(...values);

export const MEASURES = {
  state: { title: "State on disk", unit: "MiB", noise: [0.1, 64] },
  otherFiles: { title: "Raft log, ballast and backups", unit: "MiB", noise: [0.15, 128] },
  // In an hour, a leak of 20 MiB separates two thirds by 6.7 MiB.
  memberHeap: {
    title: "Heap and buffers of the members",
    unit: "MiB",
    noise: [0, 4],
    shortRunNoise: 12,
    levelOf: least,
  },
  memberMalloc: {
    title: "Native allocations of the members",
    unit: "MiB",
    noise: [0, 5],
    shortRunNoise: 24,
    levelOf: least,
  },
  // It follows V8's young generation and malloc's free lists, so main.ts limits only its peak.
  memberResident: { title: "Resident memory of the members", unit: "MiB", noise: [0, Infinity] },
  // In a short run, V8 still adds more than 1 MiB of compiled code in each third.
  clientMemory: { title: "Heap of the clients", unit: "MiB", noise: [0, 2.5] },
  memberDescriptors: { title: "Descriptors of the members", unit: "open files", noise: [0, 8] },
  clientDescriptors: { title: "Descriptors of the clients", unit: "open files", noise: [0, 4] },
  keys: { title: "Keys", unit: "keys", noise: [0, 40] },
  hotLock: { title: "Time to acquire a hot lock", unit: "ms (median)", noise: [1, 10] },
} as const satisfies Record<string, Measure>;

export type MeasureName = keyof typeof MEASURES;

/** The samples of one measure for one process. */
export interface Series {
  readonly measure: MeasureName;
  readonly source: string;
  readonly points: [minutes: number, value: number][];
}

export interface Levels {
  /** The levels of the second and the last third of the run. Caches and the history fill in the first. */
  readonly earlier: number;
  readonly later: number;
  readonly isLevel: boolean;
}

export function levelsOf({ measure, points }: Series): Levels {
  const values = points.map(([, value]) => value);
  const third = Math.floor(values.length / 3);
  const { noise, shortRunNoise, levelOf = median }: Measure = MEASURES[measure];
  const earlier = levelOf(values.slice(third, 2 * third));
  const later = levelOf(values.slice(2 * third));
  const isShort = (points.at(-1)?.[0] ?? 0) < SHORT_RUN_MINUTES;
  const [part, usual] = noise;
  const amount = isShort ? (shortRunNoise ?? usual) : usual;
  return { earlier, later, isLevel: third > 0 && later <= earlier * (1 + part) + amount };
}

/** NaN if there are no values. */
export function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1] ?? Number.NaN;
}
