import { type ByteString, bytesOf } from "@conclave/base";
import type { ClientContext } from "../context.ts";
import { type Comparison, compare } from "../kv/compare.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { type Op, op } from "../kv/op.ts";
import type { Encoded } from "../kv/value-codec.ts";

/** A pair as a transaction has seen it. */
export interface Seen extends Encoded {
  readonly modRevision: number;
}

/** What the store held at one revision, as far as it was read. */
export interface Snapshot {
  readonly revision: number;
  /** Pairs by key; null for an absent key. */
  readonly pairs: ReadonlyMap<ByteString, Seen | null>;
  /** Pairs by prefix, each list in the order of its keys. */
  readonly ranges: ReadonlyMap<string, readonly KeyValue[]>;
}

/** Reads for one attempt: at the revision of its first read, or each at the latest. */
export class SnapshotReader {
  readonly #context: ClientContext;
  readonly #isSnapshot: boolean;
  readonly #opsMax: number;
  readonly #signal: AbortSignal;
  /** The first read, which finds the revision; the others wait for it. */
  #first: Promise<number> | null = null;

  /** @param opsMax operations that the server takes in one request */
  constructor(
    context: ClientContext,
    isSnapshot: boolean,
    opsMax: number,
    signal: AbortSignal,
    known: Snapshot | null,
  ) {
    this.#context = context;
    this.#isSnapshot = isSnapshot;
    this.#opsMax = opsMax;
    this.#signal = signal;
    if (known !== null) this.#first = Promise.resolve(known.revision);
  }

  /**
   * The pairs of single keys, position by position.
   * @throws CompactedError if the revision of the attempt is gone
   */
  async keys(keys: readonly Uint8Array[]): Promise<readonly (KeyValue | null)[]> {
    const found: (KeyValue | null)[] = [];
    for (let from = 0; from < keys.length; from += this.#opsMax) {
      const some = keys.slice(from, from + this.#opsMax);
      const pairs = await this.#read((at) => some.map((key) => op.get(key, at)));
      found.push(...pairs);
    }
    return found;
  }

  /** @throws CompactedError if the revision of the attempt is gone */
  async range(prefix: string): Promise<readonly KeyValue[]> {
    const [range] = await this.#read((at) => [op.getAll({ prefix }, at)]);
    return range!.items;
  }

  /** The revision that the reads were of; null if there was none, or each was of the latest. */
  async revision(): Promise<number | null> {
    return this.#isSnapshot ? this.#first : null;
  }

  async #read<Result>(
    opsAt: (at: { readonly revision?: number }) => readonly Op<Result>[],
  ): Promise<readonly Result[]> {
    if (!this.#isSnapshot) return (await this.#send(opsAt({}))).results;
    if (this.#first !== null) {
      // Linearizable, so that a member that is behind catches up instead of refusing (etcd#11963).
      return (await this.#send(opsAt({ revision: await this.#first }))).results;
    }
    const sent = this.#send(opsAt({}));
    // The header's revision: the keys' own would be too old for all but the oldest (npm etcd3's STM).
    this.#first = sent.then(({ revision }) => revision);
    this.#first.catch(() => {
      this.#first = null;
    });
    return (await sent).results;
  }

  async #send<Result>(ops: readonly Op<Result>[]) {
    const { revision, results } = await this.#context
      .txn()
      .then(...ops)
      .commitAs("read", { signal: this.#signal });
    return { revision, results: results as readonly Result[] };
  }
}

/** What an attempt has read. */
export class ReadSet {
  readonly pairs = new Map<ByteString, Seen | null>();
  readonly ranges = new Map<string, readonly ByteString[]>();

  /** The first look at a key counts: what it showed is what must not have changed. */
  add(key: ByteString, pair: Seen | null): void {
    if (!this.pairs.has(key)) this.pairs.set(key, pair);
  }

  addRange(prefix: string, keys: readonly ByteString[]): void {
    this.ranges.set(prefix, keys);
  }

  /** Each key that was read is as it was, or as absent as it was. */
  conditions(): Comparison[] {
    return [...this.pairs].map(([key, pair]) =>
      compare({ key: bytesOf(key) }).modRevision.eq(pair?.modRevision ?? 0),
    );
  }

  /**
   * Nothing in the ranges that were read is younger than the snapshot: no key appeared. (That a key went away shows at the
   * condition of that key.)
   */
  phantomConditions(snapshotRevision: number): Comparison[] {
    return [...this.ranges.keys()].map((prefix) =>
      compare({ prefix }).modRevision.lt(snapshotRevision + 1),
    );
  }

  /** Reads all of it again. */
  refresh(): Op<readonly KeyValue[]>[] {
    const keys = [...this.pairs.keys()].map((key) => op.getAll({ key: bytesOf(key) }));
    const ranges = [...this.ranges.keys()].map((prefix) => op.getAll({ prefix }));
    return [...keys, ...ranges].map(itemsOf);
  }

  /** What {@link refresh} came back with at `revision`. */
  refreshed(revision: number, results: readonly (readonly KeyValue[])[]): Snapshot {
    const keys = [...this.pairs.keys()];
    const pairs = new Map(keys.map((key, at) => [key, results[at]?.[0] ?? null]));
    const prefixes = [...this.ranges.keys()];
    const ranges = new Map(prefixes.map((prefix, at) => [prefix, results[keys.length + at] ?? []]));
    return { revision, pairs, ranges };
  }

  /** The first key that is not as it was read, by a later snapshot. */
  changedIn(snapshot: Snapshot): ByteString | null {
    for (const [key, pair] of [...this.pairs].sort(([a], [b]) => (a < b ? -1 : 1))) {
      const now = snapshot.pairs.get(key);
      if (now !== undefined && now?.modRevision !== pair?.modRevision) return key;
    }
    return null;
  }
}

function itemsOf(ranged: ReturnType<typeof op.getAll>): Op<readonly KeyValue[]> {
  return {
    isRead: true,
    request: ranged.request,
    result: (namespace, response, revision) => ranged.result(namespace, response, revision).items,
  };
}
