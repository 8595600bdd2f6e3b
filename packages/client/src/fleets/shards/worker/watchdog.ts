import type { ClientContext } from "../../../etcd/context.ts";
import { supervise } from "../../../lifecycle/supervisor.ts";
import { deleteIfSame } from "../../../ownership/mutex/cleanup.ts";
import { readFirst } from "../../../recipes/elections/observe.ts";
import { pause } from "../../../support/async/abort.ts";
import { ChangeFlag } from "../../../support/async/change-flag.ts";
import type { RegisteredWorker, Worker } from "./registered-worker.ts";

/**
 * A planner is replaced after two such periods without a response. They double for each successor
 * that does not respond either.
 */
const PATIENCE_MIN_MS = 1_250;
const PATIENCE_MAX_MS = 30_000;

/**
 * Replaces a planner that does not respond to a change of the group, because its process is dead,
 * paused or computing. It reads the response instead of watching it, which would send every
 * response to every worker.
 * @param latest the revision of the first change
 */
export function watchPlanner(
  context: ClientContext,
  worker: Worker,
  latest: number,
): RegisteredWorker["watchdog"] & Disposable {
  const changed = new ChangeFlag(context.runtime.clock);
  const stop = new AbortController();
  const { signal } = stop;
  changed.raise();
  void supervise(context, { signal, reporter: worker.reporter }, async () => {
    await changed.take(signal);
    await replaceUntilAnswered(context, worker, latest, signal);
    return 0;
  });
  const expect = (revision: number) => {
    latest = revision;
    changed.raise();
  };
  return { expect, [Symbol.dispose]: () => stop.abort() };
}

/** Resolves when a planner has responded to the change at `revision`, or none can be replaced. */
async function replaceUntilAnswered(
  context: ClientContext,
  worker: Worker,
  revision: number,
  signal: AbortSignal,
): Promise<void> {
  const isUnanswered = async (waitMs: number) => {
    await pause(context.runtime.clock, waitMs, signal);
    return ((await context.kv.get(worker.keys.plan, { signal }))?.modRevision ?? 0) < revision;
  };
  for (let ms = PATIENCE_MIN_MS; await isUnanswered(ms); ms = Math.min(2 * ms, PATIENCE_MAX_MS)) {
    // Every worker reads the planner's key before any deletes it, so they all replace the same one.
    const planner = await replaceablePlanner(context, worker, signal);
    if (planner === null) return;
    const identity = { createRevision: planner.fence.revision };
    if (await isUnanswered(ms)) await deleteIfSame(context, planner.key, identity, { signal });
  }
}

/** The planner's entry in its election, unless it is this worker. */
async function replaceablePlanner(
  context: ClientContext,
  { keys, name }: Worker,
  signal: AbortSignal,
) {
  const planner = await readFirst(context, keys.planner, { signal });
  return planner?.text === name ? null : planner;
}
