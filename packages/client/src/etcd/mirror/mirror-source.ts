import { KV, type Event as WireEvent, type KeyValue as WireKeyValue } from "@conclave/wire";
import { type NextStep, type Supervision, supervise } from "../../lifecycle/supervisor.ts";
import { onAbort } from "../../support/async/abort.ts";
import { hasCode } from "../../support/errors/errors.ts";
import { isKind } from "../../support/runtime/retry.ts";
import type { ClientContext } from "../context.ts";
import type { KeyRange } from "../kv/keys.ts";
import {
  areDifferentClusters,
  type ClusterIds,
  UNKNOWN_CLUSTER,
} from "../transport/cluster-ids.ts";
import type { Transport } from "../transport/transport.ts";
import type { WatchSpec } from "../watch/subscription.ts";
import { regressedError } from "../watch/watch-hub.ts";
import { HistorySample } from "./history-sample.ts";

/** Pairs in one page, so that a large range does not arrive as one message. Count; Go's mirror uses the minimum. */
const PAGE_PAIRS_MIN = 1_000;
const PAGE_PAIRS_MAX = 10_000;
/** Target size of a page of small pairs. Bytes. */
const PAGE_BYTES = 2 ** 20;

/** All pairs of a range at one revision. */
export interface Snapshot {
  readonly cluster: ClusterIds;
  /** Store revision of all pages: watch from `revision + 1` to miss nothing. */
  readonly revision: number;
  readonly pairs: readonly WireKeyValue[];
}

/**
 * Reads a range in pages. The first page is a linearizable read, and the others use its revision. The server counts the rest of the range
 * for each page, so small pairs are read in fewer, larger pages.
 * @throws CompactedError if that revision is compacted before the last page is read; the caller starts over
 */
async function readSnapshot(
  transport: Transport,
  range: KeyRange,
  signal: AbortSignal,
): Promise<Snapshot> {
  const first = { ...range, limit: PAGE_PAIRS_MIN };
  const limits = { signal };
  let page = await transport.call(KV.Range, first, "read", limits);
  const cluster = page.header ?? UNKNOWN_CLUSTER;
  const revision = page.header?.revision ?? 0;
  const pairs = [...page.kvs];
  while (page.more) {
    const key = Buffer.concat([pairs.at(-1)!.key, Uint8Array.of(0)]); // The smallest greater key.
    const next = { ...range, key, revision, limit: pairsPerPage(page.kvs) };
    page = await transport.call(KV.Range, next, "read", limits);
    for (const pair of page.kvs) pairs.push(pair);
  }
  return { cluster, revision, pairs };
}

/** The number of pairs of this average size that fill a page. */
function pairsPerPage(pairs: readonly WireKeyValue[]): number {
  const sizeBytes = pairs.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
  const fitting = Math.floor((PAGE_BYTES * pairs.length) / sizeBytes);
  return Math.min(PAGE_PAIRS_MAX, Math.max(PAGE_PAIRS_MIN, fitting));
}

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
 * @throws INVALID_VALUE from the sink, or a configuration error of the first read
 */
export function followRange(
  context: ClientContext,
  range: KeyRange,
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
  const load = async (): Promise<Origin> => {
    const snapshot = await readSnapshot(context.transport, range, signal);
    signal.throwIfAborted();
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
  return supervise(context, { signal, reporter, isFatal }, async (): Promise<NextStep> => {
    attempts += 1;
    last = await load().catch((error: unknown) => {
      if (isFirstRead() && !isFatal(error)) sink.onFirstReadFailed(error);
      throw error;
    });
    signal.throwIfAborted(); // The sink, or a caller that waited for the snapshot, may have stopped the source.
    const spec = { ...range, startRevision: last.revision + 1, cluster: last.cluster };
    const error = await watchUntilError(context, spec, last.sample, signal, sink);
    if (!isKind(error, "lost")) throw error;
    isRegressed = hasCode(error, "REVISION_REGRESSED");
    return "again";
  });
}

/** Resolves with the error that ended the watch. Requires: `signal` has not aborted. */
function watchUntilError(
  { hub, transport }: ClientContext,
  spec: WatchSpec,
  sample: HistorySample,
  signal: AbortSignal,
  sink: MirrorSourceSink,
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
      onFailed: end,
    });
    const stopListening = onAbort(signal, () => end(signal.reason));
  });
}
