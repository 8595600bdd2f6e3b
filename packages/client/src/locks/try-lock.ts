import { pause } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { type Comparison, compare } from "../kv/compare.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { op } from "../kv/op.ts";
import { PendingReleases } from "../ownership/cleanup.ts";
import {
  abandon,
  type Creation,
  type Entering,
  entryKey,
  nobodyIn,
  type QueueEntry,
  sendCreation,
} from "../ownership/entry.ts";
import { EntryNonces } from "../ownership/entry-nonces.ts";
import {
  disagreement,
  disagreementError,
  isContenderKey,
  obstacles,
  placesIn,
  queuePrefix,
} from "../ownership/order.ts";
import { Backoff, isUncertain } from "../retry.ts";
import { assertHadSpace, isFull } from "../session/full-store.ts";
import type { Effect } from "../transport/status-errors.ts";

/** Attempts on a queue that keeps changing, before the lock counts as taken. */
const ATTEMPTS_MAX = 50;
/** Delays between attempts, ms. Without jitter, simultaneous requests would keep invalidating each other. */
const RETRY_MIN_MS = 1;
const RETRY_MAX_MS = 50;
const ONE_KEY = { limit: 1, keysOnly: true } as const;

/**
 * Creates an entry only if it is granted immediately, and writes nothing otherwise.
 * @returns null if the lock is taken
 */
export async function enterIfFree(
  context: ClientContext,
  entering: Entering,
  signal: AbortSignal,
): Promise<QueueEntry | null> {
  const leaseId = await entering.session.open({ signal });
  if (entering.claim.kind === "exclusive") {
    const entered = await enterIf(context, entering, leaseId, entering.names.map(nobodyIn), signal);
    if (entered !== "unclear") return entered === "taken" ? null : entered;
  }
  const { clock, prng } = context.runtime;
  const backoff = new Backoff(prng, RETRY_MIN_MS, RETRY_MAX_MS);
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
    const unchanged = await checkQueues(context, entering, signal);
    if (unchanged === null) return null;
    const entered = await enterIf(context, entering, leaseId, unchanged, signal);
    if (typeof entered === "object") return entered;
    await pause(clock, backoff.nextDelayMs(), signal);
  }
  return null;
}

/** Whether this client has given up the entry. A request that it left at a slow member can create one after the release. */
function isAbandoned(context: ClientContext, { keyText }: KeyValue): boolean {
  return context.shared(PendingReleases).has(keyText);
}

/**
 * Reads the queues to see whether the claim would be granted, and deletes this client's abandoned entries from them.
 * @returns null if not; otherwise conditions that hold as long as no entry is added
 */
async function checkQueues(
  context: ClientContext,
  { names, claim }: Entering,
  signal: AbortSignal,
): Promise<readonly Comparison[] | null> {
  const reads = names.map((name) => op.getAll({ prefix: queuePrefix(name) }));
  const { results, revision } = await context.readAll({ signal }, ...reads);
  for (const [at, queue] of results.entries()) {
    const abandoned = queue.items.filter((item) => isAbandoned(context, item));
    for (const { key } of abandoned) {
      await context.txn().then(op.delete(key)).commitAs("idempotent", { signal });
    }
    const places = placesIn(queue.items.filter((item) => !abandoned.includes(item)));
    const contradiction = disagreement(claim, places);
    if (contradiction !== null) throw disagreementError(names[at]!, contradiction);
    if (obstacles(claim, places).length > 0) return null;
  }
  return names.map((name) =>
    compare({ prefix: queuePrefix(name) }).createRevision.lt(revision + 1),
  );
}

/**
 * Creates the entry if the conditions hold.
 * @returns `"taken"` if a contender was seen; `"unclear"` if other keys, such as registrations, may be the cause
 */
async function enterIf(
  context: ClientContext,
  { session, names, claim, value, local = null, companions = [] }: Entering,
  leaseId: bigint,
  conditions: readonly Comparison[],
  signal: AbortSignal,
): Promise<QueueEntry | "taken" | "unclear"> {
  const nonce = context.shared(EntryNonces).take(session);
  const keys = names.map((name) => entryKey(name, leaseId, nonce));
  const companionKeys = companions.map(({ key }) => key);
  const txn = context
    .txn()
    .if(...conditions)
    .then(
      ...keys.map((key) => op.put(key, value, { leaseId })),
      ...companions.map((each) => op.put(each.key, each.value, { leaseId: each.leaseId })),
    )
    .else(
      op.get(keys[0]!),
      ...names.map((name) => op.getAll({ prefix: queuePrefix(name) }, ONE_KEY)),
    );
  const creation: Creation = { session, leaseId, wasUncertain: false, inFlight: null };
  const giveUp = (error: unknown) =>
    abandon(context, creation, [...keys, ...companionKeys], signal, error);
  local?.send(keys[0]!, context.runtime.clock.nowMs());
  const send = (effect: Effect) =>
    sendCreation(
      creation,
      (limits) => txn.commitAs(effect, { ...limits, isMovable: true }),
      signal,
    );
  const repeat = (error: unknown) => {
    if (!isUncertain(error) || isFull(error) || signal.aborted) throw error;
    creation.wasUncertain = true;
    return send("idempotent"); // It finds the key if an earlier request has created it.
  };
  const done = await send("once")
    .catch(repeat)
    .catch((error: unknown) => {
      const reason = giveUp(error);
      assertHadSpace(reason);
      throw reason;
    });
  const { wasUncertain } = creation;
  const [own, ...queues] = done.succeeded ? [{ createRevision: done.revision }] : done.results;
  if (own !== null) {
    const { createRevision } = own;
    local?.markQueued(createRevision);
    const entry = { names, claim, keys, companionKeys, session, leaseId, nonce, local };
    return { ...entry, createRevision, wasUncertain, wasGranted: true, ahead: null };
  }
  if (wasUncertain) giveUp(null);
  else context.shared(EntryNonces).giveBack(session, nonce);
  const isRival = (item: KeyValue) => isContenderKey(item) && !isAbandoned(context, item);
  return queues.some(({ items }) => items.some(isRival)) ? "taken" : "unclear";
}
