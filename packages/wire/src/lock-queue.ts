/**
 * What the keys of locks and elections say. A queue is all keys `<name>/<lease in hex>` and `<name>/<lease in hex>-<nonce>` that are on that
 * lease, by create revision: so it is for Go's `concurrency` package, etcd's `v3lock` and `v3election`, and Conclave's SDK. The value tells
 * what an entry of the SDK asks for.
 */

/**
 * What an entry of a queue asks for. The order of the queue, by create revision, is the order of asking; nobody overtakes.
 * - `exclusive`: nobody else. Also what entries of other clients ask for (Go, `etcdctl`, `v3lock`), whatever their value
 * - `shared`: nobody who asked before for anything but `shared`
 * - `permits`: so many out of `of`, which everybody in the queue has to agree on
 */
export type Claim =
  | { readonly kind: "exclusive" }
  | { readonly kind: "shared" }
  | { readonly kind: "permits"; readonly permits: number; readonly of: number };

export const EXCLUSIVE: Claim = { kind: "exclusive" };

/** Transactions of the SDK keep their own keys below it, within the client's namespace. */
export const OWN_PREFIX = "conclave.transact/";
/** Commits leave keys below it that look like entries of a queue: they end with the lease that they are on. */
export const MARKER_PREFIX: string = `${OWN_PREFIX}commit/`;

/** The priority that precedes the lease id in the key of a candidate. Lease ids have no leading zero. */
const PRIORITY_MARK = /^0\d{3}(?=[0-9a-f]+-[0-9a-f]{16}c$)/;

/** The name of the queue that a key belongs to, or null if the key is not an entry. */
export function queueOf(key: string, leaseId: bigint): string | null {
  const slash = key.lastIndexOf("/");
  if (slash <= 0 || leaseId === 0n) return null;
  const entry = key.slice(slash + 1).replace(PRIORITY_MARK, "");
  // Go prints a negative id with its sign.
  const isOn = (id: string): boolean => entry === id || entry.startsWith(`${id}-`);
  const isEntry =
    isOn(leaseId.toString(16)) || (leaseId < 0n && isOn(BigInt.asUintN(64, leaseId).toString(16)));
  if (!isEntry || key.slice(0, slash + 1).endsWith(MARKER_PREFIX)) return null;
  return key.slice(0, slash);
}

/** Reads the claim out of an entry's value. What is not ours to understand is exclusive, which is always safe. */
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

/** Whether an entry stands for a lock-delay. It lies beside its holder, at the same revision, and keeps others out when the holder is gone. */
export function isDelayValue(value: string): boolean {
  return value.startsWith('{"delay":');
}

export function permitsOf(claim: Claim): number {
  return claim.kind === "permits" ? claim.permits : 0;
}

/** Whether each claim of a whole queue has to wait: in one pass, for queues are long. */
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
