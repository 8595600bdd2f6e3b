/**
 * The elected worker that writes the assignments. They are advice: exclusion rests on the owner keys alone, so a stale or
 * second planner can cost balance but not safety.
 */
import { JointSignal } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import type { Term } from "../elections/term.ts";
import { type Op, op } from "../kv/op.ts";
import { FOREGROUND_DELAY } from "../retry.ts";
import { type Supervision, supervise } from "../supervisor.ts";
import { ChangeFlag } from "./change-flag.ts";
import type { ShardKeys } from "./format.ts";
import { GroupState, mirrorGroup } from "./group.ts";
import { LocalGroups } from "./local-groups.ts";
import { Responsiveness, Turnover } from "./observations.ts";
import { planFor, type Write } from "./plan.ts";
import { grantReservation } from "./reservation.ts";

/** Changes of owners are collected for this long before the next plan. */
const OWNERS_DELAY_MS = 200;
/** Owners and timers also wait for this multiple of the time that the last plan took, so a large group leaves time for its claims. */
const REST_FACTOR = 10;
const REST_MAX_MS = 20_000;
/** Assignments in one transaction. A server accepts 128 operations. Count. */
const WRITES_MAX = 100;
/** Assignments in one transaction, unless a single one is larger. A server accepts 1.5 MiB. */
const WRITE_BYTES_MAX = 512 * 1024;

type Change = Op<{ readonly revision: number }>;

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
  const { name } = keys;
  using stop = new JointSignal(term.lost, done);
  const { signal } = stop;
  const local = context.shared(LocalGroups);
  const group = new GroupState(keys);
  const turnover = new Turnover();
  const responsiveness = new Responsiveness();
  using changed = new ChangeFlag(clock);
  /** Changes that the other workers expect a response to, and how many of them have had it. Counts. */
  let [requests, responses] = [1, 0];
  let restMs = 0;
  const options = { signal, onError: (error: unknown) => reporter.report(error) };
  await using mirror = mirrorGroup(context, { prefix: keys.prefix }, group, options, (batch) => {
    const touched = [...batch.puts.keys(), ...batch.deletes];
    if (batch.resync || touched.some((key) => keys.needsResponse(key))) {
      requests += 1;
      turnover.observe(group, clock.nowMs());
    }
    if (batch.resync || touched.some((key) => key.startsWith(keys.group))) changed.raise();
    else changed.raiseAt(clock.nowMs() + OWNERS_DELAY_MS + restMs);
  });
  await mirror.ready();
  await supervise(context, { signal, reporter, delay: FOREGROUND_DELAY }, async () => {
    await changed.take(signal);
    const nowMs = clock.nowMs();
    const settleFactor = turnover.settleFactor(nowMs);
    const { dueMs, ...observed } = responsiveness.observe(group, mirror.revision, nowMs);
    const { writes, sessions } = planFor(group, {
      ...observed,
      name,
      admitsNew: nowMs >= turnover.admissionMs,
      hasCrashes: settleFactor > 1,
      elsewhere: local.plannedBesides(name),
    });
    local.setPlanned(name, sessions);
    restMs = Math.min(REST_MAX_MS, REST_FACTOR * (clock.nowMs() - nowMs));
    for (const atMs of [dueMs + restMs, turnover.admissionMs, turnover.calmMs]) {
      if (atMs > nowMs) changed.raiseAt(atMs);
    }
    const seen = requests;
    if (writes.length === 0 && seen === responses && settleFactor === group.settleFactor) return 0;
    try {
      const response = op.put(keys.plan, JSON.stringify({ settleFactor }));
      const revision = await commit(context, keys, group, { term, response, writes }, signal);
      responses = seen;
      await mirror.atLeast(revision, { signal });
    } finally {
      changed.raise();
    }
    return 0;
  });
  local.setPlanned(name, []);
}

/** Writes in as few transactions as the server's limits allow. The next round repairs a partial write. @returns the last revision */
async function commit(
  context: ClientContext,
  keys: ShardKeys,
  group: GroupState,
  { term, response, writes }: { term: Term; response: Change; writes: readonly Write[] },
  signal: AbortSignal,
): Promise<number> {
  const batches = [{ ops: [response], sizeBytes: 0 }];
  const endedReservations: bigint[] = [];
  for (const { worker, assignment, lease } of writes) {
    const key = keys.assignment(worker);
    const value = JSON.stringify(assignment);
    const { leaseId: previous = 0n, rejoinDelayMs = 0 } = group.assignments.get(worker) ?? {};
    const leaseId =
      lease === "new" ? await grantReservation(context, rejoinDelayMs, signal) : lease;
    if (rejoinDelayMs > 0 && previous !== 0n && previous !== leaseId) {
      endedReservations.push(previous);
    }
    const sizeBytes = key.length + Buffer.byteLength(value);
    const last = batches.at(-1)!;
    const isFull = last.ops.length === WRITES_MAX || last.sizeBytes + sizeBytes > WRITE_BYTES_MAX;
    if (isFull && last.sizeBytes > 0) batches.push({ ops: [], sizeBytes: 0 });
    batches.at(-1)!.ops.push(assignment ? op.put(key, value, { leaseId }) : op.delete(key));
    batches.at(-1)!.sizeBytes += sizeBytes;
  }
  let revision = 0;
  for (const { ops } of batches) {
    const [first] = await term.kv.commit(ops, { signal });
    revision = first!.revision;
  }
  // If this fails, the lease expires.
  for (const leaseId of endedReservations) context.leases.revoke(leaseId).catch(() => {});
  return revision;
}
