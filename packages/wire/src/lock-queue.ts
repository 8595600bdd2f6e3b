/**
 * The key layout of locks and elections. A queue consists of all keys `<name>/<lease in hex>` and `<name>/<lease in hex>-<nonce>` that are
 * attached to that lease, ordered by create revision. Go's `concurrency` package, etcd's `v3lock` and `v3election`, and Conclave's SDK
 * share this layout. The value of an SDK entry holds its claim.
 */

/**
 * What a queue entry requests. Entries are granted strictly in order of create revision.
 * - `exclusive`: no other holder. Entries of other clients (Go, `etcdctl`, `v3lock`) are exclusive, whatever their value.
 * - `shared`: granted if all earlier entries are `shared`.
 * - `permits`: `permits` out of a total of `of`. All entries in the queue must use the same total.
 */
export type Claim =
  | { readonly kind: "exclusive" }
  | { readonly kind: "shared" }
  | { readonly kind: "permits"; readonly permits: number; readonly of: number };

export const EXCLUSIVE: Claim = { kind: "exclusive" };

/** The prefix, within the client's namespace, of the internal keys of SDK transactions. */
export const OWN_PREFIX = "conclave.transact/";
/** The prefix of commit markers. They look like queue entries, because they end with the id of their lease. */
export const MARKER_PREFIX: string = `${OWN_PREFIX}commit/`;

/** Ends the key of a lock that is held for a given time. */
export const TIMED_SUFFIX = "t";
const TIMED_KEY = /\/([0-9a-f]{1,16})-[0-9a-f]{16}t$/;

/** The lease on which a timed lock waited, which its key names; 0 if it did not wait. Null for any other key. */
export function timedEntryLease(key: string): bigint | null {
  const match = key.endsWith(TIMED_SUFFIX) ? TIMED_KEY.exec(key) : null;
  return match && BigInt(`0x${match[1]}`);
}

const CANDIDATE_KEY = /\/[0-9a-f]+-[0-9a-f]{16}c$/;

/** Whether a key is that of a candidate of the SDK. It stays the same if its term is resumed on another lease. */
export function isSdkCandidate(key: string): boolean {
  return key.endsWith("c") && CANDIDATE_KEY.test(key);
}

/** The name of the queue that a key belongs to, or null if the key is not an entry. */
export function queueOf(key: string, leaseId: bigint): string | null {
  const slash = key.lastIndexOf("/");
  if (slash <= 0 || leaseId === 0n) return null;
  if (key.endsWith(MARKER_PREFIX, slash + 1)) return null;
  // These may be held on other leases.
  if (timedEntryLease(key) !== null || isSdkCandidate(key)) return key.slice(0, slash);
  const entry = key.slice(slash + 1);
  // Go prints a negative id with its sign.
  const isOn = (id: string): boolean => entry === id || entry.startsWith(`${id}-`);
  const isEntry =
    isOn(leaseId.toString(16)) || (leaseId < 0n && isOn(BigInt.asUintN(64, leaseId).toString(16)));
  return isEntry ? key.slice(0, slash) : null;
}

/** Parses the claim in an entry's value. An unrecognized value is treated as exclusive, which is always safe. */
export function claimOf(value: string): Claim {
  if (!value.startsWith("{")) return EXCLUSIVE;
  let said: unknown;
  try {
    said = JSON.parse(value);
  } catch {
    return EXCLUSIVE;
  }
  const { mode, permits, of } = said as Record<string, unknown>;
  if (mode === "shared") return { kind: "shared" };
  if (isCount(permits) && isCount(of) && permits <= of) return { kind: "permits", permits, of };
  return EXCLUSIVE;
}

/** Whether an entry represents a lock delay. It is created in the same revision as its holder, and blocks others once the holder is gone. */
export function isDelayValue(value: string): boolean {
  return value.startsWith('{"delay":');
}

export function permitsOf(claim: Claim): number {
  return claim.kind === "permits" ? claim.permits : 0;
}

/** Returns, for each claim in a queue, whether it must wait. Uses a single pass, because queues can be long. */
export function whichWait(queue: readonly Claim[]): readonly boolean[] {
  let taken = 0;
  let hasExclusive = false;
  let hasUnshared = false;
  return queue.map((claim, at) => {
    taken += permitsOf(claim);
    const waits = {
      exclusive: at > 0,
      shared: hasUnshared,
      permits: hasExclusive || (claim.kind === "permits" && taken > claim.of),
    }[claim.kind];
    hasExclusive ||= claim.kind === "exclusive";
    hasUnshared ||= claim.kind !== "shared";
    return waits;
  });
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) > 0;
}
