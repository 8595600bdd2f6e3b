import { assert } from "@conclave/base";
import { EventType, type Event as WireEvent, type KeyValue as WireKeyValue } from "@conclave/wire";
import { AsyncReader } from "../../support/async/async-reader.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import { KeyValue } from "../kv/key-value.ts";
import type { Namespace } from "../kv/keys.ts";
import { invalidValueError } from "../kv/value-codec.ts";
import type { Snapshot } from "./snapshot-reader.ts";

/**
 * The changes to a mirror since the previous batch. Applying all batches to an empty map reproduces the mirror.
 *
 * @example
 * ```ts
 * const prices = new Map<string, number>(); // kept up to date from batches
 * await client.kv.put("prices/tea", "3");
 * await using mirror = await client.mirror("prices/", ({ text }) => Number(text));
 * for await (const { puts, deletes, invalid, revision, resync } of mirror.changes()) {
 *   for (const key of deletes) prices.delete(key);
 *   for (const [key, price] of puts) prices.set(key, price);
 *   for (const error of invalid.values()) console.log(error.message);
 *   console.log(`${prices.size} prices as of ${revision}`, resync ? "reloaded" : "changed");
 *   break;
 * }
 * ```
 */
export interface MirrorBatch<T> {
  /** The keys that were written, with their current values. */
  readonly puts: ReadonlyMap<string, T>;
  /** The keys that were deleted. May include keys that never appeared in `puts`. */
  readonly deletes: ReadonlySet<string>;
  /** The keys that were written with an invalid value, with their errors. The mirror keeps their last valid value, if any. */
  readonly invalid: ReadonlyMap<string, ConclaveError>;
  /** The store revision that the mirror reflects after this batch. */
  readonly revision: number;
  /**
   * Whether the range was loaded in full, either initially or because the watch could not be resumed. `puts` and `deletes` then contain the
   * net difference, and intermediate changes are unknown.
   */
  readonly resync: boolean;
}

/** The changes that a reader has not consumed yet, merged so that each key appears at most once. */
class PendingBatch<T> implements MirrorBatch<T> {
  readonly puts = new Map<string, T>();
  readonly deletes = new Set<string>();
  readonly invalid = new Map<string, ConclaveError>();
  revision = 0;
  resync = false;

  merge(batch: MirrorBatch<T>): void {
    for (const key of batch.deletes) {
      this.puts.delete(key);
      this.invalid.delete(key);
      this.deletes.add(key);
    }
    for (const [key, value] of batch.puts) {
      this.deletes.delete(key);
      this.invalid.delete(key);
      this.puts.set(key, value);
    }
    for (const [key, error] of batch.invalid) this.invalid.set(key, error);
    this.revision = batch.revision;
    this.resync ||= batch.resync;
  }
}

/** One reader of a mirror's changes. Unread batches are merged, so it buffers at most one change per key. */
export class BatchReader<T> extends AsyncReader<MirrorBatch<T>> {
  #pending: PendingBatch<T> | null = null;

  /** `onLeft` is called when the reader stops. */
  constructor(onLeft: (reader: BatchReader<T>) => void) {
    const take = () => {
      const value = this.#pending;
      this.#pending = null;
      return value && ({ done: false, value } as const);
    };
    super(take, () => {
      this.#pending = null;
      onLeft(this);
    });
  }

  push(batch: MirrorBatch<T>): void {
    this.#pending ??= new PendingBatch();
    this.#pending.merge(batch);
    this.wake();
  }
}

/** How an invalid value is handled. */
export type InvalidPolicy = "keep-last" | "throw";

/** Pending changes, which are applied atomically. Null marks a deleted key. */
interface Changes<T> {
  readonly values: Map<string, { readonly value: T } | null>;
  readonly modRevisions: Map<string, number | null>;
  readonly invalid: Map<string, ConclaveError>;
}

/**
 * The mirrored data. It advances by whole store revisions, so all synchronous reads see the same revision.
 *
 * Invariants: `modRevisions` has every key of the range as of `revision`; `entries` has those that have had a valid value; `revision`
 * decreases only with a snapshot of another store.
 */
export class MirrorState<T> {
  readonly entries = new Map<string, T>();
  /** Keys whose current value is invalid. */
  readonly invalid = new Map<string, ConclaveError>();
  readonly #modRevisions = new Map<string, number>();
  readonly #namespace: Namespace;
  readonly #decode: (pair: KeyValue) => T;
  readonly #policy: InvalidPolicy;
  #revision = 0;

  constructor(namespace: Namespace, decode: (pair: KeyValue) => T, policy: InvalidPolicy) {
    this.#namespace = namespace;
    this.#decode = decode;
    this.#policy = policy;
  }

  get revision(): number {
    return this.#revision;
  }

  /** The number of keys in the range, including invalid ones. */
  get keyCount(): number {
    return this.#modRevisions.size;
  }

  /**
   * Advances to a snapshot. Keys that are missing from it were deleted (failure mode 11).
   * @param isSameStore the snapshot's revisions continue those seen so far, so an equal mod revision means an equal value
   */
  applySnapshot(snapshot: Snapshot, isSameStore: boolean): MirrorBatch<T> {
    assert(
      !isSameStore || snapshot.revision >= this.#revision,
      "the store's revision must not decrease",
    );
    const changes = noChanges<T>();
    const present = new Set<string>();
    for (const pair of snapshot.pairs) {
      const id = keyId(this.#namespace.strip(pair.key));
      present.add(id);
      if (!isSameStore || this.#modRevisions.get(id) !== pair.modRevision) {
        this.#put(changes, id, pair);
      }
    }
    for (const id of this.#modRevisions.keys()) {
      if (!present.has(id)) remove(changes, id);
    }
    return this.#commit(changes, snapshot.revision, true);
  }

  /** Applies events, which must be in order and cover whole revisions. @returns null if all of them were already applied */
  applyEvents(events: readonly WireEvent[]): MirrorBatch<T> | null {
    const changes = noChanges<T>();
    let revision = this.#revision;
    for (const { type, kv } of events) {
      if (kv === null || kv.modRevision <= this.#revision) continue;
      const id = keyId(this.#namespace.strip(kv.key));
      if (type === EventType.DELETE) remove(changes, id);
      else this.#put(changes, id, kv);
      revision = kv.modRevision;
    }
    return revision === this.#revision ? null : this.#commit(changes, revision, false);
  }

  /** Records that a read found the range unchanged at `revision`. */
  confirm(revision: number): void {
    this.#revision = Math.max(this.#revision, revision);
  }

  #put(changes: Changes<T>, id: string, wire: WireKeyValue): void {
    changes.modRevisions.set(id, wire.modRevision);
    changes.invalid.delete(id);
    // Exact copies: a mirror keeps many pairs for a long time, so they must not share any buffer.
    const pair = new KeyValue(this.#namespace, {
      ...wire,
      key: new Uint8Array(wire.key),
      value: new Uint8Array(wire.value),
    });
    try {
      if (id.startsWith(NON_UTF8_PREFIX))
        throw invalidValueError(pair.keyText, "the key is not UTF-8");
      changes.values.set(id, { value: this.#decode(pair) });
    } catch (error) {
      if (this.#policy === "throw" || !(error instanceof ConclaveError)) throw error;
      changes.invalid.set(id, error);
    }
  }

  #commit(changes: Changes<T>, revision: number, resync: boolean): MirrorBatch<T> {
    const puts = new Map<string, T>();
    const deletes = new Set<string>();
    for (const [id, modRevision] of changes.modRevisions) {
      this.invalid.delete(id);
      if (modRevision === null) this.#modRevisions.delete(id);
      else this.#modRevisions.set(id, modRevision);
    }
    for (const [id, written] of changes.values) {
      if (written !== null) {
        this.entries.set(id, written.value);
        puts.set(id, written.value);
      } else if (this.entries.delete(id)) {
        deletes.add(id);
      }
    }
    for (const [id, error] of changes.invalid) this.invalid.set(id, error);
    this.#revision = revision;
    return { puts, deletes, invalid: changes.invalid, revision, resync };
  }
}

function noChanges<T>(): Changes<T> {
  return { values: new Map(), modRevisions: new Map(), invalid: new Map() };
}

function remove<T>(changes: Changes<T>, id: string): void {
  changes.values.set(id, null);
  changes.modRevisions.set(id, null);
  changes.invalid.delete(id);
}

const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** The prefix of the id of a key that is not UTF-8. No UTF-8 decodes to a lone surrogate, so it cannot collide with another key. */
const NON_UTF8_PREFIX = "\ud800";

/** The key as a string, or a unique substitute if it is not valid UTF-8. */
function keyId(key: Uint8Array): string {
  try {
    return decoder.decode(key);
  } catch {
    return NON_UTF8_PREFIX + key.join();
  }
}
