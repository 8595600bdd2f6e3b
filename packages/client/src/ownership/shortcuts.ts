/** Waits that can skip the read that confirms a grant. Each produces a view, and `Entry.grant` decides on it as on any other. */
import type { ClientContext } from "../context.ts";
import { FrontWatches } from "./front-watch.ts";
import { LocalQueues, type LocalTurn } from "./local-queue.ts";
import type { Entry, Shortcut } from "./mutex.ts";
import { FRONT_MAX, obstacles, unobstructed, type View, WATCHED_MAX } from "./order.ts";
import { untilPermits } from "./permits-wait.ts";

/**
 * How long a task that takes over locally trusts its new entry without reading it, ms. The hold starts to watch its key
 * after the same time again, so a deletion is noticed within 100 ms.
 */
const UNVERIFIED_MAX_MS = 50;

/** @param turn the task's turn, if it can take over from other tasks of its client */
export function shortcutOf(context: ClientContext, entry: Entry, turn?: LocalTurn): Shortcut {
  const { names, claim } = entry;
  const areOn = process.env.CONCLAVE_LOCK_SHORTCUTS !== "off"; // For the SDK's own tests.
  const takeOver = areOn && turn !== undefined ? localHandover(context, entry, turn) : null;
  // A watch on etcd that falls behind a compaction can miss the deletion of the own key, so there the grant is read.
  const ifProof = (view: View | null) => (areOn && context.transport.isConclave ? view : null);
  return (view, signal) => {
    if (names.length > 1) return null;
    const { ahead, isWhole } = view.queues[0]!;
    // Not optional: there are too many obstacles to watch one by one.
    if (obstacles(claim, ahead).length > WATCHED_MAX)
      return untilPermits(context, entry, view, signal).then(ifProof);
    const handover = takeOver?.(view, signal);
    if (handover) return handover;
    if (!areOn || claim.kind !== "exclusive" || !isWhole || ahead.length > FRONT_MAX) return null;
    return context.shared(FrontWatches).untilUnblocked(entry, view, signal).then(ifProof);
  };
}

/**
 * Takes over from the task of this client whose entry is directly ahead. That task was granted, so no other entry is in the way, and
 * its release is known here before the server has deleted its key.
 */
function localHandover(context: ClientContext, { names }: Entry, turn: LocalTurn): Shortcut {
  let isHandedOver = false;
  return ({ revision, queues }, signal) => {
    if (isHandedOver) return Promise.resolve(unobstructed(revision)); // This view was read afterwards.
    const previous = context.shared(LocalQueues).find(names[0]!, queues[0]!.ahead.at(-1)!);
    if (previous === null) return null;
    return previous.untilOver(signal).then(() => {
      isHandedOver = previous.state === "handed-over";
      const isRecent = context.runtime.clock.nowMs() - turn.sentAtMs <= UNVERIFIED_MAX_MS;
      return isHandedOver && isRecent ? unobstructed(revision) : null;
    });
  };
}
