import { KV, type RangeResponse, type KeyValue as WireKeyValue } from "@conclave/wire";
import { hasCode } from "../../support/errors/errors.ts";
import { isOutage } from "../../support/runtime/retry.ts";
import type { KeyRange } from "../kv/keys.ts";
import {
  areDifferentClusters,
  type ClusterIds,
  UNKNOWN_CLUSTER,
} from "../transport/cluster-ids.ts";
import { Patience } from "../transport/patience.ts";
import type { Transport } from "../transport/transport.ts";
import { HistorySample } from "./history-sample.ts";

/**
 * Pairs in one page, so that a large range does not arrive as one message. Count; Go's mirror uses
 * the minimum.
 */
const PAGE_PAIRS_MIN = 1_000;
const PAGE_PAIRS_MAX = 10_000;
/** Target size of a page of small pairs. Bytes. */
const PAGE_BYTES = 2 ** 20;
/** How many times smaller a page is after one that took too long, or was too large. */
const SHRINK_FACTOR = 4;

/** All pairs of a range at one revision. */
export interface Snapshot {
  readonly cluster: ClusterIds;
  /** Store revision of all pages: watch from `revision + 1` to miss nothing. */
  readonly revision: number;
  readonly pairs: readonly WireKeyValue[];
}

interface PartialSnapshot extends Snapshot {
  readonly pairs: WireKeyValue[];
  /** Whether a failure has followed its last page. */
  wasInterrupted: boolean;
}

/**
 * Reads a range in pages. The first page is a linearizable read, and the others use its revision.
 * The server counts the rest of the range for each page, so small pairs are read in fewer, larger
 * pages.
 */
export class SnapshotReader {
  readonly #transport: Transport;
  readonly #range: KeyRange;
  readonly #patience: Patience;
  /** The pages that have arrived; null before the first. */
  #partial: PartialSnapshot | null = null;
  /** The pairs in the next page, if nothing speaks against it. */
  #pairsWanted = PAGE_PAIRS_MIN;
  /** The most pairs in a page, after pages have taken too long. */
  #pairsInTime = Number.POSITIVE_INFINITY;
  /** The same after pages that were too large for the server or the transport. */
  #pairsAllowed = Number.POSITIVE_INFINITY;

  constructor(transport: Transport, range: KeyRange) {
    this.#transport = transport;
    this.#range = range;
    this.#patience = new Patience(transport);
  }

  /** The pairs of the unfinished snapshot that have arrived. */
  get pairCount(): number {
    return this.#partial?.pairs.length ?? 0;
  }

  /**
   * After a timeout or an outage, the next call continues with the page that failed.
   * @throws CompactedError if the revision is compacted before the last page is read
   */
  async read(signal: AbortSignal): Promise<Snapshot> {
    try {
      for (;;) {
        const page = await this.#readPage(signal);
        if (this.#partial?.wasInterrupted && (await this.#isRestored(this.#partial, signal))) {
          this.#startOver();
          continue;
        }
        const snapshot = this.#add(page);
        if (snapshot !== null) return snapshot;
      }
    } catch (error) {
      if (!isOutage(error)) this.#startOver();
      else if (this.#partial !== null) this.#partial.wasInterrupted = true;
      throw error;
    }
  }

  /** Forgets the pages that took too long, because the link was not the cause. */
  onOutage(): void {
    this.#pairsInTime = Number.POSITIVE_INFINITY;
  }

  /** A restored etcd can have the same id and revision, but not the history of the earlier pages. */
  async #isRestored(partial: PartialSnapshot, signal: AbortSignal): Promise<boolean> {
    const { cluster, revision, pairs } = partial;
    partial.wasInterrupted = false;
    if (cluster.clusterIdentity !== 0n) return false;
    return await new HistorySample(this.#range, revision, pairs).isContradicted(
      this.#transport,
      signal,
    );
  }

  /** @returns the snapshot if this page completes it */
  #add({ header, kvs, more }: RangeResponse): Snapshot | null {
    const [cluster, revision] = [header ?? UNKNOWN_CLUSTER, header?.revision ?? 0];
    this.#partial ??= { cluster, revision, pairs: [], wasInterrupted: false };
    const partial = this.#partial;
    if (areDifferentClusters(cluster, partial.cluster)) {
      this.#startOver();
      return null;
    }
    for (const pair of kvs) partial.pairs.push(pair);
    if (more) this.#pairsWanted = pairsPerPage(kvs);
    else this.#startOver();
    return more ? null : partial;
  }

  #startOver(): void {
    this.#partial = null;
    this.#pairsWanted = PAGE_PAIRS_MIN;
  }

  async #readPage(signal: AbortSignal): Promise<RangeResponse> {
    const transport = this.#transport;
    const limit = Math.min(this.#pairsWanted, this.#pairsInTime, this.#pairsAllowed);
    const request = { ...this.#range, ...this.#rest(), limit };
    const startedMs = transport.activeClock.nowMs();
    const timeoutsTaken = () => (transport.activeClock.nowMs() - startedMs) / transport.timeoutMs;
    try {
      const page = await this.#patience.run(signal, (limits) =>
        transport.call(KV.Range, request, "read", limits),
      );
      if (timeoutsTaken() < 1 / SHRINK_FACTOR) this.#pairsInTime *= SHRINK_FACTOR;
      return page;
    } catch (error) {
      const fewer = Math.ceil(limit / SHRINK_FACTOR);
      // A member also closes a connection that takes its output too slowly.
      if (hasCode(error, "TIMEOUT") || timeoutsTaken() > 1) this.#pairsInTime = fewer;
      if (!hasCode(error, "TOO_LARGE") || limit === 1) throw error;
      this.#pairsAllowed = fewer;
      return await this.#readPage(signal);
    }
  }

  /** Where the next page starts, unless it is the first. */
  #rest(): { readonly key: Uint8Array; readonly revision: number } | null {
    if (this.#partial === null) return null;
    const { pairs, revision } = this.#partial;
    const key = Buffer.concat([pairs.at(-1)!.key, Uint8Array.of(0)]); // The smallest greater key.
    return { key, revision };
  }
}

/** The number of pairs of this average size that fill a page. */
function pairsPerPage(pairs: readonly WireKeyValue[]): number {
  const sizeBytes = pairs.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
  const fitting = Math.floor((PAGE_BYTES * pairs.length) / sizeBytes);
  return Math.min(PAGE_PAIRS_MAX, Math.max(PAGE_PAIRS_MIN, fitting));
}
