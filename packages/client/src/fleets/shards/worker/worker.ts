import type { ClientContext } from "../../../etcd/context.ts";
import { PatientReads } from "../../../etcd/kv/patient-reads.ts";
import { Patience } from "../../../etcd/transport/patience.ts";
import type { CallLimits } from "../../../etcd/transport/transport.ts";
import { isCausedBy } from "../../../lifecycle/callback-errors.ts";
import { ErrorReporter, supervise } from "../../../lifecycle/supervisor.ts";
import { defectOf, type Protection, runProtected } from "../../../ownership/holds/unprotected.ts";
import { Election } from "../../../recipes/elections/election.ts";
import type { Term } from "../../../recipes/elections/term.ts";
import { JointSignal } from "../../../support/async/abort.ts";
import { warn } from "../../../support/errors/warn.ts";
import { isKind } from "../../../support/runtime/retry.ts";
import { drawNonce, originOf } from "../../../support/runtime/runtime.ts";
import { disagreement, openGroup, refusal, type StoredConfig } from "../group/definition.ts";
import { type ShardKeys, WARNING_CODE, type WorkerRecord } from "../group/format.ts";
import { warnIfDifferent } from "../group/ids.ts";
import type { ResolvedRunOptions, ShardsOptions } from "../group/options.ts";
import { Readiness } from "./readiness.ts";
import type { Worker } from "./registered-worker.ts";
import { type ShardBody, ShardRunner } from "./runner.ts";
import { DefinitionMirror, serve } from "./serve.ts";
import type { Shard } from "./shard.ts";

/** How long a predecessor without a `grace` may take to stop before its name is reported. ms */
const USUAL_STOP_MS = 30_000;

/** One call of `Shards.run`. It rejects at once if a body works beside the shard's next owner. */
export async function runWorker(
  context: ClientContext,
  keys: ShardKeys,
  declared: ShardsOptions,
  body: ShardBody,
  options: ResolvedRunOptions,
): Promise<void> {
  const { onError, signal: given } = options;
  const overdue = Promise.withResolvers<never>();
  const failed = new AbortController();
  using stop = new JointSignal(failed.signal, ...(given ? [given] : []));
  const warnings = new ErrorReporter(`the shards ${JSON.stringify(keys.name)}`, WARNING_CODE);
  const reportEarly = (error: Error, id: string): void => {
    if (onError !== undefined) warnings.callOnError(() => onError(error, id));
    else warn(WARNING_CODE, error.message, { owner: warnings, key: "early" });
  };
  const protectedBody: ShardBody = async (shard) => {
    try {
      await runProtected(context, protectionOf(context, keys, shard), () => body(shard));
    } catch (error) {
      const defect = defectOf(error);
      if (defect === null) throw error;
      if (defect === "overdue") {
        overdue.reject(error);
        return failed.abort(error);
      }
      reportEarly(error as Error, shard.id);
      // What it has started is still running, so the shard must neither restart nor move.
      await shard.until();
    }
  };
  const working = work(context, keys, declared, protectedBody, { ...options, signal: stop.signal });
  await Promise.race([working, overdue.promise]);
}

function protectionOf({ kv }: ClientContext, keys: ShardKeys, shard: Shard): Protection {
  const hasSuccessor = async (signal: AbortSignal): Promise<boolean> => {
    const owner = await kv.get(keys.owner(shard.id), { signal });
    return owner !== null && owner.createRevision !== shard.fence.revision;
  };
  return { held: shard, kind: "shard", name: `${keys.name}/${shard.id}`, hasSuccessor };
}

/** Registers again after a lost session or a change of the count. */
async function work(
  context: ClientContext,
  keys: ShardKeys,
  declared: ShardsOptions,
  body: ShardBody,
  options: ResolvedRunOptions,
): Promise<void> {
  const { onError, signal: given } = options;
  const name = options.name ?? drawNonce(context.runtime.prng);
  const subject = `work on the shards ${JSON.stringify(keys.name)}`;
  const warnings = new ErrorReporter(subject, WARNING_CODE);
  const report = (error: unknown, id: string | null = null, isStopped = false) => {
    const part =
      id === null ? subject : `the shard ${JSON.stringify(id)} of ${JSON.stringify(keys.name)}`;
    if (onError === undefined) warnings.report(error, part, isStopped);
    else warnings.callOnError(() => onError(error, id), part);
  };
  using stop = new JointSignal(
    context.lifecycle.stages.signalOf("grace"),
    ...(given ? [given] : []),
  );
  const { signal } = stop;
  const untilStopped: ShardBody = async (shard) => {
    try {
      await body(shard);
    } catch (error) {
      // A shutdown refuses waits shortly before it stops the shards, and that is no failure.
      if (isCausedBy(context.lifecycle.stages.signalOf("grace"), error)) await shard.until();
      throw error;
    }
  };
  await using runner = new ShardRunner(context.upkeep.runtime, {
    ...options,
    body: untilStopped,
    report,
  });
  using readiness = new Readiness(context, runner, options.settleMs);
  const worker: Worker = { keys, name, runner, readiness, reporter: { report } };
  let hasStarted = false;
  /** Set when the stored group contradicts the declared one, which ends the worker. */
  let conflict: unknown = null;
  const isFatal = (error: unknown) =>
    error === conflict || (!hasStarted && isKind(error, "denied", "invalid"));
  // The list of ids can be large.
  const [patience, reads] = [new Patience(context.transport), new PatientReads(context)];
  const open = ({ timeoutMs, isRepeated }: CallLimits) =>
    openGroup(context, keys, declared, { signal, timeout: timeoutMs }, isRepeated);
  await supervise(context, { signal, reporter: worker.reporter, isFatal }, async () => {
    const config = await patience.run(signal, open).catch((error: unknown) => {
      const isMissing = (declared.count ?? declared.ids) === undefined && isKind(error, "refused");
      if (isMissing && !hasStarted) conflict = error;
      throw error;
    });
    conflict = disagreement(keys, declared, config.count);
    if (conflict !== null) throw conflict;
    if (!hasStarted && declared.ids?.length) {
      const advice = "the ids option only creates a group, so call setIds() to change it";
      const { items } = await reads.getAll({ key: keys.ids }, {}, signal);
      warnIfDifferent(keys, declared.ids, items[0] ?? null, advice);
    }
    await join(context, worker, config, { ...options, signal }, (revision) => {
      hasStarted = true;
      options.onJoined?.(name, revision);
    });
    return "again";
  });
}

/** Works for one registration. */
async function join(
  context: ClientContext,
  worker: Worker,
  config: StoredConfig,
  options: ResolvedRunOptions & { readonly signal: AbortSignal },
  onStarted: (revision: number) => void,
): Promise<void> {
  const definition = new DefinitionMirror(context, worker, config);
  await using mirror = definition.mirror;
  using stop = new JointSignal(options.signal, definition.resized.signal);
  await mirror.ready();
  worker.readiness.onRegistering();
  const { weight, capacity, rejoinDelayMs, name, meta, graceMs } = options;
  const fixed = { count: config.count, weight, capacity, rejoinDelayMs, isNamed: name !== null };
  const own = { isLeaving: false, ...originOf(context.runtime), meta, failing: [] };
  const record: WorkerRecord = { ...fixed, ...own, ...worker.readiness.report };
  try {
    await using term = await register(context, worker, record, graceMs, stop.signal);
    term.markInternal();
    term.endWith(stop.signal);
    await serve(context, { ...worker, term, record }, definition, () =>
      onStarted(term.fence.revision),
    );
  } catch (error) {
    if (!definition.resized.signal.aborted) throw error;
  }
}

/** A worker registers by winning an election for its own name, so a restarted process waits for its predecessor. */
async function register(
  context: ClientContext,
  { keys, name, reporter }: Worker,
  record: WorkerRecord,
  graceMs: number | null,
  signal: AbortSignal,
): Promise<Term> {
  const election = new Election(context, keys.worker(name), {});
  // A predecessor that has crashed is gone after one TTL, and one that is stopping after its grace period.
  const warnAfterMs = 2 * context.sessions.shared.ttlMs + (graceMs ?? USUAL_STOP_MS);
  const timer = context.runtime.clock.setTimer(warnAfterMs, async () => {
    const candidates = await election.candidates({ signal }).catch(() => []);
    const problem = `already has a running worker ${JSON.stringify(name)}; this one waits until it stops, so give each process its own name`;
    if (candidates.length > 1) reporter.report(refusal(keys, problem));
  });
  return election.campaign({ value: JSON.stringify(record), signal }).finally(() => timer.cancel());
}
