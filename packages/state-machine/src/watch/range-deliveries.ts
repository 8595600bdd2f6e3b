import type { Change } from "../mvcc/changes.ts";
import { NO_SLOT } from "../mvcc/revision.ts";
import type { MvccStore } from "../mvcc/store.ts";
import { EventBatch } from "./event-codec.ts";
import { EVENT_FORMS, type Watcher } from "./watch-stream.ts";

/** Builds the event batches of consecutive revisions for the watchers of one range, once for each distinct form. */
export class RangeDeliveries {
  readonly lastRevision: number;
  readonly #firstRevision: number;
  readonly #mvcc: MvccStore;
  readonly #changes: readonly Change[];
  /** By start revision and event form. Null if no events match. */
  readonly #batches = new Map<number, EventBatch | null>();

  constructor(mvcc: MvccStore, changes: readonly Change[]) {
    this.#mvcc = mvcc;
    this.#changes = changes;
    this.#firstRevision = changes[0]!.revision;
    this.lastRevision = changes.at(-1)!.revision;
  }

  /** A watcher may have started or caught up in the middle of these revisions. */
  firstRevisionFor({ startRevision, cursor }: Watcher): number {
    return Math.max(this.#firstRevision, startRevision, cursor);
  }

  eventsFor(watcher: Watcher): EventBatch | null {
    const from = this.firstRevisionFor(watcher);
    if (from > this.lastRevision) return null;
    const kind = (from - this.#firstRevision) * EVENT_FORMS + watcher.eventForm;
    let batch = this.#batches.get(kind);
    if (batch === undefined) {
      batch = this.#collect(watcher, from);
      this.#batches.set(kind, batch);
    }
    return batch;
  }

  #collect(watcher: Watcher, from: number): EventBatch | null {
    const batch = new EventBatch(this.#mvcc);
    for (const change of this.#changes) {
      if (change.revision < from || !watcher.wants(change.isDelete)) continue;
      const wantsPrev = watcher.wantsPrevKv && !change.isCreate;
      const prevSlot = wantsPrev ? this.#mvcc.slotBefore(change.slot, change.revision) : NO_SLOT;
      batch.add(change, prevSlot);
    }
    return batch.count > 0 ? batch : null;
  }
}
