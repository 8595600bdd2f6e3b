import type { LoadSettings } from "../servers/load-process.ts";

/** A frequent kind of request, and the workload that generates it. */
export interface HotPath {
  readonly name: string;
  readonly title: string;
  /** The workload's name in the Go program. */
  readonly workload: string;
  /** The unit of work, with its article: "a put". */
  readonly unit: string;
  /** Whether each request is written to the log before the response. */
  readonly isLogged: boolean;
  /** @param seconds the duration; a workload with a fixed number of puts gets a count that takes about this long */
  load(seconds: number): LoadSettings;
}

const MANY_CALLERS = { connections: 16, callers: 256 } as const;
/** The put rate of the fan-out workload on two cores. */
const PUTS_PER_SECOND = 1_000;

export const hotPaths: readonly HotPath[] = [
  {
    name: "put",
    title: "What a put costs",
    workload: "put",
    unit: "a put",
    isLogged: true,
    load: (seconds) => ({ ...MANY_CALLERS, seconds }),
  },
  {
    name: "get",
    title: "What a linearizable get costs",
    workload: "get",
    unit: "a get",
    isLogged: false,
    load: (seconds) => ({ ...MANY_CALLERS, seconds }),
  },
  {
    name: "txn",
    title: "What a transaction costs (1 compare, put and get)",
    workload: "txn",
    unit: "a transaction",
    isLogged: true,
    load: (seconds) => ({ ...MANY_CALLERS, seconds }),
  },
  {
    name: "keep-alive",
    title: "What a lease renewal costs",
    workload: "keep-alive",
    unit: "a renewal",
    isLogged: false,
    load: (seconds) => ({ ...MANY_CALLERS, seconds }),
  },
  {
    name: "fan-out",
    title: "What an event costs, per watcher, with 1,000 watchers",
    workload: "fan-out",
    unit: "an event",
    isLogged: false,
    load: (seconds) => ({
      connections: 16,
      callers: 64,
      watchers: 1_000,
      count: Math.ceil(seconds * PUTS_PER_SECOND),
    }),
  },
];

/** Reduces a load to a smoke test. */
export function smallLoad(load: LoadSettings): LoadSettings {
  const { watchers, count } = load;
  return {
    ...load,
    connections: 4,
    callers: 16,
    keys: 200,
    ...(watchers === undefined ? {} : { watchers: 20 }),
    ...(count === undefined ? {} : { count: 20 }),
  };
}

/** Limits a load to a few connections, because its traffic passes through a counting proxy. */
export function relayedLoad(load: LoadSettings): LoadSettings {
  return { ...load, connections: 4, callers: Math.min(load.callers ?? 64, 64) };
}
