/**
 * The stored form of a queue entry: the key `<name>/<lease hex>-<nonce>` in the queue of each of
 * its names.
 *
 * Go's `concurrency` package, `etcdctl lock` and `elect`, and the `v3lock` and `v3election`
 * services use the same queues. The nonce gives each attempt its own key, so that two holds on one
 * session are distinct and a lost response can be resolved by reading the key.
 */
import { memoizeLast } from "@conclave/base";
import type { Claim } from "@conclave/wire";
import { allOf, type Comparison, compare } from "../../etcd/kv/compare.ts";
import { type Bytes, bytesToSend } from "../../etcd/kv/keys.ts";
import type { Op } from "../../etcd/kv/op.ts";
import type { Session } from "../../etcd/session/session.ts";
import { queuePrefix, valueStartOf } from "./order.ts";

/** A key on a lease of its own that is created and deleted with an entry. */
export interface DelayKey {
  readonly key: string;
  readonly leaseId: bigint;
  readonly put: Op<unknown>;
}

/** What a new entry is made from. */
export interface EntryOptions {
  /** The error code for the loss of its entry. */
  readonly code: "LOCK_LOST" | "LEADERSHIP_LOST";
  /** Several names are entered atomically. */
  readonly names: readonly string[];
  readonly claim: Claim;
  /** Describes the requester. */
  readonly value: Bytes;
  readonly session: Session;
  /** Put before the lease id in the keys. Default: none. */
  readonly mark?: string;
  /** Appended to the keys to mark the kind of entry. Default: none. */
  readonly suffix?: string;
  /**
   * Whether to keep trying to create the entry during an outage, until the signal aborts. Default
   * true.
   */
  readonly waitsOutOutages?: boolean;
  /** Default: none. */
  readonly delayKeys?: readonly DelayKey[] | undefined;
}

/**
 * Identifies one entry. A restored cluster may repeat the revision, but not the random part of the
 * key.
 */
export interface EntryId {
  readonly key: string;
  readonly createRevision: number;
}

/** What the store has of an entry. */
export interface StoredEntry extends Pick<EntryOptions, "names" | "claim" | "value"> {
  readonly delayKeys: readonly DelayKey[];
  readonly keys: readonly string[];
  readonly leaseId: bigint;
  readonly createRevision: number;
}

/**
 * The result of a release.
 * - `released`: it was held until now
 * - `already-lost`: it had been lost before
 * - `unknown`: the server could not be reached; the key is deleted in the background, or expires
 *   with the session
 */
export type ReleaseResult = "released" | "already-lost" | "unknown";

/** Written into the entries of a stolen lock before they are deleted. */
export const STOLEN = "stolen";

/**
 * Marks the keys of candidates, which can step back during a transfer; a lock request in the same
 * queue cannot.
 */
export const CANDIDATE_SUFFIX = "c";

const CANDIDATE_KEY = new RegExp(`/[0-9a-f]+-[0-9a-f]{16}${CANDIDATE_SUFFIX}$`);

/** Whether an entry is a candidate of this SDK. Those of other clients look like their locks. */
export const isCandidateKey = (key: string): boolean => CANDIDATE_KEY.test(key);

/** Marks the keys of wide claims, which are rewritten when they are granted after a wait. */
export const NOTIFYING_SUFFIX = "p";

const hexOf = memoizeLast((leaseId: bigint) => leaseId.toString(16));

/** The key of an entry on `leaseId`. */
export function entryKey(name: string, leaseId: bigint, nonce: string, mark = ""): string {
  return `${queuePrefix(name)}${mark}${hexOf(leaseId)}-${nonce}`;
}

/** True while no leased key exists below the name. */
export function nobodyIn(name: string): Comparison {
  return compare({ prefix: queuePrefix(name) }).leaseId.eq(0n);
}

/**
 * Both are true if the name has keys below it, and all store this claim. A request then need not
 * read the queue, which would send it the entries of all the others. Requires: it is not exclusive.
 */
export function onlyClaimsLike(claim: Claim, name: string): [Comparison, Comparison] {
  const { value } = compare({ prefix: queuePrefix(name) });
  const start = valueStartOf(claim);
  return [value.gt(start), value.lt(Uint8Array.of(...bytesToSend(start), 0xff))];
}

/**
 * One condition for each key: it has its original create revision and lease. Only the lease reveals
 * a term that was resumed elsewhere or a stolen lock, since both keep their key. Entries for
 * several names are never reattached, and omit the lease to stay within the limit on conditions.
 */
export function entryGuards({ keys, createRevision, leaseId }: StoredEntry): readonly Comparison[] {
  return keys.map((key) => {
    const own = compare({ key });
    const isThere = own.createRevision.eq(createRevision);
    return keys.length > 1 ? isThere : allOf(isThere, own.leaseId.eq(leaseId));
  });
}
