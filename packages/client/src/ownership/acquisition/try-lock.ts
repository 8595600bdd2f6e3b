/** `try` adds conditions to the creation, so that an entry is written only if it need not wait. */

import { type Comparison, compare } from "../../etcd/kv/compare.ts";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { op } from "../../etcd/kv/op.ts";
import { pause } from "../../support/async/abort.ts";
import { Backoff } from "../../support/runtime/retry.ts";
import { PendingReleases } from "../mutex/cleanup.ts";
import { nobodyIn } from "../mutex/entry.ts";
import type { Entry } from "../mutex/mutex.ts";
import { assertAgreement, entriesIn, hasEntryKey, obstacles, queuePrefix } from "../mutex/order.ts";
import { AbandonedKeys } from "./abandoned-keys.ts";

/** Attempts on a queue that keeps changing, before the lock counts as taken. */
const ATTEMPTS_MAX = 50;
/**
 * Delays between attempts, ms. Without jitter, simultaneous requests would keep invalidating each
 * other.
 */
const RETRY_MIN_MS = 1;
const RETRY_MAX_MS = 50;

/** @returns false if the lock is taken */
export async function createIfFree(entry: Entry, signal: AbortSignal): Promise<boolean> {
  const { runtime } = entry.context;
  if (entry.claim.kind === "exclusive") {
    const { createRevision, others } = await entry.create(signal, entry.names.map(nobodyIn));
    if (createRevision > 0) return true;
    // Otherwise other leased keys, such as registrations, may be the cause.
    if (others.some((key) => hasEntryKey(key) && !isAbandoned(entry, key))) return false;
  }
  const backoff = new Backoff(runtime.prng, RETRY_MIN_MS, RETRY_MAX_MS);
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
    const stillFree = await checkQueues(entry, signal);
    if (stillFree === null) return false;
    if ((await entry.create(signal, stillFree)).createRevision > 0) return true;
    await pause(runtime.clock, backoff.nextDelayMs(), signal);
  }
  return false;
}

/** An entry before its creation. A timed lock has no keys yet. */
type NewEntry = Pick<Entry, "context" | "names" | "claim" | "keys">;

/**
 * Whether this client has given up the entry. A request that it left at a slow member can create
 * one after the release.
 */
const isAbandoned = ({ context }: NewEntry, { keyText }: KeyValue): boolean =>
  context.singleton(PendingReleases).has(keyText) || context.singleton(AbandonedKeys).has(keyText);

/**
 * Reads the queues to see whether the claim would have to wait, and deletes this client's abandoned
 * entries from them.
 * @returns null if it would; otherwise conditions that hold as long as no entry is added
 */
export async function checkQueues(
  entry: NewEntry,
  signal: AbortSignal,
): Promise<Comparison[] | null> {
  const { context, names, claim, keys } = entry;
  const reads = names.map((name) => op.getAll(queuePrefix(name)));
  const { results, revision } = await context.readAll({ signal }, ...reads);
  const abandoned = results.flatMap(({ items }) => items).filter((key) => isAbandoned(entry, key));
  for (const { key } of abandoned) {
    await context.txn().then(op.delete(key)).commitAs("idempotent", { signal });
  }
  // A late request may have created the entry itself. The next attempt finds it.
  const isOther = (key: KeyValue) => !abandoned.includes(key) && !keys.includes(key.keyText);
  const queues = results.map(({ items }) => ({ ahead: entriesIn(items.filter(isOther)) }));
  assertAgreement(names, claim, queues);
  if (queues.some(({ ahead }) => obstacles(claim, ahead).length > 0)) return null;
  // An empty queue may be entered and left meanwhile. Any other must get no new key.
  return names.map((name, at) =>
    results[at]!.items.some(({ leaseId }) => leaseId !== 0n)
      ? compare(queuePrefix(name)).createRevision.lt(revision + 1)
      : nobodyIn(name),
  );
}
