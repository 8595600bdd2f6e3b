import type { Client } from "../client.ts";
import { observe } from "./observe.ts";

/** The part of `prom-client` that is used. */
interface PromClient<Registry> {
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
}

interface MetricSettings<Registry> {
  readonly name: string;
  readonly help: string;
  readonly labelNames: string[];
  readonly registers?: Registry[];
}

type Labels = Record<string, string>;

/** Options of {@link meterConclave}. */
export interface MeterOptions<Registry> {
  /** Where the metrics are registered. Default: the global registry of `prom-client`. */
  readonly register?: Registry;
  /** Queues whose jobs are counted at each scrape, with one short read each. A queue that cannot be read within 2 s is left out. */
  readonly queues?: readonly Pick<ReturnType<Client["queue"]>, "name" | "counts">[];
}

/** Well below the time that Prometheus allows for a scrape, 10 s by default. */
const COUNT_TIMEOUT = "2s";

const SECONDS = [0.001, 0.005, 0.02, 0.1, 0.5, 2, 10, 60, 600];

/**
 * Measures waits and holds of all clients of this process, and counts jobs of queues, with the `prom-client` that is given.
 *
 * | metric | labels |
 * |---|---|
 * | `conclave_client_waiting`, `conclave_client_held`: how many now | `kind`: `lock` or `election` |
 * | `conclave_client_wait_seconds` | `kind`; `result`: `granted` or `failed` |
 * | `conclave_client_hold_seconds` | `kind`; `end`: `released`, or why it was lost |
 * | `conclave_client_queue_jobs` | `queue`; `state` |
 *
 * @returns a function that stops measuring
 * @example
 * ```ts
 * import { meterConclave } from "conclave/client/prometheus";
 * import * as prometheus from "prom-client";
 *
 * const register = new prometheus.Registry();
 * const stop = meterConclave(prometheus, { register, queues: [client.queue("mails")] });
 * await client.locks.request("order/42", async (lock) => lock.assert());
 * console.log(await register.metrics()); // # HELP
 * stop();
 * ```
 */
export function meterConclave<Registry>(
  { Gauge, Histogram }: PromClient<Registry>,
  options: MeterOptions<Registry> = {},
): () => void {
  const { register, queues = [] } = options;
  const registers = register === undefined ? {} : { registers: [register] };
  const gauge = (name: string, help: string) =>
    new Gauge({ name: `conclave_client_${name}`, help, labelNames: ["kind"], ...registers });
  const seconds = (name: string, help: string, label: string) => {
    const labelNames = ["kind", label];
    const settings = { name: `conclave_client_${name}_seconds`, help, labelNames };
    return new Histogram({ ...settings, buckets: SECONDS, ...registers });
  };
  const waiting = gauge("waiting", "Requests that are waiting for a lock or an election.");
  const held = gauge("held", "Locks and leaderships that are held now.");
  const waits = seconds("wait", "Time spent waiting for locks and elections.", "result");
  const holds = seconds("hold", "How long locks and leaderships were held.", "end");
  let isStopped = false;
  if (queues.length > 0) {
    const jobs = new Gauge({
      name: "conclave_client_queue_jobs",
      help: "Jobs of queues, by their state.",
      labelNames: ["queue", "state"],
      ...registers,
      async collect() {
        // A failure must not fail the application's other metrics. The series of that queue are left out.
        const reads = isStopped
          ? []
          : queues.map((queue) => queue.counts({ timeout: COUNT_TIMEOUT }));
        const results = await Promise.allSettled(reads);
        jobs.reset?.();
        for (const [at, result] of results.entries()) {
          if (result.status === "rejected") continue;
          for (const [state, count] of Object.entries(result.value)) {
            if (typeof count === "number") jobs.set({ queue: queues[at]!.name, state }, count);
          }
        }
      },
    });
  }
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
