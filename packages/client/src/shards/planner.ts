/**
 * The elected worker that writes the assignments. They are advice: exclusion rests on the owner keys alone, so a stale or
 * second planner can cost balance but not safety.
 */
import type { Timer } from "@conclave/base";
import { JointSignal } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import type { Term } from "../elections/term.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { type Op, op } from "../kv/op.ts";
import { FOREGROUND_DELAY } from "../retry.ts";
import { type Supervision, supervise } from "../supervisor.ts";
import { type BalancedWorker, balance } from "./balance.ts";
import { ChangeFlag } from "./change-flag.ts";
import type { Assignment, ShardKeys } from "./format.ts";
import { GroupState, mirrorGroup } from "./group.ts";

/** New workers get shards once none has joined for this long, so that a fleet that starts together is planned once. */
const JOIN_QUIET_MS = 100;
/** The longest that further joins can delay a new worker. */
const JOIN_DELAY_MAX_MS = 1_000;
/** Assignments in one transaction. A server accepts 128 operations. Count. */
const WRITES_MAX = 100;
/** Assignments in one transaction, unless a single one is larger. A server accepts 1.5 MiB. */
const WRITE_BYTES_MAX = 512 * 1024;

interface Write {
  readonly worker: string;
  /** Null deletes the assignment. */
  readonly assignment: Assignment | null;
  /** `"new"`: a lease that ends the reservation after the worker's rejoin delay, whichever worker is the planner by then. */
  readonly lease: bigint | "new";
}

/**
 * Plans after every change of the group, until the term is lost or `done` aborts. It continues while the client shuts down,
 * so that the planner can hand over its own shards.
 * @throws ConclaveError if the group cannot be read
 */
export async function plan(
  context: ClientContext,
  keys: ShardKeys,
  term: Term,
  done: AbortSignal,
  reporter: Supervision["reporter"],
): Promise<void> {
  const { clock } = context.runtime;
  using stop = new JointSignal(term.lost, done);
  const { signal } = stop;
  const group = new GroupState(keys);
  const changed = new ChangeFlag();
  let joining: { readonly sinceMs: number; readonly timer: Timer } | null = null;
  const isJoin = ({ keyText, version }: KeyValue) =>
    version === 1 && keys.parse(keyText).kind === "worker";
  const delayJoins = () => {
    const sinceMs = joining?.sinceMs ?? clock.nowMs();
    if (clock.nowMs() + JOIN_QUIET_MS > sinceMs + JOIN_DELAY_MAX_MS) return;
    joining?.timer.cancel();
    const timer = clock.setTimer(JOIN_QUIET_MS, () => {
      joining = null;
      changed.raise();
    });
    joining = { sinceMs, timer };
  };
  const options = { signal, onError: (error: unknown) => reporter.report(error) };
  await using mirror = mirrorGroup(context, keys.group, group, options, (written) => {
    if ([...written].some(isJoin)) delayJoins();
    changed.raise();
  });
  await mirror.ready();
  await supervise(context, { signal, reporter, delay: FOREGROUND_DELAY }, async () => {
    await changed.take(signal);
    const writes = writesFor(group, joining === null);
    if (writes.length === 0) return 0;
    try {
      await mirror.atLeast(await commit(context, keys, term, writes, signal), { signal });
    } finally {
      changed.raise();
    }
    return 0;
  });
  (joining as { readonly timer: Timer } | null)?.timer.cancel();
}

/** The assignments that differ from the stored ones. Those that grow come first, so new owners wait before old ones stop. */
function writesFor(group: GroupState, admitsNew: boolean): Write[] {
  const { count, assignments } = group;
  if (count === undefined) return [];
  // A key belongs to another shard under another count, so the workers of the previous count must finish first.
  const registrations = [...group.registrations.values()].flatMap((each) => [...each.values()]);
  if (registrations.some((each) => each.count !== count)) return [];

  const free = new Set(group.ids());
  const writes: Write[] = [];
  const workers: BalancedWorker[] = [];
  for (const name of new Set([...assignments.keys(), ...group.registrations.keys()])) {
    const worker = group.worker(name);
    const stored = assignments.get(name);
    if (stored !== undefined && group.isReserved(name)) {
      const shards = stored.shards.filter((id) => free.delete(id));
      const lease = worker === undefined && stored.leaseId === 0n ? "new" : stored.leaseId;
      const assignment = { count, rejoinDelayMs: stored.rejoinDelayMs, shards };
      writes.push({ worker: name, assignment, lease });
    } else if (worker === undefined || worker.isLeaving || group.drained.has(name)) {
      writes.push({ worker: name, assignment: null, lease: 0n });
    } else if (stored !== undefined || admitsNew) {
      workers.push({
        name,
        weight: worker.weight,
        capacity: worker.capacity ?? Number.POSITIVE_INFINITY,
        shards: stored?.shards ?? [],
        failing: new Set(worker.failing.map(([id]) => id)),
      });
    }
  }
  for (const [name, shards] of balance([...free], workers)) {
    const { rejoinDelayMs } = group.worker(name)!;
    writes.push({ worker: name, assignment: { count, rejoinDelayMs, shards }, lease: 0n });
  }
  const growthOf = ({ worker, assignment }: Write) =>
    (assignment?.shards.length ?? 0) - (assignments.get(worker)?.shards.length ?? 0);
  writes.sort((a, b) => growthOf(b) - growthOf(a));
  return writes.filter(({ worker, assignment, lease }) => {
    const stored = assignments.get(worker);
    if (stored === undefined || assignment === null) return (stored ?? null) !== assignment;
    return stored.leaseId !== lease || !isSame(stored, assignment);
  });
}

function isSame(a: Assignment, b: Assignment): boolean {
  if (a.count !== b.count || a.rejoinDelayMs !== b.rejoinDelayMs) return false;
  const shards = new Set(a.shards);
  return a.shards.length === b.shards.length && b.shards.every((id) => shards.has(id));
}

/** Writes in as few transactions as the server's limits allow. The next round repairs a partial write. @returns the last revision */
async function commit(
  context: ClientContext,
  keys: ShardKeys,
  term: Term,
  writes: readonly Write[],
  signal: AbortSignal,
): Promise<number> {
  const batches = [{ ops: [] as Op<{ readonly revision: number }>[], sizeBytes: 0 }];
  for (const { worker, assignment, lease } of writes) {
    const key = keys.assignment(worker);
    const value = JSON.stringify(assignment);
    const ttl = Math.max(1_000, assignment?.rejoinDelayMs ?? 0);
    const leaseId = lease === "new" ? (await context.leases.grant(ttl, { signal })).leaseId : lease;
    const sizeBytes = key.length + Buffer.byteLength(value);
    const last = batches.at(-1)!;
    const isFull = last.ops.length === WRITES_MAX || last.sizeBytes + sizeBytes > WRITE_BYTES_MAX;
    if (isFull && last.ops.length > 0) batches.push({ ops: [], sizeBytes: 0 });
    batches.at(-1)!.ops.push(assignment ? op.put(key, value, { leaseId }) : op.delete(key));
    batches.at(-1)!.sizeBytes += sizeBytes;
  }
  let revision = 0;
  for (const { ops } of batches) {
    const [first] = await term.kv.commit(ops, { signal });
    revision = first!.revision;
  }
  return revision;
}
