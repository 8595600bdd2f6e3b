import { type Channel, channel } from "node:diagnostics_channel";

/** The kind of resource that is held or awaited. */
type Kind = "lock" | "election" | "shard";

/** Published when a wait starts and when it ends. Both events carry the same object. */
export interface ObservedWait {
  readonly kind: Kind;
  readonly names: readonly string[];
  /** `null` if the request was granted, otherwise the error. `undefined` while waiting. */
  error?: unknown;
}

/** Published when a hold starts and when it ends. Both events carry the same object. */
export interface ObservedHold {
  readonly kind: Kind;
  readonly names: readonly string[];
  /** The revision of the hold's fence. */
  readonly fence: number;
  /** `"released"`, or the reason why the hold was lost. `undefined` while it is held. */
  end?: string;
}

/** Published when a job attempt starts and when it ends. Both events carry the same object. */
export interface ObservedJob {
  readonly kind: "queue" | "schedule" | "once";
  /** The name of the queue, schedule or job. */
  readonly name: string;
  /** For queue jobs, the trace context that a subscriber of `conclave.job.add` stored with the job. */
  readonly traceparent?: string | undefined;
  /** The attempt number, starting at 1. */
  readonly attempt: number;
  /** Runs the job. A subscriber of the begin event may replace it with a wrapper, for example to enter an `AsyncLocalStorage`. */
  run: () => unknown;
  /** `null` if the attempt succeeded, otherwise the error it threw. `undefined` while it is running. */
  error?: unknown;
}

/** Published when a job is about to be added to a queue. */
export interface ObservedAdd {
  /** The name of the queue. */
  readonly name: string;
  /** A subscriber may set a W3C trace context, which is stored with the job. */
  traceparent?: string;
}

const jobAdds: Channel = channel("conclave.job.add");
const waitBegins: Channel = channel("conclave.wait.begin");
const waitEnds: Channel = channel("conclave.wait.end");
const holdBegins: Channel = channel("conclave.hold.begin");
const holdEnds: Channel = channel("conclave.hold.end");
const jobBegins: Channel = channel("conclave.job.begin");
const jobEnds: Channel = channel("conclave.job.end");

/** Publishes the start of a wait. Returns a function that publishes its end, or null if there are no subscribers. */
export function beginWait(kind: Kind, names: readonly string[]): ((error: unknown) => void) | null {
  if (!waitBegins.hasSubscribers && !waitEnds.hasSubscribers) return null;
  const wait: ObservedWait = { kind, names };
  waitBegins.publish(wait);
  return (error) => {
    wait.error = error;
    waitEnds.publish(wait);
  };
}

/** Publishes the start of a hold. Returns a function that publishes its end, or null if there are no subscribers. */
export function beginHold(
  kind: Kind,
  names: readonly string[],
  fence: number,
): ((end: string) => void) | null {
  if (!holdBegins.hasSubscribers && !holdEnds.hasSubscribers) return null;
  const hold: ObservedHold = { kind, names, fence };
  holdBegins.publish(hold);
  return (end) => {
    hold.end = end;
    holdEnds.publish(hold);
  };
}

/** Publishes that a job is being added. Returns the trace context to store with it, if a subscriber set one. */
export function observeAdd(name: string): string | undefined {
  if (!jobAdds.hasSubscribers) return undefined;
  const add: ObservedAdd = { name };
  jobAdds.publish(add);
  return add.traceparent;
}

/** Runs a job attempt and publishes its start and end. Settles with the result of `run`. */
export async function runObserved<Result>(
  job: Omit<ObservedJob, "run" | "error">,
  run: () => Result | Promise<Result>,
): Promise<Result> {
  if (!jobBegins.hasSubscribers && !jobEnds.hasSubscribers) return run();
  const observed: ObservedJob = { ...job, run };
  jobBegins.publish(observed);
  try {
    const result = (await observed.run()) as Result;
    observed.error = null;
    return result;
  } catch (error) {
    observed.error = error;
    throw error;
  } finally {
    jobEnds.publish(observed);
  }
}
