import { assert } from "@conclave/base";
import { GrowableBuffer } from "../storage/growable-buffer.ts";
import {
  BUCKET_BYTES,
  BUCKET_FLAG,
  ELEMENT_BYTES,
  encodeMetaPage,
  FREELIST_COUNT_MAX,
  PAGE_HEADER_BYTES,
  PageType,
  writeCount,
  writePageHeader,
} from "./bolt-format.ts";
import { KeyOrder } from "./key-order.ts";

export const PAGE_BYTES = 4096;
/** Size of the leaf that lists all buckets and contains the inline ones. Pages. */
const ROOT_PAGES = 8;
const META_PAGES = 2;
/** A bucket up to this size is stored inside the root; bbolt does the same. */
const INLINE_BYTES_MAX = PAGE_BYTES / 4;
/**
 * A node is written when it reaches this size. Its last page is half empty on average, so with bbolt's single-page nodes a quarter of the
 * file could be wasted.
 */
const NODE_BYTES = 64 * 1024;
/** bbolt's limit. Bytes. */
export const KEY_BYTES_MAX = 32 * 1024;
/** Longest key of most buckets. Far below a node, so that each level of a tree is much smaller than the one under it. Bytes. */
const KEY_BYTES_USUAL = 512;
assert(100 * KEY_BYTES_USUAL <= NODE_BYTES, "a node must hold many keys");

const NODE_BYTES_MIN = 4 * (ELEMENT_BYTES + KEY_BYTES_USUAL);
/** The unused space before the freelist is emitted in chunks of this many pages. */
const PIECE_PAGES = 16;

const NO_BYTES: Uint8Array = Buffer.alloc(0);

/** Upper bounds for the contents of a bucket. */
export interface BucketSize {
  readonly records: number;
  /** Keys and values. */
  readonly bytes: number;
  /** Longest key. Default: 512. */
  readonly keyBytesMax?: number;
}

/** An upper bound of the pages that a bucket needs, for any distribution of record sizes. */
export function pagesFor(
  { records, bytes, keyBytesMax = 0 }: BucketSize,
  nodeBytes = NODE_BYTES,
): number {
  assert(nodeBytes >= NODE_BYTES_MIN, "a node must have room for several children");
  assert(PAGE_HEADER_BYTES + ELEMENT_BYTES + keyBytesMax < nodeBytes, "a key must not fill a node");
  let content = bytes + records * ELEMENT_BYTES;
  let pages = 0;
  let nodesMax = Number.POSITIVE_INFINITY;
  for (;;) {
    // Every node but the last has at least `nodeBytes`, including its header, and each may leave most of a page empty.
    const nodes = Math.min(nodesMax, Math.floor(content / (nodeBytes - PAGE_HEADER_BYTES)) + 1);
    pages += nodes + Math.ceil((content + nodes * PAGE_HEADER_BYTES) / PAGE_BYTES);
    if (nodes === 1) return pages;
    content = nodes * (ELEMENT_BYTES + Math.max(KEY_BYTES_USUAL, keyBytesMax));
    // A branch takes at least two children, even if two of the longest keys exceed a node.
    nodesMax = Math.ceil(nodes / 2);
  }
}

/**
 * Writes a bbolt file sequentially. The meta pages come first and contain the root page and the page count, so both are fixed in advance:
 * the caller gives an upper bound of the pages it needs, the root comes last, and unused pages go on the freelist. Uses memory for one node
 * per level of one tree.
 *
 * Buckets are written one at a time, in any order. Their keys must be strictly ascending.
 */
export class BoltWriter {
  readonly pageCount: number;
  readonly #write: (bytes: Uint8Array) => void;
  readonly #nodeBytes: number;
  readonly #freelistPage: number;
  readonly #rootPage: number;
  readonly #buckets = new Map<string, Buffer>();
  #bucket: string | null = null;
  #order = new KeyOrder("");
  /** The open nodes of the current bucket, leaf first. */
  #levels: Node[] = [];
  #nextPage = META_PAGES;

  constructor(options: {
    /** Pages that all buckets together need at most: the sum of {@link pagesFor}. */
    readonly pages: number;
    /** Receives the file in chunks, except the part that {@link end} yields. Takes ownership of each chunk. */
    readonly write: (bytes: Uint8Array) => void;
    /** Default 64 KiB. */
    readonly nodeBytes?: number;
  }) {
    const { pages, write, nodeBytes = NODE_BYTES } = options;
    this.#write = write;
    this.#nodeBytes = nodeBytes;
    this.#freelistPage = META_PAGES + pages;
    this.#rootPage = this.#freelistPage + freelistPagesFor(pages);
    this.pageCount = this.#rootPage + ROOT_PAGES;
    const { pageCount } = this;
    for (const id of [0, 1]) {
      const [rootPage, freelistPage] = [this.#rootPage, this.#freelistPage];
      const meta = { pageBytes: PAGE_BYTES, rootPage, freelistPage, pageCount, transaction: id };
      write(encodeMetaPage(id, meta));
    }
  }

  get sizeBytes(): number {
    return this.pageCount * PAGE_BYTES;
  }

  beginBucket(name: string): void {
    assert(this.#bucket === null, "the previous bucket must be ended first");
    assert(!this.#buckets.has(name), "a bucket must be written only once");
    this.#bucket = name;
    this.#order = new KeyOrder(name);
    this.#levels = [new Node(PageType.leaf, this.#nodeBytes)];
  }

  /** The value is `source[from, to)`. Both are copied. */
  put(key: Uint8Array, source: Uint8Array, from = 0, to = source.length): void {
    assert(this.#bucket !== null, "put requires an open bucket");
    assert(key.length > 0 && key.length <= KEY_BYTES_MAX, "a key must be 1 byte to 32 KiB long");
    this.#order.check(key, 0, key.length);
    const leaf = this.#levels[0]!;
    leaf.add(key, 0, source, from, to);
    if (leaf.sizeBytes >= this.#nodeBytes) this.#flush(0);
  }

  endBucket(): void {
    assert(this.#bucket !== null, "endBucket requires an open bucket");
    this.#buckets.set(this.#bucket, this.#finishTree());
    this.#bucket = null;
  }

  /** Yields the rest of the file in chunks, because the unused space may be large. */
  *end(): Generator<Uint8Array> {
    assert(this.#bucket === null, "the last bucket must be ended first");
    for (let id = this.#nextPage; id < this.#freelistPage; id += PIECE_PAGES) {
      yield Buffer.alloc(Math.min(PIECE_PAGES, this.#freelistPage - id) * PAGE_BYTES);
    }
    yield* this.#freelist();
    const root = new Node(PageType.leaf, PAGE_BYTES);
    const names = [...this.#buckets.keys()].map((name) => Buffer.from(name));
    for (const name of names.sort(Buffer.compare)) {
      root.add(name, BUCKET_FLAG, this.#buckets.get(name.toString())!);
    }
    assert(root.sizeBytes <= ROOT_PAGES * PAGE_BYTES, "the inline buckets must fit in the root");
    yield root.encode(this.#rootPage, ROOT_PAGES);
  }

  /** Writes a node and adds it to its parent, which is flushed in turn if it is full. */
  #flush(level: number): void {
    const node = this.#levels[level]!;
    const [firstKey, id] = [Buffer.from(node.firstKey), this.#writeNode(node)];
    node.clear();
    const above = level + 1;
    if (above === this.#levels.length) {
      this.#levels.push(new Node(PageType.branch, this.#nodeBytes));
    }
    const parent = this.#levels[above]!;
    parent.add(firstKey, id);
    if (parent.sizeBytes >= this.#nodeBytes) this.#flush(above);
  }

  #writeNode(node: Node): number {
    const id = this.#nextPage;
    const pages = Math.ceil(node.sizeBytes / PAGE_BYTES);
    if (id + pages > this.#freelistPage) {
      throw new RangeError("the buckets need more pages than were reserved");
    }
    this.#nextPage += pages;
    this.#write(node.encode(id, pages));
    return id;
  }

  /** @returns the value of the bucket in the root */
  #finishTree(): Buffer {
    const bucket = Buffer.alloc(BUCKET_BYTES);
    const [leaf] = this.#levels;
    if (this.#levels.length === 1 && leaf!.sizeBytes <= INLINE_BYTES_MAX) {
      return Buffer.concat([bucket, leaf!.encode(0)]);
    }
    // Flushing a level can add a level, so the length is read in each iteration.
    for (let level = 0; level < this.#levels.length - 1; level += 1) {
      if (this.#levels[level]!.count > 0) this.#flush(level);
    }
    const top = this.#levels.at(-1)!;
    writeCount(bucket, top.onlyChild ?? this.#writeNode(top), 0);
    return bucket;
  }

  *#freelist(): Generator<Uint8Array> {
    const pages = this.#rootPage - this.#freelistPage;
    const count = this.#freelistPage - this.#nextPage;
    const isLong = count >= FREELIST_COUNT_MAX;
    const elements = isLong ? FREELIST_COUNT_MAX : count;
    const [id, overflow] = [this.#freelistPage, pages - 1];
    let at = PAGE_HEADER_BYTES;
    let free = this.#nextPage;
    for (let page = 0; page < pages; page += 1, at = 0) {
      const piece = Buffer.alloc(PAGE_BYTES);
      if (page === 0) {
        writePageHeader(piece, { id, type: PageType.freelist, elements, overflow });
        if (isLong) writeCount(piece, count, at);
        if (isLong) at += 8;
      }
      for (; at < PAGE_BYTES && free < this.#freelistPage; at += 8, free += 1) {
        writeCount(piece, free, at);
      }
      yield piece;
    }
  }
}

function freelistPagesFor(pages: number): number {
  return Math.ceil((PAGE_HEADER_BYTES + 8 * (pages + 1)) / PAGE_BYTES);
}

/** A page under construction, including its overflow pages. */
class Node {
  readonly #type: PageType;
  /** Keys and values, one after another. */
  readonly #content: GrowableBuffer;
  /** The first {@link count} items of these arrays are in use. They keep their size for reuse. */
  readonly #keyBytes: number[] = [];
  readonly #valueBytes: number[] = [];
  /** For each element: its flags in a leaf, its child page in a branch. */
  readonly #marks: number[] = [];
  #count = 0;

  constructor(type: PageType, sizeBytes: number) {
    this.#type = type;
    this.#content = new GrowableBuffer(sizeBytes);
  }

  get count(): number {
    return this.#count;
  }

  get sizeBytes(): number {
    return PAGE_HEADER_BYTES + this.count * ELEMENT_BYTES + this.#content.length;
  }

  /** Valid until the next change. */
  get firstKey(): Uint8Array {
    return this.#content.bytes.subarray(0, this.#keyBytes[0]);
  }

  /** The child of a branch with one element, which makes the branch redundant; otherwise null. */
  get onlyChild(): number | null {
    return this.#type === PageType.branch && this.count === 1 ? this.#marks[0]! : null;
  }

  add(key: Uint8Array, mark: number, source = NO_BYTES, from = 0, to = source.length): void {
    this.#content.add(key);
    this.#content.add(source, from, to);
    const index = this.#count;
    this.#keyBytes[index] = key.length;
    this.#valueBytes[index] = to - from;
    this.#marks[index] = mark;
    this.#count = index + 1;
  }

  clear(): void {
    this.#content.clear();
    this.#count = 0;
  }

  /** @param pages 0 for an inline bucket, which is not padded */
  encode(id: number, pages = 0): Buffer {
    const { count, sizeBytes } = this;
    const target = Buffer.allocUnsafeSlow(pages === 0 ? sizeBytes : pages * PAGE_BYTES);
    const overflow = Math.max(0, pages - 1);
    writePageHeader(target, { id, type: this.#type, elements: count, overflow });
    const words = new DataView(target.buffer);
    let element = PAGE_HEADER_BYTES;
    let at = PAGE_HEADER_BYTES + count * ELEMENT_BYTES;
    target.set(this.#content.bytes, at);
    for (let index = 0; index < count; index += 1, element += ELEMENT_BYTES) {
      const keyBytes = this.#keyBytes[index]!;
      const valueBytes = this.#valueBytes[index]!;
      const mark = this.#marks[index]!;
      if (this.#type === PageType.leaf) {
        words.setUint32(element, mark, true);
        words.setUint32(element + 4, at - element, true);
        words.setUint32(element + 8, keyBytes, true);
        words.setUint32(element + 12, valueBytes, true);
      } else {
        words.setUint32(element, at - element, true);
        words.setUint32(element + 4, keyBytes, true);
        writeCount(target, mark, element + 8);
      }
      at += keyBytes + valueBytes;
    }
    target.fill(0, at);
    return target;
  }
}
