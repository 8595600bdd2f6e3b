import { pause } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { type Comparison, compare } from "../kv/compare.ts";
import { op, type RangeResult } from "../kv/op.ts";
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
  isEntry,
  obstacles,
  placeOf,
  queuePrefix,
} from "../ownership/order.ts";
import { Backoff, isUncertain } from "../retry.ts";
import { assertHadSpace } from "../session/full-store.ts";
import type { CallLimits } from "../transport/transport.ts";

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

/**
 * Reads the queues to see whether the claim would be granted.
 * @returns null if not; otherwise conditions that hold as long as no entry is added
 */
async function checkQueues(
  context: ClientContext,
  { names, claim }: Entering,
  signal: AbortSignal,
): Promise<readonly Comparison[] | null> {
  const { results, revision } = await context
    .txn()
    .then(...names.map((name) => op.getAll({ prefix: queuePrefix(name) })))
    .commitAs("read", { signal });
  for (const [at, queue] of (results as RangeResult[]).entries()) {
    const places = queue.items
      .filter(isEntry)
      .map(placeOf)
      .sort((a, b) => a.createRevision - b.createRevision);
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
 * @returns `"taken"` if a contender was seen or the attempt failed; `"unclear"` if other keys, such as registrations, may be the cause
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
  const entryOf = (createRevision: number, wasUncertain: boolean): QueueEntry => {
    local?.markQueued(createRevision);
    const entry = { names, claim, keys, companionKeys, session, leaseId, nonce, local };
    return { ...entry, createRevision, wasUncertain, wasGranted: true, ahead: null };
  };
  const txn = context
    .txn()
    .if(...conditions)
    .then(
      ...keys.map((key) => op.put(key, value, { leaseId })),
      ...companions.map((each) => op.put(each.key, each.value, { leaseId: each.leaseId })),
    )
    .else(...names.map((name) => op.getAll({ prefix: queuePrefix(name) }, ONE_KEY)));
  const creation: Creation = { session, leaseId, wasUncertain: false, inFlight: null };
  const giveUp = (error: unknown) =>
    abandon(context, creation, [...keys, ...companionKeys], signal, error);
  local?.send(keys[0]!, context.runtime.clock.nowMs());
  try {
    const send = (limits: CallLimits) => txn.commitAs("once", { ...limits, isMovable: true });
    const done = await sendCreation(creation, send, signal);
    if (done.succeeded) return entryOf(done.revision, false);
    context.shared(EntryNonces).giveBack(session, nonce);
    return done.results.some(({ items }) => items.some(isContenderKey)) ? "taken" : "unclear";
  } catch (error) {
    if (!isUncertain(error) || signal.aborted) throw giveUp(error);
    const found = await context.kv.get(keys[0]!, { signal }).catch((failure: unknown) => {
      throw giveUp(failure);
    });
    if (found !== null) return entryOf(found.createRevision, true);
    giveUp(error);
    assertHadSpace(error);
    return "taken";
  }
}
