import { JointSignal } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import type { QueueEntry } from "../ownership/entry.ts";
import { waitUntilGranted } from "../ownership/wait.ts";
import { awaitedHolds } from "./awaited-holds.ts";
import { DeadlockWatch } from "./deadlock.ts";
import type { LockTerms } from "./options.ts";
import { removeThoseAhead } from "./steal.ts";

/**
 * Waits, or makes way, until the entry has the lock. On any failure the entry is gone, or will be.
 * @returns the revision that proves it
 * @throws LockLostError if the entry is gone; DeadlockError; the signal's reason
 */
export async function waitForLock(
  context: ClientContext,
  entry: QueueEntry,
  { steals, within }: Pick<LockTerms, "steals" | "within">,
  signal: AbortSignal,
): Promise<number> {
  if (steals) await removeThoseAhead(context, entry, signal);
  using ending = new JointSignal(signal);
  const waiting = waitUntilGranted(context, entry, "LOCK_LOST", ending.signal);
  const held = within.length > 0 ? within : await awaitedHolds(context, waiting);
  const heldKeys = new Map<string, number>();
  for (const { isTerm, keys, fence } of held) {
    for (const key of isTerm ? [] : keys) heldKeys.set(key, fence.revision);
  }
  // Of several names it may hold one while it waits for the next.
  for (const key of entry.keys.length > 1 ? entry.keys : []) {
    heldKeys.set(key, entry.createRevision);
  }
  if (heldKeys.size === 0) return await waiting;
  const deadlock = new DeadlockWatch(context, entry, heldKeys);
  ending.alsoEndWith(deadlock.signal);
  try {
    return await waiting;
  } finally {
    deadlock.close();
  }
}
