import { KV, type Event as WireEvent, type KeyValue as WireKeyValue } from "@conclave/wire";
import { onAbort } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { type ConclaveError, hasCode } from "../errors.ts";
import type { KeyRange } from "../kv/keys.ts";
import { isKind } from "../retry.ts";
import { type ErrorReporter, type NextStep, supervise } from "../supervisor.ts";
import type { Transport } from "../transport/transport.ts";

/** Pairs in one page, so that a large range does not arrive as one message. Count; Go's mirror uses the minimum. */
const PAGE_PAIRS_MIN = 1_000;
const PAGE_PAIRS_MAX = 10_000;
/** Target size of a page of small pairs. Bytes. */
const PAGE_BYTES = 2 ** 20;

/** All pairs of a range at one revision. */
export interface Snapshot {
  readonly clusterId: bigint;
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
  let page = await transport.call(KV.Range, first, "read", { signal });
  const { revision = 0, clusterId = 0n } = page.header ?? {};
  const pairs = [...page.kvs];
  while (page.more) {
    const key = Buffer.concat([pairs.at(-1)!.key, Uint8Array.of(0)]); // The smallest greater key.

    const next = { ...range, key, revision, limit: pairsPerPage(page.kvs) };
    page = await transport.call(KV.Range, next, "read", { signal });
    for (const pair of page.kvs) pairs.push(pair);
  }
  return { clusterId, revision, pairs };
}

/** The number of pairs of this average size that fill a page. */
function pairsPerPage(pairs: readonly WireKeyValue[]): number {
  const sizeBytes = pairs.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
  const fitting = Math.floor((PAGE_BYTES * pairs.length) / sizeBytes);
  return Math.min(PAGE_PAIRS_MAX, Math.max(PAGE_PAIRS_MIN, fitting));
}

/** Receives what a {@link MirrorSource} reads. An INVALID_VALUE error thrown here ends the source. */
interface MirrorSourceSink {
  onSnapshot(snapshot: Snapshot, isSameStore: boolean): void;
  onEvents(events: readonly WireEvent[]): void;
  /** The server has started or stopped serving the watch. */
  onSynced(synced: boolean): void;
  /** The first read failed and will be retried. */
  onFirstReadFailed(error: unknown): void;
  /** The source has ended. No call follows. */
  onFailed(error: unknown): void;
}

/**
 * Reads a range at a revision and watches it from the next one. It starts over whenever the watch cannot continue: after a
 * compaction (failure mode 11), when the store was wiped, restored or replaced (failure mode 13), or after any error.
 */
export class MirrorSource {
  readonly #context: ClientContext;
  readonly #range: KeyRange;
  readonly #sink: MirrorSourceSink;
  readonly #stop = new AbortController();
  /** The last snapshot, without its pairs. */
  #last: Snapshot | null = null;
  /** Whether the store's revision has decreased since the last snapshot. */
  #isRegressed = false;

  constructor(context: ClientContext, range: KeyRange, sink: MirrorSourceSink) {
    this.#context = context;
    this.#range = range;
    this.#sink = sink;
  }

  /** Ends the source without notifying the sink. */
  stop(): void {
    this.#stop.abort();
  }

  start(reporter: ErrorReporter): void {
    let attempts = 0;
    const isFirstRead = () => attempts === 1 && this.#last === null;
    // The caller is still awaiting the first read, so a configuration error can reject its call.
    const isFatal = (error: unknown) =>
      (isFirstRead() && isKind(error, "denied", "invalid")) || hasCode(error, "INVALID_VALUE");
    supervise(this.#context, { signal: this.#stop.signal, reporter, isFatal }, async () => {
      attempts += 1;
      try {
        return await this.#readAndFollow();
      } catch (error) {
        if (isFirstRead() && !isFatal(error)) this.#sink.onFirstReadFailed(error);
        throw error;
      }
    }).catch((error) => this.#sink.onFailed(error));
  }

  async #readAndFollow(): Promise<NextStep> {
    const snapshot = await this.#takeSnapshot();
    this.#stop.signal.throwIfAborted(); // The sink, or a caller that waited for the snapshot, may have stopped the source.
    const error = await this.#follow(snapshot);
    if (!isKind(error, "lost")) throw error;
    this.#isRegressed = (error as ConclaveError).code === "REVISION_REGRESSED";
    return "again";
  }

  async #takeSnapshot(): Promise<Snapshot> {
    const { signal } = this.#stop;
    const snapshot = await readSnapshot(this.#context.transport, this.#range, signal);
    signal.throwIfAborted();
    const last = this.#last;
    const isSameStore =
      last !== null &&
      !this.#isRegressed &&
      snapshot.clusterId === last.clusterId &&
      snapshot.revision >= last.revision;
    this.#sink.onSnapshot(snapshot, isSameStore);
    this.#last = { ...snapshot, pairs: [] };
    this.#isRegressed = false;
    return snapshot;
  }

  /** Watches from the snapshot on. Resolves with the error that ended the watch. Requires: the source is not stopped. */
  #follow({ revision, clusterId }: Snapshot): Promise<unknown> {
    return new Promise((resolve) => {
      const end = (error: unknown) => {
        stopListening();
        subscription.close();
        this.#sink.onSynced(false);
        resolve(error);
      };
      const subscription = this.#context.hub.open(
        { ...this.#range, startRevision: revision + 1, clusterId },
        {
          onCreated: () => this.#sink.onSynced(true),
          onInterrupted: () => this.#sink.onSynced(false),
          onEvents: (events) => {
            try {
              this.#sink.onEvents(events);
            } catch (error) {
              end(error);
            }
          },
          onFailed: end,
        },
      );
      const stopListening = onAbort(this.#stop.signal, () => end(this.#stop.signal.reason));
    });
  }
}
