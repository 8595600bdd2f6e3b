/** Starts the worker whose shards hold the entities. */
import type { ClientContext } from "../../../etcd/context.ts";
import { opened } from "../../../etcd/mirror/mirror.ts";
import { ErrorReporter } from "../../../lifecycle/supervisor.ts";
import { onAbort, orAborted } from "../../../support/async/abort.ts";
import { refusal } from "../group/definition.ts";
import { type ShardKeys, WARNING_CODE } from "../group/format.ts";
import type { ResolvedRunOptions, ShardsOptions } from "../group/options.ts";
import type { Shard } from "../worker/shard.ts";
import { runWorker } from "../worker/worker.ts";
import { Handover } from "./handover.ts";
import { LocalEntities } from "./local-entities.ts";
import type { ResolvedEntitiesOptions } from "./options.ts";
import { Routes } from "./routes.ts";

/** A worker that has joined its group. Disposing of it stops it, and never rejects. */
export interface EntityWorker<Entity extends object> extends AsyncDisposable {
  readonly local: LocalEntities<Entity>;
  readonly routes: Routes;
  readonly handover: Handover;
  /** The result of `run`. */
  readonly running: Promise<void>;
}

export async function startWorker<Entity extends object>(
  context: ClientContext,
  keys: ShardKeys,
  declared: ShardsOptions,
  { open, idleMs, onError, run }: ResolvedEntitiesOptions<Entity>,
): Promise<EntityWorker<Entity>> {
  const { lifecycle, runtime } = context;
  const group = JSON.stringify(keys.name);
  const warnings = new ErrorReporter(`following the shards ${group}`, WARNING_CODE);
  const report = (error: unknown, id: string | null = null, step = ""): void => {
    if (onError) warnings.callOnError(() => onError(error, id), `the entities of ${group}`);
    else if (id === null) warnings.report(error);
    else warnings.describe(`the entity ${JSON.stringify(id)} of ${group} failed to ${step}`, error);
  };
  using starting = context.limit(`joining the shards ${group}`, { signal: run.signal });
  starting.alsoEndWith(lifecycle.stages.signalOf("draining"));
  starting.signal.throwIfAborted();
  if (declared.ids !== undefined) throw needsCount(keys);
  const routes = await context.onceReachable({ signal: starting.signal }, () =>
    opened(new Routes(context, keys, report), async (each) => {
      await orAborted(each.mirror.ready(), starting.signal);
      if (each.group.count === null) throw needsCount(keys);
    }),
  );

  const local = new LocalEntities({ open, idleMs, clock: runtime.clock, report });
  const body = (shard: Shard): Promise<void> => {
    const serving = local.serve(shard);
    routes.invalidate(shard.id); // The watch may have reported the claim before its response.
    return serving;
  };
  const stop = new AbortController();
  const stopListening = onAbort(run.signal, () => stop.abort(run.signal!.reason));
  const joined = Promise.withResolvers<void>();
  const onJoined = (name: string, revision: number): void => {
    routes.onJoined(name, revision);
    joined.resolve();
  };
  const work = (options: ResolvedRunOptions) => runWorker(context, keys, declared, body, options);
  const handover = new Handover(context, routes, work);
  const running = handover.run({ ...run, signal: stop.signal, onJoined });
  const ended = running.catch(joined.reject).finally(stopListening);
  const dispose = async (): Promise<void> => {
    stop.abort();
    await ended;
    await routes[Symbol.asyncDispose]();
  };
  try {
    await orAborted(joined.promise, starting.signal);
    return { local, routes, handover, running, [Symbol.asyncDispose]: dispose };
  } catch (error) {
    await dispose();
    throw error;
  }
}

function needsCount(keys: ShardKeys): Error {
  return refusal(keys, "has a list of ids, but entities need a group with a count");
}
