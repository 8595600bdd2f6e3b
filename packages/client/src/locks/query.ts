import { type Claim, claimOf, isDelayValue, queueOf, whichWait } from "@conclave/wire";
import { mustCount } from "../arguments.ts";
import type { ClientContext } from "../context.ts";
import type { KeyValue } from "../kv/key-value.ts";
import type { CallOptions } from "../limits.ts";
import { Fence } from "../ownership/fence.ts";
import { keepsOut } from "../ownership/order.ts";
import { printed } from "../printed.ts";

/** An entry as it stands in its queue. */
export interface StandingEntry {
  readonly name: string;
  readonly kv: KeyValue;
  readonly key: string;
  readonly claim: Claim;
  /** Whether it waits for the name, or holds it. */
  readonly isWaiting: boolean;
  /** Keys of those before it that keep it out. Found when asked for: all lists of a queue grow with its square. */
  waitingOn(): readonly string[];
}

/**
 * The entries of every queue among some keys, each queue in its order. What is no entry is passed over: an entry's last part
 * is the hexadecimal id of the lease it is on, and with ours a nonce after it.
 */
export function standingEntries(pairs: readonly KeyValue[]): StandingEntry[] {
  const queues = new Map<string, KeyValue[]>();
  for (const kv of pairs) {
    const name = queueOf(kv.keyText, kv.leaseId);
    if (name === null) continue;
    const queue = queues.get(name);
    if (queue === undefined) queues.set(name, [kv]);
    else queue.push(kv);
  }
  return [...queues].flatMap(([name, queue]) => standingIn(name, queue));
}

/** The entries of one queue, in its order. */
export function standingIn(name: string, pairs: readonly KeyValue[]): StandingEntry[] {
  const queue = [...pairs].sort((a, b) => a.createRevision - b.createRevision);
  const revisions = new Map<number, number>();
  for (const { createRevision } of queue) {
    revisions.set(createRevision, (revisions.get(createRevision) ?? 0) + 1);
  }
  // A lock-delay stands beside its holder, at the same revision, and counts for itself only when the holder is gone.
  const shown = queue.filter((kv) => !(isDelay(kv) && revisions.get(kv.createRevision) !== 1));
  const keys = shown.map(({ keyText }) => keyText);
  const claims = shown.map(({ text }) => claimOf(text));
  const waits = whichWait(claims);
  return shown.map((kv, at) => {
    const claim = claims[at]!;
    let waitingOn: readonly string[] | null = null;
    return {
      name,
      kv,
      key: keys[at]!,
      claim,
      isWaiting: waits[at]!,
      waitingOn() {
        const ahead = () => (waits[at] ? keys.slice(0, at) : []);
        waitingOn ??= ahead().filter((_, before) => keepsOut(claims[before]!, claim));
        return waitingOn;
      },
    };
  });
}

export function isDelay(kv: KeyValue): boolean {
  return isDelayValue(kv.text);
}

/** What our entries say about who made them; null for a foreign one. */
export function entryFacts(kv: KeyValue): Readonly<Record<string, unknown>> | null {
  try {
    const facts: unknown = JSON.parse(kv.text);
    return typeof facts === "object" && facts !== null ? { ...facts } : null;
  } catch {
    return null;
  }
}

/** Who made an entry, as far as it says so: entries of other clients say nothing. */
export interface LockOwner {
  /** The name of its machine. */
  readonly host: string | null;
  /** Its process, on that machine. */
  readonly pid: number | null;
  /** What the lock was asked for with. */
  readonly label: string | null;
}

/**
 * One place in the queue of a name.
 *
 * @example
 * ```ts
 * await using lock = await client.locks.acquire("order/42");
 * const { held } = await client.locks.query("order/42");
 * for (const { key, leaseId } of held) {
 *   const lease = await client.leases.timeToLive(leaseId); // of a dead holder: until then it blocks others
 *   console.log(key === lock.key, `${lease?.remaining} ms`); // true, …
 * }
 * ```
 */
export interface QueuedLock {
  /** Of the lock. */
  readonly name: string;
  /** `"delay"`: nobody holds it, and a lock-delay keeps everybody out. */
  readonly mode: "exclusive" | "shared" | "permits" | "delay";
  /** With mode `"permits"`: how many it takes. */
  readonly permits: number | null;
  /** With mode `"permits"`: out of how many. */
  readonly of: number | null;
  /** Who asked; null if the entry does not say, as those of other clients. */
  readonly owner: LockOwner | null;
  /** When it asked, by its own clock. */
  readonly since: Date | null;
  /** That of its hold, now or once it is its turn. */
  readonly fence: Fence;
  /** Its entry. Deleting it takes the lock, or the place in the queue, away. */
  readonly key: string;
  /** The lease that the entry dies with. */
  readonly leaseId: bigint;
}

/** A place in the queue whose turn has not come. */
export interface PendingLock extends QueuedLock {
  /** 1 for whoever is next. */
  readonly position: number;
  /** Keys of the entries that keep it out. */
  readonly waitingOn: readonly string[];
}

/** Locks and elections at one revision. */
export interface LockQuery {
  /** Store revision of the answer. */
  readonly revision: number;
  /** Who holds, by name and in the order of asking. */
  readonly held: readonly QueuedLock[];
  /** Who waits, by name and in the order of asking. */
  readonly pending: readonly PendingLock[];
  /** More keys than the limit began with the prefix; the last queue may be incomplete. */
  readonly isTruncated: boolean;
}

/**
 * How far {@link Locks.query} looks.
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
 *   console.log(`${position} in the queue of ${name}, behind ${waitingOn.length}`);
 * }
 * console.log(`as of ${revision}`, isTruncated ? "and there is more" : "and that is all");
 * ```
 */
export interface LockQueryOptions extends CallOptions {
  /** Most keys that are read. Default 10,000. */
  readonly limit?: number;
}

const LIMIT_DEFAULT = 10_000;

/** Reads the queues of every name that begins with `prefix`. */
export async function queryLocks(
  context: ClientContext,
  prefix: string,
  options: LockQueryOptions,
): Promise<LockQuery> {
  const { limit = LIMIT_DEFAULT } = options;
  mustCount(Number.isSafeInteger(limit) && limit >= 1, "limit", "a whole number from 1 up", limit);
  const { revision, items, more } = await context.kv.getAll({ prefix }, { ...options, limit });
  return { revision, ...lockQueryOf(items), isTruncated: more };
}

/** The holders and waiters among some keys. */
export function lockQueryOf(pairs: readonly KeyValue[]): Pick<LockQuery, "held" | "pending"> {
  const held: QueuedLock[] = [];
  const pending: PendingLock[] = [];
  const waiting = new Map<string, number>();
  for (const entry of standingEntries(pairs)) {
    const queued = describe(entry);
    if (!entry.isWaiting) {
      held.push(queued);
      continue;
    }
    const position = (waiting.get(entry.name) ?? 0) + 1;
    waiting.set(entry.name, position);
    const place = {
      ...queued,
      position,
      get waitingOn() {
        return entry.waitingOn();
      },
    };
    pending.push(printed(place));
  }
  return { held, pending };
}

function describe({ name, kv, key, claim }: StandingEntry): QueuedLock {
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
  });
}

/** Who an entry's value says made it. */
export function ownerOf(facts: Readonly<Record<string, unknown>>): LockOwner {
  const { host, pid, label } = facts;
  return {
    host: typeof host === "string" ? host : null,
    pid: typeof pid === "number" ? pid : null,
    label: typeof label === "string" ? label : null,
  };
}

function dateOf(since: unknown): Date | null {
  const date = new Date(typeof since === "string" ? since : Number.NaN);
  return Number.isNaN(date.getTime()) ? null : date;
}
