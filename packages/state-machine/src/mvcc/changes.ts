import type { ByteString } from "@conclave/base";
import { encodeTombstone, tombstoneBytes } from "./key-value.ts";

/** A change to one key, as reported to watchers. */
export interface Change {
  readonly key: ByteString;
  readonly revision: number;
  /** The new record's slot in the {@link RevisionTable}. Valid until it is compacted. */
  readonly slot: number;
  /**
   * The encoded pair after the change. For a delete, only the key and mod revision. Access may read
   * it from the store, so it is valid only as long as the slot.
   */
  readonly pair: Uint8Array;
  readonly pairBytes: number;
  readonly isDelete: boolean;
  /** A put of a key that did not exist. */
  readonly isCreate: boolean;
  /** Whether the key is on a lease before the change, or after it. */
  readonly isLeased: boolean;
}

/** The changes of one write, in order. Usually an array. */
export interface Changes extends Iterable<Change> {
  readonly length: number;
  /** Requires: `position` is not negative. */
  at(position: number): Change | undefined;
}

/** A deletion in a large write. Its pair is encoded only if it is needed. */
export class DeleteChange implements Change {
  readonly key: ByteString;
  readonly revision: number;
  readonly slot: number;
  readonly isLeased: boolean;

  constructor(key: ByteString, revision: number, slot: number, isLeased: boolean) {
    this.key = key;
    this.revision = revision;
    this.slot = slot;
    this.isLeased = isLeased;
  }

  get pair(): Uint8Array {
    return encodeTombstone(this.key, this.revision);
  }

  get pairBytes(): number {
    return tombstoneBytes(this.key, this.revision);
  }

  get isDelete(): boolean {
    return true;
  }

  get isCreate(): boolean {
    return false;
  }
}

/** The deletions of very many keys. An object for each would take as much memory as its revision. */
export class DeletedKeys implements Changes {
  readonly #keys: readonly ByteString[];
  readonly #revision: number;
  readonly #slots: Uint32Array;
  readonly #areLeased: Uint8Array;

  constructor(keys: readonly ByteString[], revision: number) {
    this.#keys = keys;
    this.#revision = revision;
    this.#slots = new Uint32Array(keys.length);
    this.#areLeased = new Uint8Array(keys.length);
  }

  get length(): number {
    return this.#keys.length;
  }

  set(position: number, slot: number, isLeased: boolean): void {
    this.#slots[position] = slot;
    this.#areLeased[position] = isLeased ? 1 : 0;
  }

  at(position: number): Change | undefined {
    const key = this.#keys[position];
    if (key === undefined) return undefined;
    const isLeased = this.#areLeased[position] === 1;
    return new DeleteChange(key, this.#revision, this.#slots[position]!, isLeased);
  }

  *[Symbol.iterator](): Generator<Change> {
    for (let position = 0; position < this.length; position += 1) yield this.at(position)!;
  }
}

/** The changes of several parts, one after another. */
export class JoinedChanges implements Changes {
  length = 0;
  readonly #parts: Changes[] = [];

  add(part: Changes): void {
    this.#parts.push(part);
    this.length += part.length;
  }

  at(position: number): Change | undefined {
    let left = position;
    for (const part of this.#parts) {
      if (left < part.length) return part.at(left);
      left -= part.length;
    }
    return undefined;
  }

  *[Symbol.iterator](): Generator<Change> {
    for (const part of this.#parts) yield* part;
  }
}
