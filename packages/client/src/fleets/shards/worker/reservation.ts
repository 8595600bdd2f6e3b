/** The shards of a worker with a `rejoinDelay` are reserved until the lease of its assignment expires. */
import type { ClientContext } from "../../../etcd/context.ts";
import { compare, withPurpose } from "../../../etcd/kv/compare.ts";
import { op } from "../../../etcd/kv/op.ts";

/** Starts the delay of a worker that has stopped. The planner would do it, but there may be none left. @throws ConclaveError */
export async function startReservation(
  context: ClientContext,
  key: string,
  rejoinDelayMs: number,
  signal: AbortSignal,
): Promise<void> {
  const assignment = await context.kv.get(key, { signal });
  if (assignment === null || assignment.leaseId !== 0n) return;
  const { leaseId } = await context.leases.grant(Math.max(1_000, rejoinDelayMs), { signal });
  const { succeeded } = await context
    .txn()
    .if(compare({ key }).modRevision.eq(assignment.modRevision), withPurpose(key, "finishing"))
    .then(op.put(key, assignment.value, { leaseId }))
    .commit({ signal });
  if (succeeded) return;
  await context.leases.revoke(leaseId, { signal });
  await startReservation(context, key, rejoinDelayMs, signal);
}
