/**
 * What a worker does while it is registered: it follows its assignment, watches the planner, and
 * campaigns for that role.
 */
import type { Timer } from "@conclave/base";
import type { ClientContext } from "../../../etcd/context.ts";
import { type Comparison, compare } from "../../../etcd/kv/compare.ts";
import type { KeyValue } from "../../../etcd/kv/key-value.ts";
import type { Mirror } from "../../../etcd/mirror/mirror.ts";
import type { MirrorBatch } from "../../../etcd/mirror/mirror-state.ts";
import { supervise } from "../../../lifecycle/supervisor.ts";
import { Election } from "../../../recipes/elections/election.ts";
import { hasCode } from "../../../support/errors/errors.ts";
import type { StoredConfig } from "../group/definition.ts";
import type { Assignment, ShardKeys, WorkerRecord } from "../group/format.ts";
import { GroupState, mirrorGroup } from "../group/group.ts";
import { warnIfDifferent } from "../group/ids.ts";
import { LocalGroups } from "../group/local-groups.ts";
import { runPlanner } from "../placement/planner.ts";
import { Claims } from "./claims.ts";
import type { RegisteredWorker, Worker } from "./registered-worker.ts";
import { watchPlanner } from "./watchdog.ts";

/**
 * How long a new worker leaves the assignment of its predecessor alone, so that the planner can
 * withdraw it.
 */
const INHERIT_AFTER_MS = 1_000;

/** The planner reports invalid values. */
const quietly = ({ reporter }: Worker) => ({
  onError: (error: unknown) => hasCode(error, "INVALID_VALUE") || reporter.report(error),
});

/** Follows the config, the ids and the drain keys. */
export class DefinitionMirror {
  readonly group: GroupState;
  readonly mirror: Mirror<KeyValue>;
  /** Aborts when the config key is no longer the one that the worker has read. */
  readonly resized: AbortController = new AbortController();
  onChange: (batch: MirrorBatch<KeyValue>) => void = () => {};

  constructor(context: ClientContext, worker: Worker, config: StoredConfig) {
    const { keys } = worker;
    this.group = new GroupState(keys);
    this.mirror = mirrorGroup(context, keys.definition, this.group, quietly(worker), (batch) => {
      if (this.mirror.get(keys.config)?.modRevision !== config.revision) this.resized.abort();
      this.onChange(batch);
    });
  }

  /** See {@link RegisteredWorker.conditions}. */
  conditionsFor(name: string): Comparison[] | null {
    if (this.group.drained.has(name) || this.resized.signal.aborted) return null;
    const { keys } = this.group;
    return [keys.config, keys.ids, keys.drain(name)].map((key) =>
      compare({ key }).modRevision.eq(this.mirror.get(key)?.modRevision ?? 0),
    );
  }
}

/** Resolves when the term has ended, and the shards are released. */
export async function serve(
  context: ClientContext,
  worker: Worker & Pick<RegisteredWorker, "term" | "record">,
  definition: DefinitionMirror,
  onStarted: () => void,
): Promise<void> {
  const { keys, name, term, record } = worker;
  const { group } = definition;
  const session = context.sessions.shared;
  const leaseId = await session.open();
  term.assert(); // So the shared session is still that of the term.
  const conditions = () => definition.conditionsFor(name);
  const released = new AbortController();
  using watchdog = watchPlanner(context, worker, term.fence.revision);
  const claims = new Claims(context, { ...worker, session, leaseId, conditions, watchdog });

  let inheriting: Timer | undefined;
  const assign = () => {
    inheriting?.cancel();
    const assignment = group.assignments.get(name);
    claims.assign(shardsToRun(group, record, assignment));
    claims.onPing(assignment?.ping ?? 0);
  };
  let isFirst = true;
  const key = keys.assignment(name);
  await using assignment = mirrorGroup(context, { key }, group, quietly(worker), ({ resync }) => {
    if (resync && !isFirst) claims.onResync();
    if (!isFirst || inheritsAtOnce(record)) assign();
    else inheriting = context.runtime.clock.setTimer(INHERIT_AFTER_MS, assign, true);
    isFirst = false;
  });
  const checkList = () => warnIfListReplaced(context, keys, term.signal).catch(() => {});
  definition.onChange = ({ puts, deletes, resync, revision }) => {
    if (!resync) watchdog.expect(revision);
    if (![keys.ids, keys.drain(name)].some((each) => puts.has(each) || deletes.has(each))) return;
    assign();
    void checkList();
  };
  await assignment.ready();
  void checkList();
  onStarted();

  using _ = context.singleton(LocalGroups).join(keys.name, worker.runner);
  const planning = campaignAsPlanner(context, worker, term.signal, released.signal);
  await claims.run();
  inheriting?.cancel();
  if (session.internalSignal.aborted) worker.readiness.onSessionLost(session.internalSignal.reason);
  released.abort();
  await planning;
}

function shardsToRun(
  group: GroupState,
  { count }: WorkerRecord,
  assignment: Assignment | undefined,
): readonly string[] {
  if (assignment?.count !== count) return [];
  if (count !== null) return assignment.shards;
  // An assignment may be older than the removal of an id.
  const ids = new Set(group.ids());
  return assignment.shards.filter((id) => ids.has(id));
}

/**
 * The shards of a predecessor that crashed are not for a process that has yet to prove itself,
 * unless they are reserved for it.
 */
function inheritsAtOnce({ rejoinDelayMs, stage }: WorkerRecord): boolean {
  return rejoinDelayMs > 0 || stage === "proven";
}

/**
 * Warns if the ids are no longer those that this client has set. The list is read again, because
 * the worker's copy may be older than the client's own call.
 */
async function warnIfListReplaced(
  context: ClientContext,
  keys: ShardKeys,
  signal: AbortSignal,
): Promise<void> {
  const { lists } = context.singleton(LocalGroups);
  const ids = lists.get(keys.name);
  if (ids === undefined) return;
  const stored = await context.kv.get(keys.ids, { signal });
  if (stored === null || lists.get(keys.name) !== ids) return;
  const advice = "another process has changed the list since this one called setIds()";
  if (warnIfDifferent(keys, ids, stored, advice)) lists.delete(keys.name);
}

/**
 * @param signal ends the campaign
 * @param released ends the planning, so that a planner that leaves first hands over its own shards
 */
function campaignAsPlanner(
  context: ClientContext,
  { keys, name, reporter }: Worker,
  signal: AbortSignal,
  released: AbortSignal,
): Promise<void> {
  const election = new Election(context, keys.planner, { value: name });
  return supervise(context, { signal, reporter }, async () => {
    await using term = await election.campaign({ signal });
    term.markInternal();
    await runPlanner(context, keys, term, released, reporter);
    return "again";
  });
}
