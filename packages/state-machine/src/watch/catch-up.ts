import type { ByteString } from "@conclave/base";
import { rangeContains } from "../mvcc/key-range.ts";
import { NO_SLOT } from "../mvcc/revision.ts";
import type { MvccStore } from "../mvcc/store.ts";
import { EventBatch } from "./event-codec.ts";
import type { RecentChanges } from "./recent-changes.ts";
import type { CatchUpPlan, Watcher } from "./watch-stream.ts";

/** Events per catch-up response. Exceeded only to complete a revision. */
const CATCH_UP_EVENTS_MAX = 1_000;
/** A catch-up response of this size includes no further revisions. */
export const CATCH_UP_BYTES_MAX = 128 * 1024;
/** Number of recent batches cached for other watchers that missed the same events. */
const SHARED_BATCHES_MAX = 32;
/** Larger batches, which a single large revision can produce, are not cached. */
export const SHARED_BYTES_MAX = 2 * CATCH_UP_BYTES_MAX;
/** Revisions per plan. Doubled while the plan is being built, and exceeded only to complete a revision. */
const PLAN_SLOTS_MAX = 16_384;

/** A transaction can delete a key, put it and delete it again, because open-ended deletes escape the overlap check. */
const CHANGES_PER_KEY_AND_REVISION_MAX = 3;

/** The next events for a lagging watcher. */
interface CatchUpBatch {
  readonly events: EventBatch;
  /** All relevant events up to this revision are in the batch. */
  readonly throughRevision: number;
}

/** A batch, with the parameters of the watchers that can share it. */
interface SharedBatch extends CatchUpBatch {
  readonly key: ByteString;
  readonly end: ByteString | null;
  readonly eventForm: number;
  readonly cursor: number;
  /** The newest revision when it was read. */
  readonly revision: number;
}

/**
 * Reads the events that a lagging watcher missed, in bounded steps. For a single key it follows that key's revisions. For a range it uses
 * the recent changes if they reach back far enough, and otherwise scans the range once.
 * Requires: the watcher's cursor is never below the compact revision.
 */
export class HistoryReader {
  readonly #mvcc: MvccStore;
  readonly #recent: RecentChanges;
  /** The most recent batches, because many watchers of one range tend to fall behind together. */
  #shared: SharedBatch[] = [];
  /** Work done by the last call: keys and changes visited, and events reused. */
  work = 0;

  constructor(mvcc: MvccStore, recent: RecentChanges) {
    this.#mvcc = mvcc;
    this.#recent = recent;
  }

  /**
   * @param bytesMax the limit on one revision. A batch that exceeds it may have only its size.
   * @returns null if the lookup needs another step before anything can be sent
   */
  read(watcher: Watcher, workMax: number, bytesMax: number): CatchUpBatch | null {
    this.work = 1;
    if (watcher.isSingle) return this.#readKey(watcher);
    if (watcher.plan === null && watcher.cursor >= this.#recent.completeFrom) {
      return this.#share(watcher) ?? this.#readRecent(watcher, workMax);
    }
    return this.#readPlanned(watcher, workMax, bytesMax);
  }

  /** Discards the cached batches. */
  reset(): void {
    this.#shared = [];
  }

  /** Whether a key is unchanged since `revision`, in which case its new watcher has missed nothing. Costs one lookup. */
  isUnchangedSince(key: ByteString, revision: number): boolean {
    const { index } = this.#mvcc;
    const newest = index.newest(key);
    return newest === NO_SLOT || index.revisions.main(newest) < revision;
  }

  #readKey(watcher: Watcher): CatchUpBatch {
    const { index, revision } = this.#mvcc;
    const newest = index.newest(watcher.key);
    const before = watcher.cursor - 1;
    // Read one more than a revision can add, so that the first omitted event shows where the batch ends.
    const countMax = CATCH_UP_EVENTS_MAX + CHANGES_PER_KEY_AND_REVISION_MAX + 1;
    const found = index.revisions.oldestAfter(newest, before, countMax);
    return this.#batchOf(watcher, found, 0, revision).batch;
  }

  /** Reuses a batch that was read for another watcher of the same range, unless it would now contain more events. */
  #share(watcher: Watcher): CatchUpBatch | null {
    const { cursor, key, end, eventForm } = watcher;
    const { revision } = this.#mvcc;
    const found = this.#shared.find(
      (batch) =>
        batch.cursor === cursor &&
        batch.eventForm === eventForm &&
        (batch.throughRevision < batch.revision || batch.revision === revision) &&
        batch.key === key &&
        batch.end === end,
    );
    if (found === undefined) return null;
    this.work += found.events.count;
    return found;
  }

  #readRecent(watcher: Watcher, workMax: number): CatchUpBatch {
    const events = new EventBatch(this.#mvcc);
    let throughRevision = this.#mvcc.revision;
    let lastRevision = 0;
    this.#recent.visitFrom(watcher.cursor, (changed, main, slot) => {
      const isNewRevision = main !== lastRevision;
      if (isNewRevision && (isFull(events) || this.work > workMax)) {
        throughRevision = main - 1;
        return false;
      }
      if (isNewRevision) events.beginRevision();
      lastRevision = main;
      this.work += 1;
      if (rangeContains(watcher, changed)) this.#addEvent(watcher, events, slot);
      return true;
    });
    const { cursor, key, end, eventForm } = watcher;
    const { revision } = this.#mvcc;
    const batch = { events, throughRevision, revision, cursor, key, end, eventForm };
    if (events.sizeBytes > SHARED_BYTES_MAX) return batch;
    if (this.#shared.unshift(batch) > SHARED_BATCHES_MAX) this.#shared.pop();
    return batch;
  }

  #addEvent(watcher: Watcher, events: EventBatch, slot: number): void {
    const { revisions } = this.#mvcc.index;
    const isDelete = revisions.isTombstone(slot);
    if (!watcher.wants(isDelete)) return;
    const main = revisions.main(slot);
    const wantsPrev = watcher.wantsPrevKv && revisions.create(slot) !== main;
    const prevSlot = wantsPrev ? this.#mvcc.slotBefore(slot, main) : NO_SLOT;
    events.addStored(slot, isDelete, prevSlot);
  }

  #readPlanned(watcher: Watcher, workMax: number, bytesMax: number): CatchUpBatch | null {
    const { compactRevision } = this.#mvcc;
    if (isCountOutdated(watcher, compactRevision)) watcher.plan = null;
    watcher.plan ??= {
      compactRevision,
      lastRevision: this.#mvcc.revision,
      nextKey: watcher.key,
      slots: [],
      slotsMax: 2 * PLAN_SLOTS_MAX,
      atCursor: new EventBatch(this.#mvcc, { keepsEvents: false }),
      sent: 0,
    };
    const { plan } = watcher;
    if (plan.nextKey !== null) this.#lookUp(watcher, plan, workMax, bytesMax);
    if (plan.nextKey !== null) return null;
    if (plan.atCursor.sizeBytes > bytesMax) {
      watcher.plan = null;
      return { events: plan.atCursor, throughRevision: watcher.cursor };
    }
    const { batch, taken } = this.#batchOf(watcher, plan.slots, plan.sent, plan.lastRevision);
    plan.sent += taken;
    if (plan.sent === plan.slots.length) watcher.plan = null;
    return batch;
  }

  /** Collects the revisions from the cursor to the plan's last one, key by key. */
  #lookUp(watcher: Watcher, plan: CatchUpPlan, workMax: number, bytesMax: number): void {
    const { index } = this.#mvcc;
    const { revisions } = index;
    let nextKey: ByteString | null = null;
    let unchanged = 0;
    index.visitAll(plan.nextKey!, watcher.end, (key, newest) => {
      // The keys of a very large revision are collected at once, so that few plans are in memory.
      const isVeryLarge = plan.slotsMax > 2 * PLAN_SLOTS_MAX;
      if ((isVeryLarge ? unchanged : this.work) > workMax) {
        nextKey = key;
        return false;
      }
      this.work += 1;
      let slot = revisions.atRevision(newest, plan.lastRevision);
      if (slot === NO_SLOT || revisions.main(slot) < watcher.cursor) unchanged += 1;
      for (; slot !== NO_SLOT && revisions.main(slot) >= watcher.cursor;) {
        if (revisions.main(slot) === watcher.cursor) this.#addEvent(watcher, plan.atCursor, slot);
        // The watch will be cancelled, and a million slots could exhaust a small member's memory.
        const isOversized = plan.atCursor.sizeBytes > bytesMax;
        if (!watcher.wants(revisions.isTombstone(slot))) this.work += 1;
        else if (!isOversized) plan.slots.push(slot);
        slot = revisions.older(slot);
      }
      if (plan.slots.length > plan.slotsMax) this.#shorten(plan, watcher.cursor);
      return true;
    });
    plan.nextKey = nextKey;
    if (nextKey === null && plan.atCursor.sizeBytes <= bytesMax) this.#sort(plan.slots);
  }

  /**
   * Keeps the older half, in whole revisions, so that a plan stays small however much was missed.
   * A very large revision waits for a plan that starts with it, in which its size is counted.
   */
  #shorten(plan: CatchUpPlan, cursor: number): void {
    const { revisions } = this.#mvcc.index;
    this.#sort(plan.slots);
    const cut = Math.max(revisions.main(plan.slots[PLAN_SLOTS_MAX]!), cursor + 1);
    plan.slots.length = plan.slots.findLastIndex((slot) => revisions.main(slot) < cut) + 1;
    plan.slotsMax = Math.max(2 * PLAN_SLOTS_MAX, 2 * plan.slots.length);
    plan.lastRevision = Math.min(plan.lastRevision, cut - 1);
  }

  #sort(slots: number[]): void {
    const { revisions } = this.#mvcc.index;
    slots.sort(
      (a, b) => revisions.main(a) - revisions.main(b) || revisions.sub(a) - revisions.sub(b),
    );
  }

  /** Encodes the events of `slots` from `start`, up to the limits. `lastRevision` is the revision that the whole list covers. */
  #batchOf(
    watcher: Watcher,
    slots: readonly number[],
    start: number,
    lastRevision: number,
  ): { batch: CatchUpBatch; taken: number } {
    const { revisions } = this.#mvcc.index;
    const events = new EventBatch(this.#mvcc);
    let throughRevision = lastRevision;
    let revision = 0;
    let at = start;
    for (; at < slots.length; at += 1) {
      const slot = slots[at]!;
      const main = revisions.main(slot);
      if (main !== revision && isFull(events, at - start)) {
        throughRevision = main - 1;
        break;
      }
      if (main !== revision) events.beginRevision();
      revision = main;
      this.work += 1;
      this.#addEvent(watcher, events, slot);
    }
    return { batch: { events, throughRevision }, taken: at - start };
  }
}

/** A compaction at the cursor removes the previous pairs that an unfinished lookup has counted. */
function isCountOutdated({ plan, cursor }: Watcher, compactRevision: number): boolean {
  if (plan === null || plan.nextKey === null) return false;
  return plan.compactRevision < cursor && compactRevision === cursor;
}

function isFull(events: EventBatch, count = events.count): boolean {
  return count >= CATCH_UP_EVENTS_MAX || events.sizeBytes >= CATCH_UP_BYTES_MAX;
}
