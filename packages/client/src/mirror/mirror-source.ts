import { KV, type Event as WireEvent, type KeyValue as WireKeyValue } from "@conclave/wire";
import { onAbort, pause } from "../abort.ts";
import type { ClientContext } from "../context.ts";
import { ConclaveError, type ErrorCode } from "../errors.ts";
import type { KeyRange } from "../kv/keys.ts";
import { Backoff } from "../retry.ts";
import type { Transport } from "../transport/transport.ts";

/** Pairs asked for at once, so that a large range does not come as one message. Count; Go's mirror asks for the least. */
const PAGE_PAIRS_MIN = 1_000;
const PAGE_PAIRS_MAX = 10_000;
/** A page of small pairs has as many as fit into this. Bytes. */
const PAGE_BYTES = 2 ** 20;

/** All pairs of a range at one revision. */
export interface Snapshot {
  readonly clusterId: bigint;
  /** Store revision of all pages: watch from `revision + 1` to miss nothing. */
  readonly revision: number;
  readonly pairs: readonly WireKeyValue[];
}

/**
 * Reads a range, page by page at the revision of the first one, which is a linearizable read. For each page the server counts
 * all that is left of the range, so small pairs come in few pages.
 * @throws CompactedError if that revision was compacted before the last page came: start over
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
    const key = keyAfter(pairs.at(-1)!.key);
    const next = { ...range, key, revision, limit: pairsPerPage(page.kvs) };
    page = await transport.call(KV.Range, next, "read", { signal });
    for (const pair of page.kvs) pairs.push(pair);
  }
  return { clusterId, revision, pairs };
}

/** How many pairs fill a page if they are as large as these. */
function pairsPerPage(pairs: readonly WireKeyValue[]): number {
  const sizeBytes = pairs.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
  const fitting = Math.floor((PAGE_BYTES * pairs.length) / sizeBytes);
  return Math.min(PAGE_PAIRS_MAX, Math.max(PAGE_PAIRS_MIN, fitting));
}

/** The least key greater than `key`. */
function keyAfter(key: Uint8Array): Uint8Array {
  const after = new Uint8Array(key.length + 1);
  after.set(key);
  return after;
}

/** Who keeps the copy. What it throws ends the source. */
interface MirrorSourceSink {
  onSnapshot(snapshot: Snapshot, isSameStore: boolean): void;
  onEvents(events: readonly WireEvent[]): void;
  /** The server serves the watch, or no longer does. */
  onSynced(synced: boolean): void;
  /** It did not work, and will be tried again. */
  onTrouble(error: unknown): void;
  /** It is over. Last. */
  onFailed(error: unknown): void;
}

/** Pauses between attempts to read the range anew, ms. */
const RETRY_MIN_MS = 20;
const RETRY_MAX_MS = 5_000;

/** Errors that reading anew cannot mend. */
const FINAL: ReadonlySet<ErrorCode> = new Set([
  "CANCELLED",
  "CLOSED",
  "INVALID_ARGUMENT",
  "INVALID_VALUE",
  "PERMISSION_DENIED",
  "UNAUTHENTICATED",
  "UNIMPLEMENTED",
]);

/** Whether reading anew cannot mend it. */
export function isFinalError(error: unknown): boolean {
  return !(error instanceof ConclaveError) || FINAL.has(error.code);
}

/**
 * Reads a range at a revision and watches it from the next one, and does so again whenever the watch cannot go on:
 * after a compaction (failure mode 11), or when the store was wiped, restored or replaced (failure mode 13).
 */
export class MirrorSource {
  readonly #context: ClientContext;
  readonly #range: KeyRange;
  readonly #sink: MirrorSourceSink;
  readonly #stop = new AbortController();
  /** The last snapshot, and whether the store it was read from has since gone back. */
  #last: Snapshot | null = null;
  #isRegressed = false;

  constructor(context: ClientContext, range: KeyRange, sink: MirrorSourceSink) {
    this.#context = context;
    this.#range = range;
    this.#sink = sink;
  }

  /** Ends it without a word to the sink. */
  stop(): void {
    this.#stop.abort();
  }

  async run(): Promise<void> {
    const { clock, prng } = this.#context.runtime;
    const { signal } = this.#stop;
    const backoff = new Backoff(prng, RETRY_MIN_MS, RETRY_MAX_MS);
    while (!signal.aborted) {
      try {
        const snapshot = await this.#takeSnapshot();
        backoff.reset();
        await this.#follow(snapshot);
      } catch (error) {
        if (signal.aborted) return;
        if (isFinalError(error)) {
          this.#sink.onFailed(error);
          return;
        }
        this.#isRegressed ||= (error as ConclaveError).code === "REVISION_REGRESSED";
        this.#sink.onTrouble(error);
        await pause(clock, backoff.nextDelayMs(), signal).catch(() => {}); // The loop looks at it.
      }
    }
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
    signal.throwIfAborted(); // Whoever heard of it may have had enough.
    return snapshot;
  }

  /** Watches from the snapshot on. Rejects when that cannot go on. */
  #follow({ revision, clusterId }: Snapshot): Promise<never> {
    return new Promise((_, reject) => {
      const end = (error: unknown) => {
        stopListening();
        subscription.close();
        this.#sink.onSynced(false);
        reject(error);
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
