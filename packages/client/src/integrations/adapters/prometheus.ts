import type { Client } from "../../client.ts";
import { checkOptions, type Rules } from "../../support/arguments/arguments.ts";
import { checkSurplus } from "../../support/arguments/surplus.ts";
import { observe } from "./observe.ts";

/** The part of `prom-client` that is used. */
type PromClient<Registry> = {
  readonly Gauge: new (
    settings: MetricSettings<Registry> & { collect?(): Promise<void> },
  ) => {
    inc(labels: Labels): void;
    dec(labels: Labels): void;
    set(labels: Labels, value: number): void;
    reset?(): void;
  };
  readonly Histogram: new (
    settings: MetricSettings<Registry> & { buckets: number[] },
  ) => { startTimer(labels: Labels): (labels: Labels) => number };
};

type MetricSettings<Registry> = {
  readonly name: string;
  readonly help: string;
  readonly labelNames: string[];
  readonly registers?: Registry[];
};

type Labels = Record<string, string>;

/** Options of {@link meterConclave}. */
export interface MeterOptions<Registry> {
  /** Where the metrics are registered. Default: the global registry of `prom-client`. */
  readonly register?: Registry | undefined;
  /** Clients that are counted by the state of their connection. */
  readonly clients?: readonly Pick<Client, "connection">[] | undefined;
  /** Queues whose jobs are counted at each scrape, with one short read each. A queue that cannot be read within 2 s is left out. */
  readonly queues?: readonly Pick<ReturnType<Client["queue"]>, "name" | "counts">[] | undefined;
  /** Shard groups that are read at each scrape, within 2 s. The read includes every owner key, so pass a large group in few processes. */
  readonly shards?: readonly Pick<ReturnType<Client["shards"]>, "name" | "status">[] | undefined;
}

/** Well below the time that Prometheus allows for a scrape, 10 s by default. */
const COUNT_TIMEOUT = "2s";

const STATES = ["idle", "connecting", "connected", "disconnected", "closed"] as const;

const SECONDS = [0.001, 0.005, 0.02, 0.1, 0.5, 2, 10, 60, 600];

/**
 * Registers metrics with the given `prom-client`: the waits and holds of all clients in this process, and the jobs in queues.
 * Of a timed lock, only the wait is measured. The SDK's own locks and elections, such as those of
 * shard groups, are included.
 *
 * | metric | labels |
 * |---|---|
 * | `conclave_client_waiting`, `conclave_client_held`: the current number | `kind`: `lock`, `election` or `shard` |
 * | `conclave_client_wait_seconds` | `kind`; `result`: `granted` or `failed` |
 * | `conclave_client_hold_seconds` | `kind`; `end`: `released`, or why it was lost |
 * | `conclave_client_connection_state`: the number of `clients` | `state`: `idle`, `connecting`, `connected`, `disconnected` or `closed` |
 * | `conclave_client_queue_jobs` | `queue`; `state` |
 * | `conclave_client_shards` | `group`; `state`: `owned`, `unowned`, or `failing`, which overlaps with both |
 *
 * @returns a function that stops measuring
 * @example
 * ```ts
 * import { meterConclave } from "conclave/client/prometheus";
 * import * as prometheus from "prom-client";
 *
 * const register = new prometheus.Registry();
 * const stop = meterConclave(prometheus, {
 *   register,
 *   clients: [client],
 *   queues: [client.queue("mails")],
 *   shards: [client.shards("feeds")],
 * });
 * await client.locks.request("order/42", async (lock) => lock.assert());
 * console.log(await register.metrics()); // # HELP
 * stop();
 * ```
 */
export function meterConclave<Registry>(
  { Gauge, Histogram }: PromClient<Registry>,
  options: MeterOptions<Registry> = {},
): () => void {
  checkSurplus(arguments, 2);
  checkOptions(options, { register: 0, clients: 0, queues: 0, shards: 0 } satisfies Rules<
    typeof options
  >);
  const { register, clients = [], queues = [], shards = [] } = options;
  const registers = register === undefined ? {} : { registers: [register] };
  const gauge = (name: string, help: string, labelNames = ["kind"], more = {}) =>
    new Gauge({ name: `conclave_client_${name}`, help, labelNames, ...registers, ...more });
  const seconds = (name: string, help: string, label: string) => {
    const labelNames = ["kind", label];
    const settings = { name: `conclave_client_${name}_seconds`, help, labelNames };
    return new Histogram({ ...settings, buckets: SECONDS, ...registers });
  };
  const waiting = gauge("waiting", "Requests that are waiting for a lock or an election.");
  const held = gauge("held", "Locks, leaderships and shards that are held now.");
  const waits = seconds("wait", "Time spent waiting for locks and elections.", "result");
  const holds = seconds("hold", "How long locks, leaderships and shards were held.", "end");
  let isStopped = false;
  /** A gauge by source and state. Each source is read at every scrape. */
  const scraped = <Source extends { readonly name: string }>(
    { name, help, label }: { name: string; help: string; label: string },
    sources: readonly Source[],
    read: (source: Source) => Promise<object>,
  ) => {
    if (sources.length === 0) return;
    const collect = async (): Promise<void> => {
      // A failure must not fail the application's other metrics. The series of that source are left out.
      const results = await Promise.allSettled(isStopped ? [] : sources.map(read));
      states.reset?.();
      for (const [at, result] of results.entries()) {
        if (result.status === "rejected") continue;
        for (const [state, count] of Object.entries(result.value)) {
          if (typeof count === "number") states.set({ [label]: sources[at]!.name, state }, count);
        }
      }
    };
    const states = gauge(name, help, [label, "state"], { collect });
  };
  if (clients.length > 0) {
    const collect = async (): Promise<void> => {
      connections.reset?.();
      for (const state of isStopped ? [] : STATES) {
        const count = clients.filter(({ connection }) => connection.state === state).length;
        connections.set({ state }, count);
      }
    };
    const help = "Number of clients, by the state of their connection.";
    const connections = gauge("connection_state", help, ["state"], { collect });
  }
  const timeout = COUNT_TIMEOUT;
  const jobs = { name: "queue_jobs", help: "Number of queue jobs, by state.", label: "queue" };
  scraped(jobs, queues, (queue) => queue.counts({ timeout }));
  const groups = { name: "shards", help: "Number of shards, by state.", label: "group" };
  scraped(groups, shards, async (group) => {
    const { total, unowned, failing } = await group.status({ timeout });
    const failed = new Set(failing.map(({ id }) => id));
    return { owned: total - unowned.length, unowned: unowned.length, failing: failed.size };
  });
  const stopObserving = observe({
    onWait: (wait) => {
      const { kind } = wait;
      waiting.inc({ kind });
      const end = waits.startTimer({ kind });
      return () => {
        waiting.dec({ kind });
        end({ result: wait.error === null ? "granted" : "failed" });
      };
    },
    onHold: (hold) => {
      const { kind } = hold;
      held.inc({ kind });
      const end = holds.startTimer({ kind });
      return () => {
        held.dec({ kind });
        end({ end: hold.end ?? "released" });
      };
    },
  });
  return () => {
    isStopped = true;
    stopObserving();
  };
}
