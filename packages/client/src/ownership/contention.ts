import { byteStringOf } from "@conclave/base";
import { claimOf, FilterType } from "@conclave/wire";
import type { ClientContext } from "../context.ts";
import { KeyValue } from "../kv/key-value.ts";
import { LocalQueues } from "./local-queue.ts";
import type { Entry } from "./mutex.ts";
import { isEntry, obstacles, placesIn, queuePrefix } from "./order.ts";

const NO_BYTES = new Uint8Array(0);

/**
 * Resolves when another task of this client, or any later entry, waits for what the entry holds. Never rejects; stays
 * pending if the watch fails or `over` aborts first.
 */
export function untilContended(
  context: ClientContext,
  entry: Entry,
  over: AbortSignal,
): Promise<void> {
  return new Promise((resolve) => {
    const stops: (() => void)[] = [];
    const end = () => {
      for (const stop of stops.splice(0)) stop();
    };
    const onContended = () => {
      resolve();
      end();
    };
    over.addEventListener("abort", end, { once: true });
    for (const name of entry.names) {
      // A local task that waits for its turn to request a shared lock may not have to wait for this one.
      if (entry.claim.kind === "exclusive") {
        stops.push(context.shared(LocalQueues).of(name).onWaiting(onContended));
      }
      stops.push(onNewcomer(context, entry, name, onContended));
    }
    if (over.aborted) end();
  });
}

/** Whether a newcomer may have to wait for our entry. */
function isKeptOut({ claim, createRevision }: Entry, newcomer: KeyValue): boolean {
  const ours = { key: byteStringOf(NO_BYTES), createRevision, claim };
  return obstacles(claimOf(newcomer.text), [ours]).length > 0;
}

const isNewEntry = (pair: KeyValue): boolean =>
  pair.createRevision === pair.modRevision && isEntry(pair);

function hasWaiterBehind({ createRevision }: Entry, queue: readonly KeyValue[]): boolean {
  const places = placesIn(queue);
  return places.some(
    (place, at) =>
      place.createRevision > createRevision &&
      obstacles(place.claim, places.slice(0, at)).length > 0,
  );
}

/**
 * Calls back when a later entry has to wait. The watch starts at the revision after ours, so none is missed.
 * @param onInterrupted for a caller that must not learn of a waiter late: called when the watch is interrupted or fails
 */
export function onNewcomer(
  context: ClientContext,
  entry: Entry,
  name: string,
  callback: () => void,
  onInterrupted?: () => void,
): () => void {
  const { namespace } = context;
  const hub = onInterrupted ? context.handoverHub : context.hub;
  const prefix = queuePrefix(name);
  // Whether permits run out depends on the whole queue. If the read fails, no contention is reported.
  const lookForWaiters = () => {
    const { kv } = context;
    void kv.getAll({ prefix }).then(
      ({ items }) => {
        if (hasWaiterBehind(entry, items)) callback();
      },
      () => {},
    );
  };
  const request = {
    ...namespace.rangeOf({ prefix }),
    startRevision: entry.createRevision + 1,
    filters: [FilterType.NODELETE],
  };
  const subscription = hub.open(request, {
    onEvents: (events) => {
      const newcomers = events.map(({ kv }) => new KeyValue(namespace, kv!)).filter(isNewEntry);
      if (entry.claim.kind === "permits" && newcomers.length > 0) lookForWaiters();
      else if (newcomers.some((newcomer) => isKeptOut(entry, newcomer))) callback();
    },
    // Compacted events may have hidden a waiter, and a false report is harmless.
    onFailed: (error) => {
      if (error.code === "COMPACTED") callback();
      onInterrupted?.();
    },
    onInterrupted: () => onInterrupted?.(),
  });
  return () => subscription.close();
}
