import { assert } from "@conclave/base";
import { Reader, WatchResponse } from "@conclave/wire";
import { HeaderEncoder, type HeaderFacts } from "../header-encoder.ts";
import type { Change } from "../mvcc/changes.ts";
import { NO_SLOT } from "../mvcc/revision.ts";
import type { MvccStore } from "../mvcc/store.ts";
import { varintSize, writeVarint, writeVarint64 } from "../protobuf.ts";

/** Tags of mvccpb.Event. */
const TAG_TYPE = 0x08;
const TAG_KV = 0x12;
const TAG_PREV_KV = 0x1a;
const TYPE_DELETE = 1;

/** Tags of etcdserverpb.WatchResponse. */
const TAG_WATCH_ID = 0x10;
const TAG_FRAGMENT = 0x38;
const TAG_EVENTS = 0x5a;

/** A client-chosen 64-bit id. A bigint only if it is outside the safe integers. */
export type WatchId = number | bigint;

/** The watch id of responses that belong to no watcher: refused creates and stream-wide progress. */
export const NO_WATCH_ID = -1;

/** A response without events. */
export interface WatchNotice {
  readonly watchId: WatchId;
  readonly revision: number;
  readonly created?: boolean;
  readonly canceled?: boolean;
  readonly compactRevision?: number;
  readonly cancelReason?: string;
}

/** Maximum size of a response excluding its events: a 44-byte header, the id and the fragment flag. */
const HEAD_BYTES_MAX = 64;

/** The pairs of a batch with more events would fill the cache, and evict everything else. */
const CACHED_EVENTS_MAX = 16_384;

type EventSource = Pick<Change, "pair" | "pairBytes" | "isDelete" | "slot">;

/**
 * The events of one response. They are encoded once, however many watchers receive them. Pairs are
 * read only when they are encoded, so the size is known before. Encode them in the turn in which
 * they were added, because the compaction sweep may remove them later.
 */
export class EventBatch {
  readonly #mvcc: MvccStore;
  /** Otherwise it only counts their size, and cannot be encoded. */
  readonly #keepsEvents: boolean;
  /** A number is the slot of a stored event. An object for each would take several times as much. */
  readonly #events: (EventSource | number)[] = [];
  /** Null until an event in the batch has a previous pair. */
  #prevSlots: number[] | null = null;
  #encoded: Uint8Array | null = null;
  /** The encoded size of the events in a response. */
  sizeBytes = 0;
  #earlierBytes = 0;

  constructor(mvcc: MvccStore, options?: { readonly keepsEvents: boolean }) {
    this.#mvcc = mvcc;
    this.#keepsEvents = options?.keepsEvents ?? true;
  }

  /** The size of the events since {@link beginRevision}. */
  get lastRevisionBytes(): number {
    return this.sizeBytes - this.#earlierBytes;
  }

  beginRevision(): void {
    this.#earlierBytes = this.sizeBytes;
  }

  get isEncoded(): boolean {
    return this.#encoded !== null;
  }

  get count(): number {
    return this.#events.length;
  }

  /** Requires: {@link bytes} has not been read yet. */
  add(event: EventSource, prevSlot: number): void {
    this.#add(event, event.pairBytes, event.isDelete, prevSlot);
  }

  /** Like {@link add}, for the change that is stored at a slot. */
  addStored(slot: number, isDelete: boolean, prevSlot: number): void {
    this.#add(slot, this.#mvcc.pairBytesAt(slot), isDelete, prevSlot);
  }

  #add(event: EventSource | number, pairBytes: number, isDelete: boolean, prevSlot: number): void {
    this.sizeBytes += fieldSize(this.#sizeOf(pairBytes, isDelete, prevSlot));
    if (!this.#keepsEvents) return;
    if (prevSlot !== NO_SLOT) this.#prevSlots ??= this.#events.map(() => NO_SLOT);
    this.#events.push(event);
    this.#prevSlots?.push(prevSlot);
  }

  /** The size of an event, without its tag and length. */
  #sizeOf(pairBytes: number, isDelete: boolean, prevSlot: number): number {
    const size = fieldSize(pairBytes) + (isDelete ? 2 : 0);
    return prevSlot === NO_SLOT ? size : size + fieldSize(this.#mvcc.pairBytesAt(prevSlot));
  }

  /** All events, encoded as the `events` fields of a WatchResponse. The result is shared, and must not be modified. */
  get bytes(): Uint8Array {
    this.#encoded ??= this.#encode();
    return this.#encoded;
  }

  #encode(): Uint8Array {
    const target = Buffer.allocUnsafe(this.sizeBytes);
    let at = 0;
    for (let event = 0; event < this.count; event += 1) at = this.#write(target, at, event);
    assert(at === target.length, "encoded events differ from their computed size");
    return target;
  }

  /**
   * Divides the events into fragments, so that only one with a single event can reach `bytesMax`.
   */
  fragmentSizes(bytesMax: number): number[] {
    if (this.sizeBytes < bytesMax) return [this.sizeBytes];
    const sizes: number[] = [];
    const reader = new Reader(this.bytes);
    let size = 0;
    for (let event = 0; event < this.count; event += 1) {
      const eventBytes = passField(reader);
      if (size > 0 && size + eventBytes >= bytesMax) {
        sizes.push(size);
        size = 0;
      }
      size += eventBytes;
    }
    sizes.push(size);
    return sizes;
  }

  /** Writes one event. @returns the end offset */
  #write(target: Buffer, start: number, event: number): number {
    const source = this.#events[event]!;
    const isStored = typeof source === "number";
    const pair = isStored ? this.#pairAt(source) : source.pair;
    const isDelete = isStored ? this.#mvcc.index.revisions.isTombstone(source) : source.isDelete;
    const prevSlot = this.#prevSlots?.[event] ?? NO_SLOT;
    target[start] = TAG_EVENTS;
    let at = writeVarint(target, start + 1, this.#sizeOf(pair.length, isDelete, prevSlot));
    if (isDelete) {
      target[at] = TAG_TYPE;
      target[at + 1] = TYPE_DELETE;
      at += 2;
    }
    at = writeBytes(target, at, TAG_KV, pair);
    if (prevSlot === NO_SLOT) return at;
    return writeBytes(target, at, TAG_PREV_KV, this.#pairAt(prevSlot));
  }

  #pairAt(slot: number): Uint8Array {
    const areMany = this.count > CACHED_EVENTS_MAX;
    return areMany ? this.#mvcc.peekPairAt(slot) : this.#mvcc.pairAt(slot);
  }
}

/** @returns the size of the field */
function passField(reader: Reader): number {
  const start = reader.position;
  reader.tag();
  reader.passBytes();
  return reader.position - start;
}

/** Bytes of a field with a tag of one byte. */
function fieldSize(length: number): number {
  return 1 + varintSize(length) + length;
}

/** Encodes responses. The header of a revision is encoded once for all responses at that revision. */
export class WatchResponseEncoder {
  readonly #header: () => HeaderFacts;
  readonly #headers: HeaderEncoder;
  readonly #head = Buffer.alloc(HEAD_BYTES_MAX);

  constructor(header: () => HeaderFacts) {
    this.#header = header;
    this.#headers = new HeaderEncoder(header);
  }

  notice(notice: WatchNotice): Uint8Array {
    const { revision, watchId, ...fields } = notice;
    const header = { ...this.#header(), revision };
    if (typeof watchId === "number") return WatchResponse.encode({ header, watchId, ...fields });
    const id = Buffer.alloc(11);
    id[0] = TAG_WATCH_ID;
    const end = writeVarint64(id, 1, watchId);
    // Protobuf fields may appear in any order.
    return Buffer.concat([WatchResponse.encode({ header, ...fields }), id.subarray(0, end)]);
  }

  /** The part of a response before its events, valid until the next call. `isFragment` means that more of the same revision follows. */
  head(watchId: WatchId, revision: number, isFragment = false): Uint8Array {
    const head = this.#head;
    const header = this.#headers.fieldAt(revision);
    head.set(header);
    let at = header.length;
    if (watchId !== 0) {
      head[at] = TAG_WATCH_ID;
      at = writeVarint64(head, at + 1, BigInt(watchId));
    }
    if (isFragment) {
      head[at] = TAG_FRAGMENT;
      head[at + 1] = 1;
      at += 2;
    }
    return head.subarray(0, at);
  }
}

function writeBytes(target: Buffer, start: number, tag: number, bytes: Uint8Array): number {
  target[start] = tag;
  const at = writeVarint(target, start + 1, bytes.length);
  target.set(bytes, at);
  return at + bytes.length;
}
