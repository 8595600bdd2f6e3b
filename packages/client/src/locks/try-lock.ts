/** `try` adds conditions to the creation, so that an entry is written only if it need not wait. */
import { pause } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { type Comparison, compare } from "../kv/compare.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { op } from "../kv/op.ts";
import { PendingReleases } from "../ownership/cleanup.ts";
import { nobodyIn } from "../ownership/entry.ts";
import type { Entry } from "../ownership/mutex.ts";
import {
  assertAgreement,
  isContenderKey,
  obstacles,
  placesIn,
  type QueueView,
  queuePrefix,
} from "../ownership/order.ts";
import { Backoff } from "../retry.ts";

/** Attempts on a queue that keeps changing, before the lock counts as taken. */
const ATTEMPTS_MAX = 50;
/** Delays between attempts, ms. Without jitter, simultaneous requests would keep invalidating each other. */
const RETRY_MIN_MS = 1;
const RETRY_MAX_MS = 50;

/** @returns false if the lock is taken */
export async function createIfFree(
  context: ClientContext,
  entry: Entry,
  signal: AbortSignal,
): Promise<boolean> {
  if (entry.claim.kind === "exclusive") {
    const { createRevision, others } = await entry.create(signal, entry.names.map(nobodyIn));
    if (createRevision > 0) return true;
    // Otherwise other leased keys, such as registrations, may be the cause.
    if (others.some((key) => isContenderKey(key) && !isAbandoned(context, key))) return false;
  }
  const { clock, prng } = context.runtime;
  const backoff = new Backoff(prng, RETRY_MIN_MS, RETRY_MAX_MS);
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
    const unchanged = await checkQueues(context, entry, signal);
    if (unchanged === null) return false;
    if ((await entry.create(signal, unchanged)).createRevision > 0) return true;
    await pause(clock, backoff.nextDelayMs(), signal);
  }
  return false;
}

/** Whether this client has given up the entry. A request that it left at a slow member can create one after the release. */
function isAbandoned(context: ClientContext, { keyText }: KeyValue): boolean {
  return context.shared(PendingReleases).has(keyText);
}

/**
 * Reads the queues to see whether the claim would have to wait, and deletes this client's abandoned entries from them.
 * @returns null if it would; otherwise conditions that hold as long as no entry is added
 */
async function checkQueues(
  context: ClientContext,
  { names, claim, keys }: Entry,
  signal: AbortSignal,
): Promise<readonly Comparison[] | null> {
  const ranges = names.map((name) => ({ prefix: queuePrefix(name) }));
  const reads = ranges.map((range) => op.getAll(range));
  const { results, revision } = await context.readAll({ signal }, ...reads);
  const queues: QueueView[] = [];
  for (const { items } of results) {
    const abandoned = items.filter((item) => isAbandoned(context, item));
    for (const { key } of abandoned) {
      await context.txn().then(op.delete(key)).commitAs("idempotent", { signal });
    }
    // A late request may have created the entry itself. The next attempt finds it.
    const others = items.filter(
      (item) => !abandoned.includes(item) && !keys.includes(item.keyText),
    );
    queues.push({ ahead: placesIn(others), isWhole: true });
  }
  assertAgreement(names, claim, { revision, queues });
  if (queues.some(({ ahead }) => obstacles(claim, ahead).length > 0)) return null;
  return ranges.map((range) => compare(range).createRevision.lt(revision + 1));
}
