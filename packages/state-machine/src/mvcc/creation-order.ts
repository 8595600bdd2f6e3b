/**
 * The keys of long queues in the order of their creation. Every client that joins or leaves a lock or an election reads the oldest
 * or newest keys of its queue, which would otherwise take a scan of all of them. This is a cache: it changes no response.
 */
import { assert, type ByteString } from "@conclave/base";

/** A range with fewer keys is scanned. A cached range is dropped at half of this. */
export const ORDERED_KEYS_MIN = 128;
/** A range with more keys is scanned, in slices. Ordering this many takes about 50 ms. */
const ORDERED_KEYS_MAX = 50_000;
/** Every creation and deletion is compared with each range. Beyond either limit, the least recently used range is dropped. */
const RANGES_MAX = 64;
const TOTAL_KEY_BYTES_MAX = 32 * 1024 * 1024;
const UNREAD_DELETIONS_MAX = 1_024;
/** Bytes of memory for an entry, without the text of its key. */
const ENTRY_BYTES = 64;

export interface Created {
  readonly key: ByteString;
  readonly createRevision: number;
}

/** A selection of keys. A bound of 0 means no bound. */
export interface CreationQuery {
  readonly count: number;
  readonly isDescending: boolean;
  readonly minCreateRevision: number;
  readonly maxCreateRevision: number;
}

interface OrderedRange {
  readonly start: ByteString;
  readonly end: ByteString;
  /** The existing keys of [start, end), the oldest first. */
  readonly entries: Created[];
  sizeBytes: number;
  /** Deletions since the range was last read. */
  deletions: number;
}

export class CreationOrders {
  /** The least recently used first. */
  #ranges: OrderedRange[] = [];

  get isEmpty(): boolean {
    return this.#ranges.length === 0;
  }

  /**
   * The first `query.count` keys of [start, end) within the bounds, and all that share a revision with the last, in key order.
   * @param liveCount how many keys the range has
   * @param list returns those keys; it is called if the range is not cached yet, and may decline with null
   * @returns null if the range has to be scanned
   */
  select(
    start: ByteString,
    end: ByteString,
    liveCount: number,
    query: CreationQuery,
    list: () => Created[] | null,
  ): readonly ByteString[] | null {
    if (liveCount < ORDERED_KEYS_MIN || liveCount > ORDERED_KEYS_MAX) return null;
    const entries = this.#use(start, end, list)?.entries;
    if (entries === undefined) return null;
    assert(entries.length === liveCount, "a cached range has the keys of the index");
    const from = firstFrom(entries, query.minCreateRevision);
    const { maxCreateRevision, isDescending } = query;
    const to = maxCreateRevision === 0 ? entries.length : firstFrom(entries, maxCreateRevision + 1);
    const step = isDescending ? -1 : 1;
    const keys: ByteString[] = [];
    for (let at = isDescending ? to - 1 : from; at >= from && at < to; at += step) {
      const { key, createRevision } = entries[at]!;
      if (keys.length >= query.count && createRevision !== entries[at - step]!.createRevision)
        break;
      keys.push(key);
    }
    return keys.sort();
  }

  onCreated(key: ByteString, createRevision: number): void {
    for (const range of this.#ranges) {
      if (key < range.start || key >= range.end) continue;
      range.entries.splice(firstFrom(range.entries, createRevision + 1), 0, {
        key,
        createRevision,
      });
      range.sizeBytes += key.length + ENTRY_BYTES;
      this.#trim();
    }
  }

  onDeleted(key: ByteString, createRevision: number): void {
    for (const range of this.#ranges) {
      if (key < range.start || key >= range.end) continue;
      const { entries } = range;
      let at = firstFrom(entries, createRevision);
      while (entries[at]!.key !== key) at += 1;
      entries.splice(at, 1);
      range.sizeBytes -= key.length + ENTRY_BYTES;
      // Without a read in between, the deletion of a whole range would move its entries once for each key.
      range.deletions += 1;
      if (entries.length < ORDERED_KEYS_MIN / 2 || range.deletions > UNREAD_DELETIONS_MAX) {
        this.#ranges = this.#ranges.filter((other) => other !== range);
      }
    }
  }

  clear(): void {
    this.#ranges = [];
  }

  #use(start: ByteString, end: ByteString, list: () => Created[] | null): OrderedRange | null {
    let range = this.#ranges.find((each) => each.start === start && each.end === end);
    if (range === undefined) {
      const entries = list()?.sort((a, b) => a.createRevision - b.createRevision);
      if (entries === undefined) return null;
      const sizeBytes = entries.reduce((sum, { key }) => sum + key.length + ENTRY_BYTES, 0);
      range = { start, end, entries, sizeBytes, deletions: 0 };
    }
    range.deletions = 0;
    this.#ranges = [...this.#ranges.filter((other) => other !== range), range];
    this.#trim();
    return range;
  }

  #trim(): void {
    let sizeBytes = this.#ranges.reduce((sum, range) => sum + range.sizeBytes, 0);
    while (sizeBytes > TOTAL_KEY_BYTES_MAX || this.#ranges.length > RANGES_MAX) {
      sizeBytes -= this.#ranges[0]!.sizeBytes;
      this.#ranges = this.#ranges.slice(1);
    }
  }
}

/** The position of the first entry that was created at `revision` or later. */
function firstFrom(entries: readonly Created[], revision: number): number {
  let [low, high] = [0, entries.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (entries[middle]!.createRevision < revision) low = middle + 1;
    else high = middle;
  }
  return low;
}
