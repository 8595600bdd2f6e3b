import { assert } from "@conclave/base";
import type { ClientContext } from "../../etcd/context.ts";
import { KeyValue } from "../../etcd/kv/key-value.ts";
import { AdmissionQueue } from "../../etcd/transport/admission-queue.ts";
import type { WatchSink } from "../../etcd/watch/subscription.ts";
import { untilEvent } from "../../etcd/watch/until-event.ts";
import { ErrorReporter, supervise } from "../../lifecycle/supervisor.ts";
import { pause } from "../../support/async/abort.ts";
import type { LossReason } from "../../support/errors/errors.ts";
import { FOREGROUND_DELAY } from "../../support/runtime/retry.ts";
import { STOLEN } from "../mutex/entry.ts";
import type { Grant } from "../mutex/mutex.ts";
import { UNVERIFIED_MAX_MS } from "../waiting/shortcuts.ts";

/** A key is watched only after this long, ms: most holds are shorter, and a watch costs more than the lock. No event is missed. */
export const WATCH_AFTER_MS = 50;
assert(UNVERIFIED_MAX_MS + WATCH_AFTER_MS <= 100, "a deletion must be noticed within 100 ms");
/** Retries of a client's key watches that may fail in one second. Count. */
export const FAILED_RETRIES_PER_SECOND_MAX = 128;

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
  const sinkOf = (fail: WatchSink["onFailed"], onCreated?: () => void): WatchSink => ({
    ...(onCreated && { onCreated }),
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
  const failures = context.singleton(KeyWatchFailures);
  const { reporter } = failures;
  for (const key of entry.keys) {
    let steps = 0;
    let hasFailed = false;
    const watch = async (onCreated?: () => void): Promise<void> => {
      const startRevision = (steps++ === 0 ? revision : await read(key)) + 1;
      const spec = { ...context.namespace.rangeOf({ key }), startRevision, guardsHold: true };
      try {
        await untilEvent(signal, (_, fail) => [context.hub.open(spec, sinkOf(fail, onCreated))]);
      } catch (error) {
        hasFailed = true;
        throw error;
      }
    };
    void supervise(context.upkeep, { signal, reporter, delay: FOREGROUND_DELAY }, async () => {
      await (hasFailed ? failures.retry(signal, watch) : watch());
      return 0; // Events were compacted away.
    });
  }
  return () => stop.abort("ended");
}

/** One for each client, so that many holds cause one warning and a bounded number of retries. */
class KeyWatchFailures {
  readonly reporter = new ErrorReporter("watching the key of a lock or term", "CONCLAVE_HOLD");
  readonly #context: ClientContext;
  readonly #retries: AdmissionQueue;

  constructor(context: ClientContext) {
    this.#context = context;
    this.#retries = new AdmissionQueue(
      context.upkeep.runtime,
      FAILED_RETRIES_PER_SECOND_MAX,
      () => 0,
    );
  }

  /**
   * Runs `watch` after the earlier retries. A failed one keeps its credit for a second. A successful
   * one returns it at once, so that all keys are watched soon after the member has room again.
   */
  async retry(signal: AbortSignal, watch: (onCreated: () => void) => Promise<void>): Promise<void> {
    const { runtime, closed } = this.#context.upkeep;
    await this.#retries.wait(1, { signal, timeoutMs: Number.POSITIVE_INFINITY, isExtended: false });
    let hasCredit = true;
    const leave = (): void => {
      if (hasCredit) this.#retries.leave(1);
      hasCredit = false;
    };
    try {
      await watch(leave);
    } finally {
      if (hasCredit) pause(runtime.clock, 1_000, closed).then(leave, leave);
    }
  }
}
