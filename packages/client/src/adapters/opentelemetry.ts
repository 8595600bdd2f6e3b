import {
  type Attributes,
  context,
  createContextKey,
  ROOT_CONTEXT,
  SpanStatusCode,
  type Tracer,
  trace,
} from "@opentelemetry/api";
import type { Job } from "../queue/job.ts";
import { observe } from "./observe.ts";

/**
 * What spans are made with.
 *
 * @example
 * ```ts
 * import { traceConclave } from "conclave/client/opentelemetry";
 * import { trace } from "@opentelemetry/api";
 *
 * const stop = traceConclave({ tracer: trace.getTracer("shop") });
 * stop();
 * ```
 */
export interface TraceOptions {
  /** Default: that of the global provider under the name `@conclave/client`. */
  readonly tracer?: Tracer;
}

const tracerOf = ({ tracer }: TraceOptions): Tracer =>
  tracer ?? trace.getTracer("@conclave/client");

/** Set in the context of a job that has a span. */
const IN_JOB = createContextKey("conclave.job");

/**
 * Makes a span of each wait for a lock or an election, of each hold, and of each attempt at a job, for all clients of this process. The span
 * of a job is active while the job runs. Jobs of queues and schedules begin a trace; all else is below the span that is active where it was
 * asked for.
 *
 * | span | attributes |
 * |---|---|
 * | `conclave.wait lock`, `conclave.wait election` | `conclave.names` |
 * | `conclave.hold lock`, `conclave.hold election` | `conclave.names`, `conclave.fence`, `conclave.end`: `released`, or why it was lost |
 * | `conclave.job NAME` | `conclave.kind`: `queue`, `schedule` or `once`; `conclave.names`, `conclave.attempt` |
 *
 * @returns the way to stop
 * @example
 * ```ts
 * import { traceConclave } from "conclave/client/opentelemetry";
 *
 * const stop = traceConclave();
 * await client.locks.request("order/42", async (lock) => lock.assert());
 * stop();
 * ```
 */
export function traceConclave(options: TraceOptions = {}): () => void {
  const tracer = tracerOf(options);
  const begin = (what: string, names: readonly string[], more: Attributes = {}) =>
    tracer.startSpan(what, { attributes: { "conclave.names": [...names], ...more } });
  return observe({
    onWait: (wait) => {
      const span = begin(`conclave.wait ${wait.kind}`, wait.names);
      return () => {
        if (wait.error !== null) {
          span.recordException(wait.error as Error);
          span.setStatus({ code: SpanStatusCode.ERROR, message: String(wait.error) });
        }
        span.end();
      };
    },
    onHold: (hold) => {
      const span = begin(`conclave.hold ${hold.kind}`, hold.names, {
        "conclave.fence": hold.fence,
      });
      return () => {
        const { end = "released" } = hold;
        span.setAttribute("conclave.end", end);
        if (end !== "released") span.setStatus({ code: SpanStatusCode.ERROR, message: end });
        span.end();
      };
    },
    onJob: (job) => {
      const { kind, name, attempt } = job;
      const attributes = {
        "conclave.kind": kind,
        "conclave.names": [name],
        "conclave.attempt": attempt,
      };
      const parent = kind === "once" ? context.active() : ROOT_CONTEXT;
      const span = tracer.startSpan(`conclave.job ${name}`, { attributes }, parent);
      const within = trace.setSpan(parent, span).setValue(IN_JOB, true);
      job.run = context.bind(within, job.run);
      return () => {
        const { error } = job;
        if (error !== null) {
          span.recordException(error as Error);
          span.setStatus({ code: SpanStatusCode.ERROR, message: String(error) });
        }
        span.end();
      };
    },
  });
}

/**
 * A handler for {@link Queue.work} with a span for each job, which is active while the handler runs: for programs that want spans of one
 * queue alone. With {@link traceConclave}, all jobs have theirs.
 *
 * @example
 * ```ts
 * import { traceJobs } from "conclave/client/opentelemetry";
 *
 * const mails = client.queue<string>("mails");
 * await using worker = mails.work(traceJobs("mails", async (job) => console.log(job.value)));
 * ```
 */
export function traceJobs<T>(
  queueName: string,
  handler: (job: Job<T>) => unknown,
  options: TraceOptions = {},
): (job: Job<T>) => Promise<unknown> {
  const tracer = tracerOf(options);
  return async (job) => {
    if (context.active().getValue(IN_JOB) === true) return handler(job);
    const attributes = { "conclave.queue": queueName, "conclave.attempt": job.attempt };
    return tracer.startActiveSpan(`conclave.job ${queueName}`, { attributes }, async (span) => {
      try {
        return await handler(job);
      } catch (error) {
        span.recordException(error as Error);
        span.setStatus({ code: SpanStatusCode.ERROR, message: String(error) });
        throw error;
      } finally {
        span.end();
      }
    });
  };
}
