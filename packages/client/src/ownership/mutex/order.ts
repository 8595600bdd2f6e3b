import { type ByteString, byteStringOf } from "@conclave/base";
import { type Claim, claimOf, permitsOf, whichWait } from "@conclave/wire";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { ConclaveError } from "../../support/errors/errors.ts";

export const queuePrefix = (name: string): string => `${name}/`;

export type Permits = Extract<Claim, { kind: "permits" }>;

/** An entry as a read of its queue shows it. */
export interface SeenEntry {
  /** Without the namespace. The key of another client need not be text. */
  readonly key: ByteString;
  readonly createRevision: number;
  readonly claim: Claim;
}

/** The entries ahead of an entry, at a revision at which its own keys existed. */
export interface View {
  readonly revision: number;
  /** In the order of its names. */
  readonly queues: readonly QueueView[];
}

export interface QueueView {
  /** The oldest first. */
  readonly ahead: readonly SeenEntry[];
  /** False if other entries may be obstacles too. */
  readonly isWhole: boolean;
  /** All keys below the name. Undefined unless the view comes from a read. */
  readonly keyCount?: number;
}

/** The fields that store a claim in an entry's value. */
export function claimFields(claim: Claim): Readonly<Record<string, unknown>> {
  if (claim.kind === "shared") return { mode: "shared" };
  if (claim.kind === "permits") return { permits: claim.permits, of: claim.of };
  return {};
}

/**
 * How this SDK begins the value of a claim that is not exclusive, so that the server can check for
 * other claims by comparing values. A value that begins otherwise only costs a read of the queue.
 */
export const valueStartOf = (claim: Claim): string =>
  `${JSON.stringify(claimFields(claim)).slice(0, -1)},`;

/**
 * The earlier entries, oldest first, of which at least one must go before `claim` is granted; empty
 * if it is granted. If several must all go, only the last is returned, so that a waiter watches one
 * key and wakes once (failure mode 16). For permits they are the last entries that leave too few.
 */
export function obstacles(claim: Claim, ahead: readonly SeenEntry[]): readonly SeenEntry[] {
  if (ahead.length === 0) return ahead;
  if (claim.kind === "exclusive") return ahead.slice(-1);
  const excluding = ahead.findLast(({ claim: { kind } }) =>
    claim.kind === "shared" ? kind !== "shared" : kind === "exclusive",
  );
  if (excluding !== undefined) return [excluding];
  if (claim.kind === "shared") return [];
  // Waiters count too, or small claims could overtake a large one for ever.
  let left = claim.of - claim.permits;
  const from = ahead.findLastIndex((entry) => {
    left -= permitsOf(entry.claim);
    return left < 0;
  });
  return from === -1 ? [] : ahead.slice(from);
}

/**
 * The shortest front of the queue without which `claim` would be granted, oldest first. For an
 * exclusive claim that is every entry ahead.
 */
export function blockingFront(claim: Claim, ahead: readonly SeenEntry[]): readonly SeenEntry[] {
  for (let length = 0; ;) {
    const [obstacle] = obstacles(claim, ahead.slice(length));
    if (obstacle === undefined) return ahead.slice(0, length);
    length = ahead.indexOf(obstacle) + 1;
  }
}

/**
 * An exclusive claim with at most this many entries before it watches the whole queue. On Conclave,
 * it then needs no read to confirm its grant.
 */
export const FRONT_MAX = 4;
/** Keys that a waiter watches one by one. Count. */
export const WATCHED_MAX = 8;
/**
 * The number of waiters at the front that watch the whole queue, if more than {@link WATCHED_MAX}
 * keys could free a permit.
 */
export const NEXT_MAX = 16;

/** The most waiters ahead whose departure a last attempt checks one by one. Count. */
export const LEAVING_MAX = 8;

/** Whether a claim may have to wait for more entries than can be watched individually. */
export function isWide(claim: Claim): boolean {
  return claim.kind === "permits" && claim.of - claim.permits + 1 > WATCHED_MAX;
}

/**
 * How many earlier entries prove that a claim has to wait, whatever they claim; 0 if all are
 * needed. They also show whether it is near the front.
 */
export function decidingCount(claim: Claim): number {
  if (claim.kind === "exclusive") return FRONT_MAX;
  if (claim.kind === "shared") return 0;
  return isWide(claim) ? claim.of + NEXT_MAX : claim.of - claim.permits + LEAVING_MAX;
}

/**
 * The entries that have to wait. If the oldest are missing from `queue`, those that certainly wait.
 */
export function waitersIn(queue: readonly SeenEntry[]): readonly SeenEntry[] {
  const waits = whichWait(queue.map(({ claim }) => claim));
  return queue.filter((_, at) => waits[at]);
}

/**
 * Why `claim` cannot share a queue with the earlier entries, or null. The oldest non-exclusive
 * entry decides, because any entry that conflicts with it is being refused itself.
 */
export function disagreement(claim: Claim, ahead: readonly SeenEntry[]): string | null {
  const other = ahead.find(({ claim: each }) => each.kind !== "exclusive")?.claim;
  if (other === undefined || claim.kind === "exclusive") return null;
  if (other.kind !== claim.kind) return "other requests in the queue use permits or shared mode";
  if (other.kind === "permits" && claim.kind === "permits" && other.of !== claim.of) {
    return `other requests in the queue use permits out of ${other.of}, not out of ${claim.of}`;
  }
  return null;
}

/** Whether the earlier claim blocks a waiting claim. */
export function blocks(before: Claim, claim: Claim): boolean {
  return claim.kind !== "shared" || before.kind !== "shared";
}

/** How the key of an entry ends: a lease id, and for this SDK a nonce and a suffix. */
const ENTRY_KEY = /\/-?[0-9a-f]+(-[0-9a-f]{16}[a-z]?)?$/;

/** Whether a key certainly belongs to an entry, judged without its value. */
export const hasEntryKey = ({ keyText, leaseId }: KeyValue): boolean =>
  leaseId !== 0n && ENTRY_KEY.test(keyText);

/**
 * Whether a key below a name is an entry of its queue. Two kinds are not, and waiting for them
 * would never end: data without a lease, such as `order/42/state` beside the lock `order/42`, and
 * the registrations of a service with the same name. Any other leased key counts, because it may be
 * the entry of an unknown client. Requires: the value was read.
 */
export const isEntry = (pair: KeyValue): boolean =>
  pair.leaseId !== 0n && (hasEntryKey(pair) || !pair.text.startsWith('{"Op":0,"Addr":'));

/** The error for a claim that conflicts with earlier ones. */
export function disagreementError(name: string, why: string): ConclaveError {
  return new ConclaveError("FAILED_PRECONDITION", "not-applied", `${JSON.stringify(name)}: ${why}`);
}

/**
 * @throws ConclaveError FAILED_PRECONDITION if the claim conflicts with the earlier ones in one of
 *   its queues
 */
export function assertAgreement(
  names: readonly string[],
  claim: Claim,
  queues: readonly Pick<QueueView, "ahead">[],
): void {
  if (claim.kind === "exclusive") return;
  for (const [at, name] of names.entries()) {
    const contradiction = disagreement(claim, queues[at]!.ahead);
    if (contradiction !== null) throw disagreementError(name, contradiction);
  }
}

/** The entries among `pairs`, oldest first. Requires: they were read with their values. */
export function entriesIn(pairs: readonly KeyValue[]): readonly SeenEntry[] {
  if (pairs.length === 0) return [];
  const entries = pairs.filter(isEntry).map(({ key, createRevision, text }) => {
    return { key: byteStringOf(key), createRevision, claim: claimOf(text) };
  });
  return entries.sort((a, b) => a.createRevision - b.createRevision);
}
