import { type Channel, channel } from "node:diagnostics_channel";

/** What is held or waited for. */
type Kind = "lock" | "election" | "shard";

/** Published when a wait begins and when it ends: the same object both times. */
export interface ObservedWait {
  readonly kind: Kind;
  readonly names: readonly string[];
  /** How it ended: null if it was granted, else why not. Undefined while it goes on. */
  error?: unknown;
}

/** Published when a hold begins and when it ends: the same object both times. */
export interface ObservedHold {
  readonly kind: Kind;
  readonly names: readonly string[];
  /** The revision of its fence. */
  readonly fence: number;
  /** How it ended: `"released"`, or why it was lost. Undefined while it goes on. */
  end?: string;
}

/** Published when an attempt at a job begins and when it ends: the same object both times. */
export interface ObservedJob {
  readonly kind: "queue" | "schedule" | "once";
  /** Of the queue, the schedule or the job. */
  readonly name: string;
  /** For a job of a queue: what a subscriber of `conclave.job.add` stored with it. */
  readonly traceparent?: string | undefined;
  /** 1 for the first. */
  readonly attempt: number;
  /** Does the job. Who is told of the begin may put a function in its place that calls it, such as within an `AsyncLocalStorage`. */
  run: () => unknown;
  /** How it ended: null if it was done, else what it threw. Undefined while it goes on. */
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

/** Tells whoever listens that a wait begins. Returns what tells of its end; null if nobody listens, which costs one look. */
export function beginWait(kind: Kind, names: readonly string[]): ((error: unknown) => void) | null {
  if (!waitBegins.hasSubscribers && !waitEnds.hasSubscribers) return null;
  const wait: ObservedWait = { kind, names };
  waitBegins.publish(wait);
  return (error) => {
    wait.error = error;
    waitEnds.publish(wait);
  };
}

/** The same for a hold. */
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

/** Runs an attempt at a job, and tells whoever listens of its begin and end. Settles as `run` does. */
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
