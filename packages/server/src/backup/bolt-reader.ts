import type { BackupReader, FileBytes, RecordPlaceVisitor } from "./backup-reader.ts";
import {
  type BoltMeta,
  BUCKET_BYTES,
  BUCKET_FLAG,
  decodeMetaPage,
  ELEMENT_BYTES,
  FREELIST_COUNT_MAX,
  PAGE_HEADER_BYTES,
  PageType,
  readCount,
  readPageHeader,
} from "./bolt-format.ts";
import { KeyOrder } from "./key-order.ts";
import { SnapshotDamage } from "./snapshot-damage.ts";

/** Range of page sizes on the systems that etcd supports. The second meta page starts after one page. Bytes. */
const PAGE_BYTES_MIN = 1024;
const PAGE_BYTES_MAX = 64 * 1024;
const META_BYTES = 80;
/** Far above the largest value. Keeps a damaged page from exhausting memory. Bytes. */
const OVERFLOW_BYTES_MAX = 512 * 1024 * 1024;
/** More levels than any tree of bbolt can have. */
const DEPTH_MAX = 64;

/**
 * Reads and validates an untrusted bbolt file: each page must match its reference and be used once, and keys must be in order. Uses memory
 * for one page per level, and one bit per page of the file.
 */
export class BoltReader implements BackupReader {
  readonly #file: FileBytes;
  readonly #meta: BoltMeta;
  readonly #buckets = new Map<string, Buffer>();
  readonly #seen: Uint8Array;
  #pagesSeen = 0;

  /** @throws SnapshotDamage */
  constructor(file: FileBytes) {
    this.#file = file;
    this.#meta = findMeta(file);
    const { pageBytes, pageCount, rootPage } = this.#meta;
    if (pageCount * pageBytes > file.sizeBytes) {
      const expected = `expected ${pageCount * pageBytes} bytes, got ${file.sizeBytes}`;
      throw new SnapshotDamage(`the file is truncated: ${expected}`);
    }
    this.#seen = new Uint8Array(Math.ceil(pageCount / 8));
    this.#markSeen(0, 2);
    for (const page of this.#leaves(rootPage, 0, null)) {
      for (const [name, value, flags] of leafElements(page, "the root")) {
        const isBucket = flags === BUCKET_FLAG && value.length >= BUCKET_BYTES;
        if (!isBucket)
          throw new SnapshotDamage("the root page contains an entry that is not a bucket");
        this.#buckets.set(name.toString(), Buffer.from(value));
      }
    }
  }

  get buckets(): readonly string[] {
    return [...this.#buckets.keys()];
  }

  *visit(name: string, visit: RecordPlaceVisitor): Generator<void> {
    const bucket = this.#buckets.get(name);
    if (bucket === undefined) return;
    const root = readCount(bucket, 0);
    const leaves = root === 0 ? [bucket.subarray(BUCKET_BYTES)] : this.#leaves(root, 0, null);
    const order = new KeyOrder(name);
    for (const page of leaves) {
      const count = elementCount(page, `a page of bucket ${name}`);
      for (let at = PAGE_HEADER_BYTES, index = 0; index < count; index += 1, at += ELEMENT_BYTES) {
        const key = at + page.readUInt32LE(at + 4);
        const value = key + page.readUInt32LE(at + 8);
        const end = value + page.readUInt32LE(at + 12);
        if (end > page.length)
          throw new SnapshotDamage(`a record of bucket ${name} extends beyond its page`);
        if (page.readUInt32LE(at) !== 0)
          throw new SnapshotDamage(`bucket ${name} contains entries that are not records`);
        order.check(page, key, value);
        visit(page, key, value, end);
      }
      yield;
    }
  }

  /** The last key of a bucket, found without reading the others. Null: it is empty. */
  lastKey(name: string): Buffer | null {
    const bucket = this.#buckets.get(name);
    if (bucket === undefined) return null;
    const root = readCount(bucket, 0);
    let page = root === 0 ? bucket.subarray(BUCKET_BYTES) : this.#page(root);
    while (readPageHeader(page).type === PageType.branch) {
      const [, child] = [...branchElements(page, `bucket ${name}`)].at(-1)!;
      page = this.#page(child);
    }
    return [...leafElements(page, `bucket ${name}`)].at(-1)?.[0] ?? null;
  }

  /** Checks that each page is either in exactly one tree or free. */
  checkRest(): void {
    const { freelistPage, pageCount } = this.#meta;
    if (freelistPage === null) return;
    for (const id of this.#freePages(freelistPage)) this.#markSeen(id, 1);
    if (this.#pagesSeen !== pageCount) {
      throw new SnapshotDamage(`${pageCount - this.#pagesSeen} pages are neither used nor free`);
    }
  }

  /** Yields the leaves of a tree in order. `from` is the page's key in its parent. */
  *#leaves(id: number, depth: number, from: Buffer | null): Generator<Buffer> {
    const page = this.#page(id);
    const { type, elements } = readPageHeader(page);
    const place = `page ${id}`;
    if (type === PageType.leaf) {
      const [first] = elements === 0 ? [] : leafElements(page, place);
      if (first !== undefined && from !== null && from.compare(first[0]) > 0) {
        throw new SnapshotDamage(`${place} begins with a key below the one in its parent page`);
      }
      yield page;
      return;
    }
    if (type !== PageType.branch || depth === DEPTH_MAX) {
      throw new SnapshotDamage(`${place} is not a tree page`);
    }
    const children = [...branchElements(page, place)];
    for (const [key, child] of children) {
      yield* this.#leaves(child, depth + 1, key);
    }
  }

  /** A page with its overflow. */
  #page(id: number): Buffer {
    const { pageBytes, pageCount } = this.#meta;
    if (id < 2 || id >= pageCount) throw new SnapshotDamage(`page ${id} does not exist`);
    const first = this.#file.read(id * pageBytes, pageBytes);
    const { id: ownId, overflow } = readPageHeader(first);
    const isTooLong = id + overflow >= pageCount || overflow * pageBytes > OVERFLOW_BYTES_MAX;
    if (ownId !== id || isTooLong) throw new SnapshotDamage(`page ${id} is damaged`);
    this.#markSeen(id, 1 + overflow);
    return overflow === 0 ? first : this.#file.read(id * pageBytes, (1 + overflow) * pageBytes);
  }

  #markSeen(id: number, count: number): void {
    for (let page = id; page < id + count; page += 1) {
      const [byte, bit] = [page >>> 3, 1 << (page & 7)];
      const before = this.#seen[byte] ?? 0xff;
      if ((before & bit) !== 0) throw new SnapshotDamage(`page ${page} is used twice`);
      this.#seen[byte] = before | bit;
    }
    this.#pagesSeen += count;
  }

  *#freePages(id: number): Generator<number> {
    const page = this.#page(id);
    const { type, elements } = readPageHeader(page);
    const isLong = elements === FREELIST_COUNT_MAX;
    const from = PAGE_HEADER_BYTES + (isLong ? 8 : 0);
    const count = isLong ? readCount(page, PAGE_HEADER_BYTES) : elements;
    if (type !== PageType.freelist || from + 8 * count > page.length) {
      throw new SnapshotDamage(`page ${id} is not a freelist page`);
    }
    for (let index = 0; index < count; index += 1) yield readCount(page, from + 8 * index);
  }
}

type Element = readonly [key: Buffer, value: Buffer, flags: number];

function* leafElements(page: Buffer, place: string): Generator<Element> {
  const count = elementCount(page, place);
  for (let index = 0; index < count; index += 1) {
    const at = PAGE_HEADER_BYTES + index * ELEMENT_BYTES;
    const key = at + page.readUInt32LE(at + 4);
    const value = key + page.readUInt32LE(at + 8);
    const end = value + page.readUInt32LE(at + 12);
    if (end > page.length)
      throw new SnapshotDamage(`${place} has an element that is out of bounds`);
    yield [page.subarray(key, value), page.subarray(value, end), page.readUInt32LE(at)];
  }
}

function* branchElements(page: Buffer, place: string): Generator<readonly [Buffer, number]> {
  const count = elementCount(page, place);
  for (let index = 0; index < count; index += 1) {
    const at = PAGE_HEADER_BYTES + index * ELEMENT_BYTES;
    const key = at + page.readUInt32LE(at);
    const end = key + page.readUInt32LE(at + 4);
    if (end > page.length)
      throw new SnapshotDamage(`${place} has an element that is out of bounds`);
    yield [Buffer.from(page.subarray(key, end)), readCount(page, at + 8)];
  }
}

function elementCount(page: Buffer, place: string): number {
  const count = page.length < PAGE_HEADER_BYTES ? -1 : readPageHeader(page).elements;
  if (count >= 0 && PAGE_HEADER_BYTES + count * ELEMENT_BYTES <= page.length) return count;
  throw new SnapshotDamage(`${place} is damaged`);
}

/** Returns the valid meta page with the latest transaction. */
function findMeta(file: FileBytes): BoltMeta {
  const first = metaAt(file, 0);
  let second = first === null ? null : metaAt(file, first.pageBytes);
  for (let at = PAGE_BYTES_MIN; first === null && second === null && at <= PAGE_BYTES_MAX; at *= 2)
    second = metaAt(file, at);
  const newest = [first, second]
    .filter((meta) => meta !== null)
    .sort((a, b) => b.transaction - a.transaction)[0];
  if (newest !== undefined) return newest;
  throw new SnapshotDamage(
    "the file is not a snapshot of etcd or Conclave, or its beginning is damaged",
  );
}

function metaAt(file: FileBytes, offset: number): BoltMeta | null {
  if (offset + META_BYTES > file.sizeBytes) return null;
  const meta = decodeMetaPage(file.read(offset, META_BYTES));
  const isPossible =
    meta !== null && meta.pageBytes >= PAGE_BYTES_MIN && meta.pageBytes <= PAGE_BYTES_MAX;
  return isPossible ? meta : null;
}
