import { assert } from "@conclave/base";

interface Revised {
  /** Mod revision of the event. */
  readonly revision: number;
}

/**
 * The revision at which a watch resumes after its stream breaks: the one after the last accepted event.
 *
 * Two header revisions must not advance the cursor. The response to a create request carries the store's revision, which
 * anchors a watch that starts now but is irrelevant to one that starts in the past. While a watch catches up, the header
 * of each batch also carries the store's revision, which is ahead of the batch's events. A client that resumes from
 * either loses events if the stream breaks at that moment (failure mode 9; npm etcd3, jetcd).
 */
export class WatchCursor {
  #next: number | null;

  /** If `startRevision` is null, the watch starts now, and the first create response anchors the cursor. */
  constructor(startRevision: number | null) {
    this.#next = startRevision;
  }

  /** The revision to request, or null until the cursor is anchored. Never decreases. */
  get next(): number | null {
    return this.#next;
  }

  /** `storeRevision` is the header revision of a create response. */
  onCreated(storeRevision: number): void {
    this.#next ??= storeRevision + 1;
  }

  /**
   * Accepts the events of one response and returns the new ones: a server that is asked for a revision it has not reached
   * may replay older events (etcd#20221). All events of a revision arrive together, so the cursor can move past the
   * revision of the last one.
   */
  accept<E extends Revised>(events: readonly E[]): readonly E[] {
    const next = this.#next;
    const last = events.at(-1);
    if (last === undefined) return events;
    assert(next !== null, "events must not arrive before the watch is created");
    for (let at = 1; at < events.length; at += 1) {
      assert(
        events[at - 1]!.revision <= events[at]!.revision,
        "events must arrive in revision order",
      );
    }
    if (last.revision < next) return [];
    this.#next = last.revision + 1;
    return events[0]!.revision >= next ? events : events.filter((event) => event.revision >= next);
  }

  /**
   * A progress notification: everything up to `storeRevision` was delivered. Without it, an idle watch would resume at a
   * compacted revision. Requires: the notification is ordered with this watch's events. On old servers, the response to
   * a manual progress request can overtake them (etcd#15220).
   */
  onProgress(storeRevision: number): void {
    if (this.#next !== null && storeRevision >= this.#next) this.#next = storeRevision + 1;
  }
}
