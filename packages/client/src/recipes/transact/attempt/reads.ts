import { type ByteString, bytesOf } from "@conclave/base";
import type { ClientContext } from "../../../etcd/context.ts";
import { type Comparison, compare } from "../../../etcd/kv/compare.ts";
import type { KeyValue } from "../../../etcd/kv/key-value.ts";
import { type Op, op, type RangeResult } from "../../../etcd/kv/op.ts";
import type { Encoded } from "../../../etcd/kv/value-codec.ts";
import type { ResolvedTransactOptions } from "./options.ts";

/** A pair that a transaction has read. */
export interface Seen extends Encoded {
  readonly modRevision: number;
  /** Unknown for a cached pair. */
  readonly version?: number;
}

/** The state, at one revision, of the keys and ranges that were read. */
export interface Snapshot {
  readonly revision: number;
  /** Pairs by key; null for an absent key. */
  readonly pairs: ReadonlyMap<ByteString, Seen | null>;
  /** Pairs by prefix, each list in the order of its keys. */
  readonly ranges: ReadonlyMap<string, readonly KeyValue[]>;
}

/** Performs the reads of one attempt, either at the revision of its first read or each at the latest revision. */
export class SnapshotReader {
  readonly settings: ResolvedTransactOptions;
  readonly signal: AbortSignal;
  /** A cached state of the store, which saves reads. Null at isolation levels that always read the latest value. */
  readonly known: Snapshot | null;
  /** The revision of the earliest read that has completed; Infinity before that. */
  earliestRevision: number;
  readonly #context: ClientContext;
  /** The revision of the first read. Later reads wait for it. */
  #first: Promise<number> | null;

  constructor(
    context: ClientContext,
    settings: ResolvedTransactOptions,
    signal: AbortSignal,
    known: Snapshot | null,
  ) {
    this.#context = context;
    this.settings = settings;
    this.signal = signal;
    this.known = settings.checksReads ? known : null;
    this.earliestRevision = known?.revision ?? Number.POSITIVE_INFINITY;
    this.#first = known && Promise.resolve(known.revision);
  }

  /**
   * Reads individual keys, and returns their pairs in the same order.
   * @throws CompactedError if the attempt's revision has been compacted
   */
  async keys(keys: readonly Uint8Array[]): Promise<readonly (KeyValue | null)[]> {
    const found: (KeyValue | null)[] = [];
    for (let from = 0; from < keys.length; from += this.settings.opsMax) {
      const some = keys.slice(from, from + this.settings.opsMax);
      const pairs = await this.#read((at) => some.map((key) => op.get(key, at)));
      found.push(...pairs);
    }
    return found;
  }

  /** @throws CompactedError if the attempt's revision has been compacted */
  async range(prefix: string): Promise<readonly KeyValue[]> {
    const [range] = await this.#read((at) => [op.getAll({ prefix }, at)]);
    return range!.items;
  }

  /** The revision of the snapshot; null if nothing was read, or each read used the latest revision. */
  async revision(): Promise<number | null> {
    return this.settings.isSnapshot ? this.#first : null;
  }

  async #read<Result>(
    opsAt: (at: { readonly revision?: number }) => readonly Op<Result>[],
  ): Promise<readonly Result[]> {
    if (!this.settings.isSnapshot) return (await this.#send(opsAt({}))).results;
    if (this.#first !== null) {
      // Linearizable, so that a lagging member catches up instead of rejecting the revision (etcd#11963).
      return (await this.#send(opsAt({ revision: await this.#first }))).results;
    }
    const sent = this.#send(opsAt({}));
    // Use the header's revision. A key's own revision would be too old for keys written after it (as in the STM of npm's etcd3).
    this.#first = sent.then(({ revision }) => revision);
    this.#first.catch(() => {
      this.#first = null;
    });
    return (await sent).results;
  }

  async #send<Result>(ops: readonly Op<Result>[]) {
    const read = await this.#context.readAll({ signal: this.signal }, ...ops);
    this.earliestRevision = Math.min(this.earliestRevision, read.revision);
    return read;
  }
}

/** What an attempt has read. */
export class ReadSet {
  readonly pairs = new Map<ByteString, Seen | null>();
  readonly ranges = new Map<string, readonly ByteString[]>();

  /** Only the first read of a key is recorded, because the commit is conditional on that state. @returns that state */
  add(key: ByteString, pair: Seen | null): Seen | null {
    if (!this.pairs.has(key)) this.pairs.set(key, pair);
    return this.pairs.get(key) ?? null;
  }

  /** Conditions that every key read is unchanged, or still absent. */
  conditions(): Comparison[] {
    return [...this.pairs].map(([key, pair]) =>
      compare({ key: bytesOf(key) }).modRevision.eq(pair?.modRevision ?? 0),
    );
  }

  /** Conditions that no key in a range that was read is newer than the snapshot. A deleted key fails its own condition instead. */
  phantomConditions(snapshotRevision: number): Comparison[] {
    return [...this.ranges.keys()].map((prefix) =>
      compare({ prefix }).modRevision.lt(snapshotRevision + 1),
    );
  }

  /** Operations that read all keys and ranges again. */
  refresh(): Op<RangeResult>[] {
    const keys = [...this.pairs.keys()].map((key) => op.getAll({ key: bytesOf(key) }));
    const ranges = [...this.ranges.keys()].map((prefix) => op.getAll({ prefix }));
    return [...keys, ...ranges];
  }

  /** Builds a snapshot from the results of {@link refresh}; null if there are none. */
  refreshed(revision: number, results: readonly RangeResult[]): Snapshot | null {
    if (results.length === 0) return null;
    const keys = [...this.pairs.keys()];
    const pairs = new Map(keys.map((key, at) => [key, results[at]?.items[0] ?? null]));
    const prefixes = [...this.ranges.keys()];
    const ranges = new Map(
      prefixes.map((prefix, at) => [prefix, results[keys.length + at]?.items ?? []]),
    );
    return { revision, pairs, ranges };
  }

  /** The most writes that one of the keys is known to have had until a later snapshot. */
  writesUntil(snapshot: Snapshot): number {
    let most = 0;
    for (const [key, pair] of this.pairs) {
      const [before, after] = [pair === null ? 0 : pair.version, snapshot.pairs.get(key)?.version];
      if (before !== undefined && after !== undefined) most = Math.max(most, after - before);
    }
    return most;
  }

  /** The first key that differs in a later snapshot, or null. */
  changedIn(snapshot: Snapshot): ByteString | null {
    for (const [key, pair] of [...this.pairs].sort(([a], [b]) => (a < b ? -1 : 1))) {
      const now = snapshot.pairs.get(key);
      if (now !== undefined && now?.modRevision !== pair?.modRevision) return key;
    }
    return null;
  }
}
