import type { Event as WireEvent } from "@conclave/wire";
import { type NextStep, type Supervision, supervise } from "../../lifecycle/supervisor.ts";
import { onAbort } from "../../support/async/abort.ts";
import { hasCode } from "../../support/errors/errors.ts";
import { isKind } from "../../support/runtime/retry.ts";
import type { ClientContext } from "../context.ts";
import type { KeyRange } from "../kv/keys.ts";
import { areDifferentClusters } from "../transport/cluster-ids.ts";
import type { WatchSink, WatchSpec } from "../watch/subscription.ts";
import { regressedError } from "../watch/watch-hub.ts";
import { HistorySample } from "./history-sample.ts";
import { type Snapshot, SnapshotReader } from "./snapshot-reader.ts";
import { Staleness } from "./staleness.ts";

/** What remains of a snapshot after its pairs were delivered. */
interface Origin extends Omit<Snapshot, "pairs"> {
  readonly sample: HistorySample;
}

/** Receives what {@link followRange} reads. An INVALID_VALUE error thrown here ends the source. */
interface MirrorSourceSink {
  onSnapshot(snapshot: Snapshot, isSameStore: boolean): void;
  onEvents(events: readonly WireEvent[]): void;
  /** The server has started or stopped serving the watch. */
  onSynced(synced: boolean): void;
  /** The first read failed and will be retried. */
  onFirstReadFailed(error: unknown): void;
}

/**
 * Reads a range at a revision and watches it from the next one. It starts over whenever the watch cannot continue: after a
 * compaction (failure mode 11), when the store was wiped, restored or replaced (failure mode 13), or after any error.
 * @param name names the mirror in a warning
 * @throws INVALID_VALUE from the sink, or a configuration error of the first read
 */
export function followRange(
  context: ClientContext,
  range: KeyRange,
  name: string,
  { signal, reporter }: Pick<Supervision, "signal" | "reporter">,
  sink: MirrorSourceSink,
): Promise<void> {
  let attempts = 0;
  /** The origin of the last snapshot. */
  let last: Origin | null = null;
  /** Whether the store's revision has decreased since then. */
  let isRegressed = false;
  const isFirstRead = () => attempts === 1 && last === null;
  // The caller is still awaiting the first read, so a configuration error can reject its call.
  const isFatal = (error: unknown) =>
    (isFirstRead() && isKind(error, "denied", "invalid")) || hasCode(error, "INVALID_VALUE");
  const reader = new SnapshotReader(context.transport, range);
  const staleness = new Staleness(context, name, reader);
  const load = async (): Promise<Origin> => {
    staleness.enter("loading");
    const snapshot = await reader.read(signal);
    signal.throwIfAborted();
    staleness.enter("interrupted");
    const { cluster, revision } = snapshot;
    const isSameStore =
      !isRegressed &&
      last !== null &&
      !areDifferentClusters(cluster, last.cluster) &&
      revision >= last.revision;
    sink.onSnapshot(snapshot, isSameStore);
    isRegressed = false;
    return { cluster, revision, sample: new HistorySample(range, revision, snapshot.pairs) };
  };
  const onSynced = (synced: boolean): void => {
    staleness.enter(synced ? "synced" : "interrupted");
    sink.onSynced(synced);
  };
  const watchSink = { ...sink, onSynced, onBehind: (cause: string) => staleness.onBehind(cause) };
  const step = async (): Promise<NextStep> => {
    attempts += 1;
    last = await load().catch((error: unknown) => {
      staleness.onError(error);
      if (context.connection.outage !== null) reader.onOutage();
      if (isFirstRead() && !isFatal(error)) sink.onFirstReadFailed(error);
      throw error;
    });
    signal.throwIfAborted(); // The sink, or a caller that waited for the snapshot, may have stopped the source.
    const spec = { ...range, startRevision: last.revision + 1, cluster: last.cluster };
    const error = await watchUntilError(context, spec, last.sample, signal, watchSink);
    staleness.onError(error);
    if (!isKind(error, "lost")) throw error;
    isRegressed = hasCode(error, "REVISION_REGRESSED");
    return "again";
  };
  return supervise(context, { signal, reporter, isFatal }, step).finally(() => staleness.end());
}

/** Resolves with the error that ended the watch. Requires: `signal` has not aborted. */
function watchUntilError(
  { hub, transport }: ClientContext,
  spec: WatchSpec,
  sample: HistorySample,
  signal: AbortSignal,
  sink: MirrorSourceSink & Required<Pick<WatchSink, "onBehind">>,
): Promise<unknown> {
  return new Promise((resolve) => {
    const end = (error: unknown) => {
      stopListening();
      subscription.close();
      sink.onSynced(false);
      resolve(error);
    };
    let wasInterrupted = false;
    const checkHistory = async (): Promise<void> => {
      if (await sample.isContradicted(transport, signal)) {
        subscription.fail(regressedError("the store has another history"));
      }
    };
    const subscription = hub.open(spec, {
      onCreated: () => {
        const hasIdentity = spec.cluster?.clusterIdentity !== 0n;
        if (wasInterrupted && !hasIdentity && !transport.server.isConclave) void checkHistory();
        sink.onSynced(true);
      },
      onInterrupted: () => {
        wasInterrupted = true;
        sink.onSynced(false);
      },
      onEvents: (events) => {
        sample.onEvents(events);
        try {
          sink.onEvents(events);
        } catch (error) {
          end(error);
        }
      },
      onBehind: sink.onBehind,
      onFailed: end,
    });
    const stopListening = onAbort(signal, () => end(signal.reason));
  });
}
