/**
 * The file format of bbolt, in which etcd keeps its state: pages of equal size, in them B+ trees of keys and values, one for each
 * bucket. All numbers are little-endian.
 *
 * | part | layout |
 * |---|---|
 * | page header | id u64, type u16, elements u16, overflow u32: the number of continuation pages |
 * | leaf element | flags u32 (1: the value is a bucket), position u32, key bytes u32, value bytes u32 |
 * | branch element | position u32, key bytes u32, page u64 |
 * | meta, after the header of pages 0 and 1 | magic u32, version u32, page bytes u32, flags u32, root bucket, freelist page u64, pages in use u64, transaction u64, FNV-1a-64 of all before it |
 * | bucket | root page u64, sequence u64; if the root page is 0, an inline page follows |
 *
 * A position counts from the start of its element. Keys are strictly ascending. The valid meta page with the higher
 * transaction id is current.
 */
export const PAGE_HEADER_BYTES = 16;
export const ELEMENT_BYTES = 16;
export const BUCKET_BYTES = 16;
export const BUCKET_FLAG = 1;

export const PageType = { branch: 1, leaf: 2, meta: 4, freelist: 16 } as const;
export type PageType = (typeof PageType)[keyof typeof PageType];

/** A freelist with at least this many elements stores their count as its first element. */
export const FREELIST_COUNT_MAX = 0xffff;

const MAGIC = 0xed0cdaed;
const VERSION = 2;
const CHECKED_BYTES = 56;
const META_BYTES = CHECKED_BYTES + 8;
/** The freelist page number of a file without a stored freelist. */
const NO_FREELIST = 0xffff_ffff_ffff_ffffn;

/** The contents of a meta page. */
export interface BoltMeta {
  readonly pageBytes: number;
  readonly rootPage: number;
  /** Null: every page outside the trees is free. */
  readonly freelistPage: number | null;
  /** Pages from here on are not in use. */
  readonly pageCount: number;
  readonly transaction: number;
}

export interface PageHeader {
  readonly id: number;
  readonly type: number;
  readonly elements: number;
  readonly overflow: number;
}

export function writePageHeader(
  page: Buffer,
  { id, type, elements, overflow }: PageHeader,
  at = 0,
): void {
  writeCount(page, id, at);
  page.writeUInt16LE(type, at + 8);
  page.writeUInt16LE(elements, at + 10);
  page.writeUInt32LE(overflow, at + 12);
}

/** Requires: the page has a header. */
export function readPageHeader(page: Buffer): PageHeader {
  return {
    id: readCount(page, 0),
    type: page.readUInt16LE(8),
    elements: page.readUInt16LE(10),
    overflow: page.readUInt32LE(12),
  };
}

/** Encodes the complete meta page `id`. */
export function encodeMetaPage(id: number, meta: BoltMeta): Buffer {
  const page = Buffer.alloc(meta.pageBytes);
  writePageHeader(page, { id, type: PageType.meta, elements: 0, overflow: 0 });
  const body = page.subarray(PAGE_HEADER_BYTES);
  body.writeUInt32LE(MAGIC, 0);
  body.writeUInt32LE(VERSION, 4);
  body.writeUInt32LE(meta.pageBytes, 8);
  writeCount(body, meta.rootPage, 16);
  if (meta.freelistPage === null) body.writeBigUInt64LE(NO_FREELIST, 32);
  else writeCount(body, meta.freelistPage, 32);
  writeCount(body, meta.pageCount, 40);
  writeCount(body, meta.transaction, 48);
  body.writeBigUInt64LE(checksumOf(body), CHECKED_BYTES);
  return page;
}

/** @returns null if there is no valid meta at the start of `page` */
export function decodeMetaPage(page: Buffer): BoltMeta | null {
  const body = page.subarray(PAGE_HEADER_BYTES);
  if (body.length < META_BYTES || body.readUInt32LE(0) !== MAGIC) return null;
  if (body.readUInt32LE(4) !== VERSION) return null;
  if (body.readBigUInt64LE(CHECKED_BYTES) !== checksumOf(body)) return null;
  const hasFreelist = body.readBigUInt64LE(32) !== NO_FREELIST;
  return {
    pageBytes: body.readUInt32LE(8),
    rootPage: readCount(body, 16),
    freelistPage: hasFreelist ? readCount(body, 32) : null,
    pageCount: readCount(body, 40),
    transaction: readCount(body, 48),
  };
}

/** FNV-1a with 64 bits. */
function checksumOf(meta: Uint8Array): bigint {
  let hash = 0xcbf29ce484222325n;
  for (const byte of meta.subarray(0, CHECKED_BYTES)) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n);
  }
  return hash;
}

export function writeCount(target: Buffer, count: number, at: number): void {
  target.writeUInt32LE(count >>> 0, at);
  target.writeUInt32LE(Math.floor(count / 2 ** 32), at + 4);
}

/** Exact for any realistic number of pages. */
export function readCount(source: Buffer, at: number): number {
  return source.readUInt32LE(at) + source.readUInt32LE(at + 4) * 2 ** 32;
}
