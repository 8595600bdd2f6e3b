import { timedEntryLease } from "@conclave/wire";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import {
  dateOf,
  entryFacts,
  isDelay,
  type LockOwner,
  ownerOf,
  type QueuedEntry,
  queuedEntries,
} from "../../ownership/acquisition/queued-entries.ts";
import { Fence } from "../../ownership/fence.ts";
import type { CallOptions } from "../../support/arguments/limits.ts";
import { printed } from "../../support/observe/printed.ts";

/**
 * An entry in the queue of a lock.
 *
 * @example
 * ```ts
 * await using lock = await client.locks.acquire("order/42");
 * const { held } = await client.locks.query("order/42");
 * for (const { key, leaseId } of held) {
 *   const lease = await client.leases.timeToLive(leaseId); // a crashed holder blocks others until its lease expires
 *   console.log(key === lock.key, `${lease?.remaining} ms`); // true, …
 * }
 * ```
 */
export interface QueuedLock {
  /** The name of the lock. */
  readonly name: string;
  /** The mode of the request. `"delay"` means that there is no holder, but a lock delay is blocking all requests. */
  readonly mode: "exclusive" | "shared" | "permits" | "delay";
  /** In mode `"permits"`, the number of permits requested. */
  readonly permits: number | null;
  /** In mode `"permits"`, the total number of permits. */
  readonly of: number | null;
  /** The requester, or `null` if unknown, as for entries of other etcd clients. */
  readonly owner: LockOwner | null;
  /** The time of the request, according to the requester's clock. */
  readonly since: Date | null;
  /** The fence that the request has, or will have once it is granted. */
  readonly fence: Fence;
  /** The key of the entry. Deleting it revokes the lock, or removes the request from the queue. */
  readonly key: string;
  /** The ID of the lease that the entry is attached to. */
  readonly leaseId: bigint;
  /** Whether it is a {@link TimedLock}, which outlives the process of its owner. */
  readonly isTimed: boolean;
  /**
   * The milliseconds until a timed lock that is held expires, rounded down to whole seconds. `null`
   * for other entries, if the lock was extended or ended during the query, or if the server did not
   * report the time within the timeout.
   */
  readonly remaining: number | null;
}

/** A lock request that is still waiting. */
export interface PendingLock extends QueuedLock {
  /** The position among the waiters, starting at 1. */
  readonly position: number;
  /** The keys of the entries that block this request. */
  readonly waitingOn: readonly string[];
}

/** A snapshot of locks and elections at one revision. */
export interface LockQuery {
  /** The store revision of the snapshot. */
  readonly revision: number;
  /** The holders, ordered by name and then by request order. */
  readonly held: readonly QueuedLock[];
  /** The waiters, ordered by name and then by request order. */
  readonly pending: readonly PendingLock[];
  /** Whether more than `limit` keys matched the prefix. If so, the last queue may be incomplete. */
  readonly isTruncated: boolean;
}

/**
 * Options of {@link Locks.query}.
 *
 * @example
 * ```ts
 * await using _gpus = await client.locks.acquire("gpu", { permits: 3, of: 10, label: "training" });
 * const { held, pending, revision, isTruncated } = await client.locks.query("gpu", { limit: 1_000 });
 * for (const { name, mode, permits, of, owner, since } of held) {
 *   console.log(name, mode === "permits" ? `${permits} of ${of}` : mode, since?.toISOString());
 *   console.log(owner === null ? "of another client" : `${owner.label} on ${owner.host}, ${owner.pid}`);
 * }
 * for (const { name, position, waitingOn } of pending) {
 *   console.log(`${name}: position ${position}, behind ${waitingOn.length} requests`);
 * }
 * console.log(`as of ${revision}`, isTruncated ? "(truncated)" : "(complete)");
 * ```
 */
export interface LockQueryOptions extends CallOptions {
  /** The maximum number of keys to read. Default 10,000. */
  readonly limit?: number | undefined;
}

/** The holders and waiters among some keys. */
export function lockQueryOf(
  pairs: readonly KeyValue[],
  remainingByLease?: ReadonlyMap<bigint, number>,
): Pick<LockQuery, "held" | "pending"> {
  const held: QueuedLock[] = [];
  const pending: PendingLock[] = [];
  const waiting = new Map<string, number>();
  for (const entry of queuedEntries(pairs)) {
    const queued = describe(entry, remainingByLease?.get(entry.kv.leaseId) ?? null);
    if (!entry.isWaiting) {
      held.push(queued);
      continue;
    }
    const position = (waiting.get(entry.name) ?? 0) + 1;
    waiting.set(entry.name, position);
    const waiter = {
      ...queued,
      position,
      get waitingOn() {
        return entry.waitingOn();
      },
    };
    pending.push(printed(waiter));
  }
  return { held, pending };
}

function describe({ name, kv, key, claim }: QueuedEntry, remaining: number | null): QueuedLock {
  const facts = entryFacts(kv);
  const isCounted = claim.kind === "permits";
  return printed({
    name,
    mode: isDelay(kv) ? "delay" : claim.kind,
    permits: isCounted ? claim.permits : null,
    of: isCounted ? claim.of : null,
    owner: facts === null || isDelay(kv) ? null : ownerOf(facts),
    since: dateOf(facts?.since),
    fence: new Fence(kv.createRevision),
    key,
    leaseId: kv.leaseId,
    isTimed: timedEntryLease(key) !== null,
    remaining,
  });
}
