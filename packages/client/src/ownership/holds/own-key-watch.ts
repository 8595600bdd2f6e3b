import type { LossReason } from "../../errors/errors.ts";
import { KeyValue } from "../../kv/key-value.ts";
import { ErrorReporter, supervise } from "../../lifecycle/supervisor.ts";
import { FOREGROUND_DELAY } from "../../runtime/retry.ts";
import type { WatchSink } from "../../watch/subscription.ts";
import { untilEvent } from "../../watch/until-event.ts";
import { STOLEN } from "../mutex/entry.ts";
import type { Grant } from "../mutex/mutex.ts";

/** A key is watched only after this long, ms: most holds are shorter, and a watch costs more than the lock. No event is missed. */
export const WATCH_AFTER_MS = 50;

/**
 * Watches the keys of a hold. An administrator may delete one or revoke its lease, and another client can then acquire the
 * name immediately (failure mode 25). While a watch fails, only a read or the session's deadline can end the hold.
 * @returns a function that stops watching
 */
export function watchOwnKeys(grant: Grant, onLost: (reason: LossReason) => void): () => void {
  const { entry, revision } = grant;
  const { context } = entry;
  const stop = new AbortController();
  const { signal } = stop;
  const lose = (reason: LossReason): void => {
    if (signal.aborted) return;
    stop.abort(reason);
    onLost(reason);
  };
  // A thief may use the same session. The value of a term belongs to the user.
  const isForeign = (own: KeyValue): boolean =>
    own.leaseId !== entry.leaseId || (entry.code === "LOCK_LOST" && own.text === STOLEN);
  const check = (own: KeyValue | undefined): void => {
    if (own?.createRevision !== entry.createRevision) lose("deleted");
    else if (isForeign(own)) lose("stolen");
  };
  const sinkOf = (fail: WatchSink["onFailed"]): WatchSink => ({
    onEvents: (events) => {
      for (const { kv } of events) check(new KeyValue(context.namespace, kv!));
    },
    // A store that went back in time may have granted the name to another client (failure mode 13).
    onFailed: (error) => (error.code === "REVISION_REGRESSED" ? lose("deleted") : fail(error)),
  });
  const read = async (key: string): Promise<number> => {
    const found = await context.kv.getAll({ key }, { signal });
    check(found.items[0]);
    return found.revision;
  };
  const { reporter } = context.singleton(KeyWatchErrors);
  for (const key of entry.keys) {
    let steps = 0;
    void supervise(context, { signal, reporter, delay: FOREGROUND_DELAY }, async () => {
      const startRevision = (steps++ === 0 ? revision : await read(key)) + 1;
      const spec = { ...context.namespace.rangeOf({ key }), startRevision };
      await untilEvent(signal, (_, fail) => [context.hub.open(spec, sinkOf(fail))]);
      return 0; // Events were compacted away.
    });
  }
  return () => stop.abort("ended");
}

/** One for each client, so that many holds cause one warning. */
class KeyWatchErrors {
  readonly reporter = new ErrorReporter("watching the key of a lock or term", "CONCLAVE_HOLD");
}
