import { timedEntryLease } from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { type CallOptions, timeoutMsOf } from "../../support/arguments/limits.ts";
import { endedBy, OperationLimit } from "../../support/async/abort.ts";

/** Leases that are asked about at once, so that a large query does not delay other calls. */
const LOOKUPS_MAX = 64;

/**
 * The milliseconds that are left of each timed lock among some keys, by lease. A lease that cannot
 * be read within the query's timeout is omitted, because the list is useful without it.
 * @throws ConclaveError CANCELLED
 */
export async function remainingTimes(
  { leases, runtime: { clock }, transport }: ClientContext,
  pairs: readonly KeyValue[],
  { signal, timeout = transport.timeoutMs }: CallOptions,
  startedMs: number,
): Promise<ReadonlyMap<bigint, number>> {
  const times = new Map<bigint, number>();
  const leaseIds = [...new Set(pairs.filter(isGranted).map(({ leaseId }) => leaseId))];
  if (leaseIds.length === 0) return times;
  const limits = { signal, timeoutMs: timeoutMsOf(timeout) };
  using limit = new OperationLimit(clock, "the query", limits, clock.nowMs() - startedMs);
  const lookUp = async (leaseId: bigint): Promise<void> => {
    const lease = await leases.timeToLive(leaseId, { signal: limit.signal });
    if (lease !== null) times.set(leaseId, lease.remaining);
  };
  while (leaseIds.length > 0 && !limit.signal.aborted) {
    await Promise.allSettled(leaseIds.splice(0, LOOKUPS_MAX).map(lookUp));
  }
  if (signal?.aborted) throw endedBy(signal, "not-applied");
  return times;
}

/** Until its grant, a timed lock is on the lease that its key names. */
function isGranted({ keyText, leaseId }: KeyValue): boolean {
  const waitingLeaseId = timedEntryLease(keyText);
  return waitingLeaseId !== null && leaseId !== waitingLeaseId;
}
