/** Stores a plan. */
import { assert } from "@conclave/base";
import { DEFAULT_REQUEST_BYTES_MAX, DEFAULT_TXN_OPS_MAX } from "@conclave/wire";
import type { ClientContext } from "../../../etcd/context.ts";
import { type Op, op } from "../../../etcd/kv/op.ts";
import { Patience } from "../../../etcd/transport/patience.ts";
import type { Term } from "../../../recipes/elections/term.ts";
import type { StoredAssignment } from "../group/format.ts";
import type { GroupState } from "../group/group.ts";
import type { Plan } from "./plan.ts";
import type { Write } from "./writes.ts";

/** Operations in one transaction. A server accepts 128. Count. */
const WRITES_MAX = 100;
assert(WRITES_MAX < DEFAULT_TXN_OPS_MAX, "the writes must fit one transaction");
/** Assignments in one transaction, unless a single one is larger. A server accepts 1.5 MiB. */
const WRITE_BYTES_MAX = 512 * 1024;
assert(2 * WRITE_BYTES_MAX < DEFAULT_REQUEST_BYTES_MAX, "the assignments must fit one request");

type Change = Op<{ readonly revision: number }>;

interface SizedChange {
  readonly change: Change;
  readonly sizeBytes: number;
}

/** It outlasts a plan, because the next one repeats a write that has timed out. */
class PlanPatience extends Patience {
  constructor({ transport }: ClientContext) {
    super(transport);
  }
}

/**
 * Writes in as few transactions as the server's limits allow. The next plan repairs a partial
 * write.
 * @returns the last revision
 */
export async function commitPlan(
  context: ClientContext,
  group: GroupState,
  term: Term,
  { turnover, writes, stops }: Plan,
  signal: AbortSignal,
): Promise<number> {
  const { keys } = group;
  const changes: SizedChange[] = [];
  const endedLeases: bigint[] = [];
  for (const write of writes) {
    const stored = group.assignments.get(write.worker);
    const leaseId =
      write.lease === "new" ? await grantLeaseFor(context, write, signal) : write.lease;
    if (endsReservation(stored, leaseId)) endedLeases.push(stored.leaseId);
    changes.push(changeFor(keys.assignment(write.worker), write, leaseId));
  }
  for (const stop of stops) changes.push({ change: op.delete(keys.stop(stop)), sizeBytes: 0 });

  let revision = 0;
  for (const batch of inBatches(op.put(keys.plan, JSON.stringify(turnover)), changes)) {
    // Assignments have no lease, and shards must get an owner even if a member's index is full.
    const results = await context
      .singleton(PlanPatience)
      .run(signal, ({ timeoutMs }) =>
        context.lifecycle.trackCall(
          term.kv.writes.commit(batch, { signal, timeoutMs, purpose: "finishing" }),
        ),
      );
    revision = (results[0] as { readonly revision: number }).revision;
  }
  // If this fails, the leases of the ended reservations expire.
  for (const leaseId of endedLeases) context.leases.revoke(leaseId).catch(() => {});
  return revision;
}

/** Requires: the write is a reservation. */
async function grantLeaseFor(context: ClientContext, { assignment }: Write, signal: AbortSignal) {
  const ttlMs = Math.max(1_000, assignment!.rejoinDelayMs);
  return (await context.leases.grant(ttlMs, { signal })).leaseId;
}

function endsReservation(
  stored: StoredAssignment | undefined,
  leaseId: bigint,
): stored is StoredAssignment {
  if (stored === undefined || stored.rejoinDelayMs === 0) return false;
  return stored.leaseId !== 0n && stored.leaseId !== leaseId;
}

function changeFor(key: string, { assignment }: Write, leaseId: bigint): SizedChange {
  const value = JSON.stringify(assignment);
  const change = assignment === null ? op.delete(key) : op.put(key, value, { leaseId });
  return { change, sizeBytes: key.length + Buffer.byteLength(value) };
}

/** @param first the write of the plan key. It is small, so it never needs its own transaction. */
function inBatches(first: Change, changes: readonly SizedChange[]): Change[][] {
  const batches = [[first]];
  let batchBytes = 0;
  for (const [at, { change, sizeBytes }] of changes.entries()) {
    const isFull =
      batches.at(-1)!.length === WRITES_MAX || batchBytes + sizeBytes > WRITE_BYTES_MAX;
    if (isFull && at > 0) {
      batches.push([]);
      batchBytes = 0;
    }
    batches.at(-1)!.push(change);
    batchBytes += sizeBytes;
  }
  return batches;
}
