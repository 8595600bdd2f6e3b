import {
  type Attributes,
  context,
  createContextKey,
  isSpanContextValid,
  type Link,
  ROOT_CONTEXT,
  type Span,
  SpanKind,
  SpanStatusCode,
  type Tracer,
  trace,
} from "@opentelemetry/api";
import type { Job } from "../../fleets/queue/job.ts";
import { checkOptions, type Rules } from "../../support/arguments/arguments.ts";
import { checkSurplus } from "../../support/arguments/surplus.ts";
import { observe } from "./observe.ts";

/** Options of {@link traceConclave} and {@link traceJobs}. */
export interface TraceOptions {
  /** The tracer to use. Default: the global provider's tracer named `@conclave/client`. */
  readonly tracer?: Tracer | undefined;
}

function tracerOf(options: TraceOptions): Tracer {
  checkOptions(options, { tracer: 0 } satisfies Rules<TraceOptions>);
  return options.tracer ?? trace.getTracer("@conclave/client");
}

/** Set in the context of a job that has a span. */
const IN_JOB = createContextKey("conclave.job");

/** Semantic conventions for messaging spans: opentelemetry.io/docs/specs/semconv/messaging. */
const messaging = (queue: string, operation: "create" | "process"): Attributes => ({
  "messaging.system": "conclave",
  "messaging.destination.name": queue,
  "messaging.operation.name": operation,
  "messaging.operation.type": operation,
});

/** The SDK's own locks for queues and jobs are of interest only within a trace of the application. */
const isBackground = ([name]: readonly string[]): boolean =>
  /^conclave\.(queue|jobs)\//.test(name ?? "") && trace.getActiveSpan() === undefined;

/** The link to the span in a `traceparent` of W3C Trace Context, version 00. */
function linksTo(traceparent: string | undefined): Link[] {
  const [, traceId = "", spanId = "", flags = ""] = String(traceparent).split("-");
  const producer = { traceId, spanId, traceFlags: Number.parseInt(flags, 16), isRemote: true };
  return isSpanContextValid(producer) ? [{ context: producer }] : [];
}

/** @param error null for success */
function endSpan(span: Span, error: unknown): void {
  if (error !== null) {
    span.recordException(error as Error);
    span.setStatus({ code: SpanStatusCode.ERROR, message: String(error) });
  }
  span.end();
}

/**
 * Creates a span for each wait for a lock or an election, each hold and each attempt at a job, for all clients of this process.
 * A job's span is active while the job runs. Jobs of queues and schedules start a trace; other spans are children of the active span.
 * A timed lock has a span only for its wait.
 *
 * | span | attributes |
 * |---|---|
 * | `conclave.wait lock`, `conclave.wait election` | `conclave.names` |
 * | `conclave.hold lock`, `conclave.hold election` | `conclave.names`, `conclave.fence`, `conclave.end`: `released`, or why it was lost |
 * | `conclave.add QUEUE`, for a job that is added within a trace; the job's spans link to it | `messaging.*` |
 * | `conclave.job QUEUE`, `conclave.job SCHEDULE`, `conclave.job once` | `conclave.kind`, `conclave.names`, `conclave.attempt`; for a queue `messaging.*` |
 *
 * @returns a function that stops tracing
 * @example
 * ```ts
 * import { traceConclave } from "conclave/client/opentelemetry";
 * import { trace } from "@opentelemetry/api";
 *
 * const stop = traceConclave({ tracer: trace.getTracer("shop") });
 * await client.locks.request("order/42", async (lock) => lock.assert());
 * stop();
 * ```
 */
export function traceConclave(options: TraceOptions = {}): () => void {
  checkSurplus(arguments, 1);
  const tracer = tracerOf(options);
  const begin = (what: string, names: readonly string[], more: Attributes = {}) =>
    tracer.startSpan(what, { attributes: { "conclave.names": [...names], ...more } });
  return observe({
    onWait: (wait) => {
      if (isBackground(wait.names)) return () => {};
      const span = begin(`conclave.wait ${wait.kind}`, wait.names);
      return () => endSpan(span, wait.error);
    },
    onHold: (hold) => {
      if (isBackground(hold.names)) return () => {};
      const attributes = { "conclave.fence": hold.fence };
      const span = begin(`conclave.hold ${hold.kind}`, hold.names, attributes);
      return () => {
        const { end = "released" } = hold;
        span.setAttribute("conclave.end", end);
        if (end !== "released") span.setStatus({ code: SpanStatusCode.ERROR, message: end });
        span.end();
      };
    },
    onAdd: (add) => {
      if (trace.getActiveSpan() === undefined) return;
      const spanOptions = { kind: SpanKind.PRODUCER, attributes: messaging(add.name, "create") };
      const span = tracer.startSpan(`conclave.add ${add.name}`, spanOptions);
      const { traceId, spanId, traceFlags } = span.spanContext();
      add.traceparent = `00-${traceId}-${spanId}-${traceFlags.toString(16).padStart(2, "0")}`;
      span.end();
    },
    onJob: (job) => {
      const { kind, name, attempt } = job;
      const attributes = {
        "conclave.kind": kind,
        "conclave.names": [name],
        "conclave.attempt": attempt,
        ...(kind === "queue" && messaging(name, "process")),
      };
      const parent = kind === "once" ? context.active() : ROOT_CONTEXT;
      const spanKind = kind === "queue" ? SpanKind.CONSUMER : SpanKind.INTERNAL;
      // The name of a `once` job usually contains an id, and span names must have low cardinality.
      const spanName = `conclave.job ${kind === "once" ? kind : name}`;
      const spanOptions = { kind: spanKind, attributes, links: linksTo(job.traceparent) };
      const span = tracer.startSpan(spanName, spanOptions, parent);
      const within = trace.setSpan(parent, span).setValue(IN_JOB, true);
      job.run = context.bind(within, job.run);
      return () => endSpan(span, job.error);
    },
  });
}

/**
 * Wraps a `Queue.work` handler to create a span for each job, which is active while the handler runs. Use it to trace a single queue;
 * {@link traceConclave} traces all jobs.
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
  checkSurplus(arguments, 3);
  const tracer = tracerOf(options);
  return async (job) => {
    if (context.active().getValue(IN_JOB) === true) return handler(job);
    const attributes = {
      "conclave.queue": queueName,
      "conclave.attempt": job.attempt,
      ...messaging(queueName, "process"),
    };
    const spanOptions = { kind: SpanKind.CONSUMER, attributes };
    return tracer.startActiveSpan(`conclave.job ${queueName}`, spanOptions, async (span) => {
      try {
        const result = await handler(job);
        endSpan(span, null);
        return result;
      } catch (error) {
        endSpan(span, error);
        throw error;
      }
    });
  };
}
