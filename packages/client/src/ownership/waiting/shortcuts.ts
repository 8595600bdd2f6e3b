/**
 * Chooses the waits that can skip the read that confirms a grant. Without them, a handover takes
 * eight times as long within a client, and twice as long between clients. The proofs of their views
 * are in `mutex/views-without-read.ts`, and the mutex decides on those as on any other.
 */
import { byteStringOf } from "@conclave/base";
import type { Claim } from "@conclave/wire";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { bytesToSend } from "../../etcd/kv/keys.ts";
import { untilEvent } from "../../etcd/watch/until-event.ts";
import type { Entry, Shortcut } from "../mutex/mutex.ts";
import { FRONT_MAX, obstacles, type View, WATCHED_MAX } from "../mutex/order.ts";
import { viewAfterDeletions, viewAfterHandover } from "../mutex/views-without-read.ts";
import { LocalQueues, type Ticket } from "./local-queue.ts";
import { untilNotified } from "./permits-wait.ts";
import { QueueWatches } from "./queue-watch.ts";

/**
 * How long a task that takes over locally trusts its new entry without reading it, ms. The hold
 * starts to watch its key after the same time again, so a deletion is noticed within 100 ms.
 */
export const UNVERIFIED_MAX_MS = 50;

/** @param ticket the task's ticket, if it can take over from other tasks of its client */
export function shortcutOf(entry: Entry, ticket?: Ticket): Shortcut {
  const shortcuts = new Shortcuts(entry, ticket);
  return (view, signal) => shortcuts.choose(view, signal);
}

/** The shortcuts of one waiting entry. */
class Shortcuts {
  readonly #entry: Entry;
  readonly #ticket: Ticket | undefined;
  /** The SDK's own tests turn them off. */
  readonly #areOn = process.env.CONCLAVE_LOCK_SHORTCUTS !== "off";
  /** The ticket of the task directly ahead, once that has handed the lock over. */
  #handedOverBy: Ticket | null = null;

  constructor(entry: Entry, ticket: Ticket | undefined) {
    this.#entry = entry;
    this.#ticket = ticket;
  }

  choose(view: View, signal: AbortSignal): Promise<View | null> | null {
    const { names, claim } = this.#entry;
    // Watches on several queues have no common order, so they cannot prove a view.
    if (names.length > 1) return null;
    // These waits are not optional, because there are too many obstacles to watch one by one.
    if (obstaclesIn(view, claim) > WATCHED_MAX) {
      return untilNotified(this.#entry, view, signal) ?? this.#followQueue(view, signal);
    }
    if (!this.#areOn) return null;
    const takingOver = this.#maybeTakeOver(view, signal);
    if (takingOver !== null) return takingOver;
    return isNearFront(view, claim) ? this.#followQueue(view, signal) : null;
  }

  /** Returns null unless the entry directly ahead belongs to another task of this client. */
  #maybeTakeOver(view: View, signal: AbortSignal): Promise<View | null> | null {
    if (this.#ticket === undefined) return null;
    // This view was read after the handover, so it has confirmed the entry's own key.
    if (this.#handedOverBy !== null) {
      return Promise.resolve(viewAfterHandover(view, this.#handedOverBy));
    }
    const { context, names } = this.#entry;
    const previous = context.singleton(LocalQueues).find(names[0]!, view.queues[0]!.ahead.at(-1)!);
    return previous === undefined ? null : this.#takeOver(previous, view, signal);
  }

  /** The release of the task ahead is known here before the server has deleted its key. */
  async #takeOver(previous: Ticket, view: View, signal: AbortSignal): Promise<View | null> {
    while (!previous.isOver) await previous.untilChanged(signal);
    if (previous.state !== "handed-over") return null;
    this.#handedOverBy = previous;
    // Nothing has watched the entry's own key meanwhile, so an old one has to be read again.
    const ageMs = this.#entry.context.runtime.clock.nowMs() - this.#ticket!.sentAtMs;
    return ageMs <= UNVERIFIED_MAX_MS ? viewAfterHandover(view, previous) : null;
  }

  #followQueue(view: View, signal: AbortSignal): Promise<View | null> {
    // A watch on etcd that falls behind a compaction can miss the deletion of the own key, so
    // there the grant is confirmed by a read.
    const { transport } = this.#entry.context;
    const ifProof = (last: View | null) =>
      this.#areOn && transport.server.isConclave ? last : null;
    return untilUnblocked(this.#entry, view, signal).then(ifProof);
  }
}

function obstaclesIn(view: View, claim: Claim): number {
  return obstacles(claim, view.queues[0]!.ahead).length;
}

/** Only the first few waiters watch the whole queue, or every release would wake them all. */
function isNearFront(view: View, claim: Claim): boolean {
  const { ahead, isWhole } = view.queues[0]!;
  return claim.kind === "exclusive" && isWhole && ahead.length <= FRONT_MAX;
}

/**
 * Follows the deletions in the queue until no entry of the view blocks the entry.
 * @returns the view at that revision; null if it is not whole, the own key was deleted too, or
 *   events were compacted away
 */
async function untilUnblocked(
  { context, names, keys, claim }: Entry,
  first: View,
  signal: AbortSignal,
): Promise<View | null> {
  const ownKey = byteStringOf(bytesToSend(keys[0]!));
  let view = first as View | null;
  await untilEvent(signal, (resolve, onFailed) => {
    const onChanges = (deleted: readonly KeyValue[]): void => {
      view &&= viewAfterDeletions(view, ownKey, deleted);
      if (view === null || obstaclesIn(view, claim) === 0) resolve();
    };
    const listener = { after: first.revision, onChanges, onFailed };
    return [context.singleton(QueueWatches).open("deleted", names[0]!, listener)];
  });
  if (view === null || obstaclesIn(view, claim) > 0) return null;
  return view.queues[0]!.isWhole ? view : null;
}
