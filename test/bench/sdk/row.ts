/** What a row runs in the process that is measured. */
export interface Load extends AsyncDisposable {
  /** Runs one unit of work of one task. Called repeatedly. @returns the number of operations performed */
  operate(task: number): Promise<number>;
}

/** One workload, implemented with each library that supports it. */
export interface Row {
  readonly name: string;
  readonly title: string;
  /** Concurrent tasks per process. */
  readonly tasks: number;
  /** How many processes run the row at once. Default 1. */
  readonly processes?: number;
  /** Time between the starts of two units of work of a task, except in the warm-up. Default: no pause. ms */
  readonly intervalMs?: number;
  /** When the timed part of the last unit of work ended, by `performance.now()`. Default: all of it is timed. */
  readonly timedUntilMs?: () => number;
  /** Whether it runs without a warm-up. Default false. */
  readonly isCold?: boolean;
  /** By library name, a function that connects to `address` and prepares the load. */
  readonly libraries: Readonly<Record<string, (address: string) => Promise<Load>>>;
}

/** A library on a server. */
export interface Contestant {
  readonly title: string;
  readonly library: string;
  readonly server: string;
  /** Whether it only serves developers as a reference. Its figures are printed, but not written to the page. Default false. */
  readonly isReference?: boolean;
}

/** A running server or cluster. */
export interface BenchServer extends AsyncDisposable {
  readonly address: string;
  /** Empty if its CPU time is not measured. */
  readonly pids: readonly number[];
}

/** The rows of a section, and the contestants that run them. */
export interface Plan {
  readonly title: string;
  /** Markdown that explains the figures. */
  readonly notes: readonly string[];
  readonly rows: readonly Row[];
  /** The names of rows that are printed, but not written to the page. */
  readonly omitted?: readonly string[];
  readonly contestants: readonly Contestant[];
  /** Starts each server that the contestants use. Resolves to null if it is not installed. */
  readonly servers: Readonly<Record<string, () => Promise<BenchServer | null>>>;
  readonly versions: () => Readonly<Record<string, string>>;
}

/** The results of one run of one contestant. CPU time is in µs per operation, over all threads of a process. */
export interface Measurement {
  readonly operationsPerSecond: number;
  /** Median time of a unit of work, ms. */
  readonly medianMs: number;
  readonly p99Ms: number;
  readonly longestMs: number;
  readonly clientCpuMicros: number;
  /** NaN if it is not measured. */
  readonly serverCpuMicros: number;
}
