import { read, readSync } from "node:fs";
import { open } from "node:fs/promises";
import { promisify } from "node:util";
import { isMainThread } from "node:worker_threads";
import { isError } from "@conclave/base";
import { KEY_TRAILER_BYTES, maskedCrc32c, VarintReader } from "./formats.ts";

/** Type u8 and checksum u32 after each block. */
const TRAILER_BYTES = 5;
const FOOTER_BYTES = 48;
const MAGIC = Buffer.from("57fb808b247547db", "hex");

/** An immutable table file. LevelDB removes it once newer tables contain all of its data. */
export interface TableOnDisk {
  readonly path: string;
  /** If present, the table is read through this descriptor, which the reader leaves open. The path may no longer exist. */
  readonly descriptor?: number;
  /** Whether the reader verifies checksums. Default false, because a start verifies all tables. */
  readonly checksBlocks?: boolean;
  readonly level: number;
  readonly sizeBytes: number;
  readonly firstKey: Uint8Array;
  readonly lastKey: Uint8Array;
}

interface BlockHandle {
  readonly offset: number;
  readonly size: number;
}

/**
 * Verifies every byte of a table (LevelDB's table_format.md): contiguous blocks with valid checksums, then a well-formed footer.
 * @returns the offset of the first damage, or null
 */
export function findTableDamage(bytes: Buffer): number | null {
  const footerAt = bytes.length - FOOTER_BYTES;
  if (footerAt < 0) return bytes.length;
  const handles = readFooter(bytes, footerAt);
  if (handles === null) return footerAt;
  const { metaIndex, index } = handles;
  if (endOf(index) !== footerAt || endOf(metaIndex) !== index.offset) return footerAt;
  // Check the indexes first, because they locate the other blocks.
  for (const block of [index, metaIndex]) if (!isGood(bytes, block)) return block.offset;
  const blocks = [...blocksNamedIn(bytes, index), ...blocksNamedIn(bytes, metaIndex)];
  let at = 0;
  for (const block of blocks) {
    if (block.offset !== at || endOf(block) > metaIndex.offset || !isGood(bytes, block)) return at;
    at = endOf(block);
  }
  return at === metaIndex.offset ? null : at;
}

/** Where the next block begins. */
function endOf({ offset, size }: BlockHandle): number {
  return offset + size + TRAILER_BYTES;
}

function isGood(bytes: Buffer, { offset, size }: BlockHandle): boolean {
  const end = offset + size + 1;
  return maskedCrc32c(bytes, offset, end) === bytes.readUInt32LE(end);
}

/** @returns null if the footer is invalid */
function readFooter(bytes: Buffer, at: number) {
  const footer = bytes.subarray(at);
  const padded = footer.length - MAGIC.length;
  if (!footer.subarray(padded).equals(MAGIC)) return null;
  const reader = new VarintReader(footer);
  try {
    const metaIndex = { offset: reader.number(), size: reader.number() };
    const index = { offset: reader.number(), size: reader.number() };
    const isPaddedWithZeros = footer.subarray(reader.at, padded).every((byte) => byte === 0);
    return isPaddedWithZeros ? { metaIndex, index } : null;
  } catch {
    return null;
  }
}

/** The block handles listed in an index block. Requires: its checksum is valid. */
function blocksNamedIn(bytes: Buffer, { offset, size }: BlockHandle): BlockHandle[] {
  const block = bytes.subarray(offset, offset + size);
  const restarts = block.readUInt32LE(block.length - 4);
  const end = block.length - 4 - 4 * restarts;
  const handles: BlockHandle[] = [];
  for (let at = 0; at < end;) {
    const entry = new VarintReader(block, at);
    entry.number(); // length of the prefix shared with the previous key
    const keyBytes = entry.number();
    const valueBytes = entry.number();
    const value = new VarintReader(block, entry.at + keyBytes);
    handles.push({ offset: value.number(), size: value.number() });
    at = entry.at + keyBytes + valueBytes;
  }
  return handles;
}

/** Size of one read, unless a single block is larger. Bytes. */
const WINDOW_BYTES = 256 * 1024;

/** A table is missing or has a format that this reader does not support, such as compression, which no release has used. */
export class TableUnreadable extends Error {
  override readonly name = "TableUnreadable";
}

/** Whether the files themselves are at fault, and not a failed system call. Also recognizes the copy that arrives from a thread. */
export function isTableDamage(error: unknown): error is Error {
  if (!isError(error) || error.name !== "TableUnreadable") return false;
  return !(isError(error.cause) && "syscall" in error.cause);
}

/** Consecutive blocks of a table. */
interface TableWindow {
  readonly bytes: Buffer;
  /** Offsets are relative to the table. The first block starts the window. */
  readonly blocks: readonly BlockHandle[];
}

interface OpenFile {
  readonly fd: number;
  close(): Promise<void>;
}

async function openFileOf({ path, descriptor }: TableOnDisk): Promise<OpenFile> {
  return descriptor === undefined ? open(path, "r") : { fd: descriptor, close: async () => {} };
}

/** Reads a table of an open database one window at a time, prefetching the next window. */
class TableFile {
  readonly #file: OpenFile;
  readonly #blocks: readonly BlockHandle[];
  #nextBlock = 0;
  /** Two buffers, used alternately. */
  #buffers: Buffer[] = [];
  #ahead: Promise<TableWindow> | null = null;

  private constructor(file: OpenFile, blocks: readonly BlockHandle[]) {
    this.#file = file;
    this.#blocks = blocks;
    this.#readAhead();
  }

  /** @throws TableUnreadable */
  static async open(table: TableOnDisk): Promise<TableFile> {
    const { path } = table;
    const file = await openFileOf(table).catch((cause: unknown) => {
      throw new TableUnreadable(`cannot open the LevelDB table ${path}`, { cause });
    });
    try {
      return new TableFile(file, await dataBlocks(file, table));
    } catch (cause) {
      await file.close();
      throw cause instanceof TableUnreadable
        ? cause
        : new TableUnreadable(`cannot read the LevelDB table ${path}`, { cause });
    }
  }

  /** The next blocks, or null at the end. Their bytes are overwritten after the next call. @throws TableUnreadable */
  async next(): Promise<TableWindow | null> {
    const window = await this.#ahead;
    this.#readAhead();
    return window;
  }

  async close(): Promise<void> {
    await this.#ahead?.catch(() => {});
    await this.#file.close();
  }

  #readAhead(): void {
    const first = this.#blocks[this.#nextBlock];
    if (first === undefined) {
      this.#ahead = null;
      return;
    }
    const blocks: BlockHandle[] = [];
    for (let block: BlockHandle | undefined = first; block !== undefined;) {
      if (blocks.length > 0 && endOf(block) - first.offset > WINDOW_BYTES) break;
      blocks.push(block);
      this.#nextBlock += 1;
      block = this.#blocks[this.#nextBlock];
    }
    this.#ahead = this.#read(blocks, first.offset, endOf(blocks.at(-1) ?? first));
    this.#ahead.catch(() => {}); // handled where it is awaited
  }

  async #read(blocks: readonly BlockHandle[], from: number, to: number): Promise<TableWindow> {
    const buffer = this.#takeBuffer(to - from);
    const bytes = await readExactly(this.#file, buffer, from, to - from);
    return { bytes, blocks };
  }

  #takeBuffer(sizeBytes: number): Buffer {
    if (sizeBytes > WINDOW_BYTES) return Buffer.allocUnsafeSlow(sizeBytes);
    const free = this.#buffers.length === 2 ? this.#buffers.shift() : undefined;
    const buffer = free ?? Buffer.allocUnsafeSlow(WINDOW_BYTES);
    this.#buffers.push(buffer);
    return buffer;
  }
}

async function dataBlocks(file: OpenFile, table: TableOnDisk): Promise<readonly BlockHandle[]> {
  const footerAt = table.sizeBytes - FOOTER_BYTES;
  const footer = await readExactly(file, Buffer.alloc(FOOTER_BYTES), footerAt, FOOTER_BYTES);
  const index = readFooter(footer, 0)?.index;
  if (index === undefined) throw new TableUnreadable("a LevelDB table has an invalid footer");
  const { offset, size } = index;
  if (offset + size > footerAt)
    throw new TableUnreadable("the index of a LevelDB table is out of bounds");
  const length = size + TRAILER_BYTES;
  const bytes = await readExactly(file, Buffer.allocUnsafeSlow(length), offset, length);
  checkBlock(table, bytes, { offset: 0, size });
  const blocks = blocksNamedIn(bytes, { offset: 0, size });
  let at = 0;
  for (const block of blocks) {
    if (block.offset !== at) throw new TableUnreadable("a LevelDB table has a misplaced block");
    at = endOf(block);
  }
  return blocks;
}

function checkBlock({ checksBlocks, path }: TableOnDisk, bytes: Buffer, block: BlockHandle): void {
  if (!checksBlocks || isGood(bytes, block)) return;
  throw new TableUnreadable(`the LevelDB table ${path} has a block with a wrong checksum`);
}

const readAsync = promisify(read);

/** Worker threads read synchronously: on a busy machine, each trip through the thread pool waits twice for a CPU. */
async function readExactly(
  file: OpenFile,
  target: Buffer,
  from: number,
  length: number,
): Promise<Buffer> {
  for (let done = 0; done < length;) {
    const place = [target, done, length - done, from + done] as const;
    let bytesRead = 0;
    try {
      if (isMainThread) ({ bytesRead } = await readAsync(file.fd, ...place));
      else bytesRead = readSync(file.fd, ...place);
    } catch (cause) {
      throw new TableUnreadable("cannot read a LevelDB table", { cause });
    }
    if (bytesRead === 0) throw new TableUnreadable("a LevelDB table is truncated");
    done += bytesRead;
  }
  return target.subarray(0, length);
}

const NO_BYTES = Buffer.alloc(0);
const UNCOMPRESSED = 0;
const DELETION = 0;
const VALUE = 1;

/**
 * Iterates over the records of a table by ascending key, newest version first (LevelDB's table_format.md, dbformat.h). The fields describe
 * the current record.
 */
export class TableCursor {
  readonly table: TableOnDisk;
  /** The first {@link keyLength} bytes are the user key, followed by LevelDB's trailer. */
  key: Buffer = Buffer.alloc(64);
  keyLength = 0;
  sequence = 0;
  isDeletion = false;
  valueStart = 0;
  valueEnd = 0;
  readonly #file: TableFile;
  #window: TableWindow = { bytes: NO_BYTES, blocks: [] };
  #bytes: Buffer = NO_BYTES;
  #nextBlock = 0;
  #at = 0;
  #blockEnd = 0;

  private constructor(table: TableOnDisk, file: TableFile) {
    this.table = table;
    this.#file = file;
  }

  /** Opens a cursor at the first record. @throws TableUnreadable */
  static async open(table: TableOnDisk): Promise<TableCursor> {
    const cursor = new TableCursor(table, await TableFile.open(table));
    try {
      if (await cursor.nextOfNextWindow()) return cursor;
      throw new TableUnreadable(`the LevelDB table ${table.path} is empty`);
    } catch (error) {
      await cursor.close();
      throw error;
    }
  }

  /** The buffer that contains the value. Valid until the cursor advances. */
  get bytes(): Buffer {
    return this.#bytes;
  }

  /** Advances within the current window. @returns false at its end; continue with {@link nextOfNextWindow} */
  next(): boolean {
    if (this.#at === this.#blockEnd && !this.#enterBlock()) return false;
    const shared = this.#varint();
    const added = this.#varint();
    const valueBytes = this.#varint();
    const from = this.#at;
    const length = shared + added;
    const keyLength = length - KEY_TRAILER_BYTES;
    this.valueStart = from + added;
    this.valueEnd = this.valueStart + valueBytes;
    const isInPlace =
      shared <= this.keyLength + KEY_TRAILER_BYTES &&
      keyLength >= 0 &&
      this.valueEnd <= this.#blockEnd;
    if (!isInPlace) throw new TableUnreadable("a LevelDB table has a record that is out of bounds");
    if (length > this.key.length) this.key = Buffer.concat([this.key], 2 * length);
    const { key } = this;
    const bytes = this.#bytes;
    for (let i = 0; i < added; i += 1) key[shared + i] = bytes[from + i]!;
    this.keyLength = keyLength;
    this.#readTrailer(key, keyLength);
    this.#at = this.valueEnd;
    return true;
  }

  /** Advances to the first record of the next window. @returns false at the end of the table */
  async nextOfNextWindow(): Promise<boolean> {
    const window = await this.#file.next();
    if (window === null) return false;
    this.#window = window;
    this.#bytes = window.bytes;
    this.#nextBlock = 0;
    return this.next();
  }

  close(): Promise<void> {
    return this.#file.close();
  }

  #enterBlock(): boolean {
    const { blocks } = this.#window;
    const block = blocks[this.#nextBlock];
    if (block === undefined) return false;
    this.#nextBlock += 1;
    const start = block.offset - (blocks[0]?.offset ?? 0);
    const end = start + block.size;
    const bytes = this.#bytes;
    checkBlock(this.table, bytes, { offset: start, size: block.size });
    const restarts = block.size < 4 ? 0 : bytes.readUInt32LE(end - 4);
    this.#at = start;
    this.#blockEnd = end - 4 - 4 * restarts;
    this.keyLength = -KEY_TRAILER_BYTES; // the first record of a block shares nothing
    if (bytes[end] !== UNCOMPRESSED)
      throw new TableUnreadable("a LevelDB table has a compressed block");
    if (this.#blockEnd <= start) throw new TableUnreadable("a LevelDB table has an empty block");
    return true;
  }

  /** Eight bytes, little-endian: the type, then a seven-byte sequence number. */
  #readTrailer(key: Buffer, at: number): void {
    const kind = key[at]!;
    if (kind !== VALUE && kind !== DELETION)
      throw new TableUnreadable("a LevelDB table has a record of unknown type");
    this.isDeletion = kind === DELETION;
    const low = key[at + 1]! | (key[at + 2]! << 8) | (key[at + 3]! << 16);
    const middle = key[at + 4]! | (key[at + 5]! << 8) | (key[at + 6]! << 16);
    this.sequence = low + middle * 2 ** 24 + key[at + 7]! * 2 ** 48;
  }

  #varint(): number {
    const bytes = this.#bytes;
    let byte = bytes[this.#at]!;
    this.#at += 1;
    if (byte < 0x80) return byte;
    let value = byte & 0x7f;
    for (let shift = 7; shift < 35; shift += 7) {
      byte = bytes[this.#at]!;
      this.#at += 1;
      if (shift === 28 && byte > 0x07) break; // 2 GiB or more
      value |= (byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
    throw new TableUnreadable("a LevelDB table has a record length of 2 GiB or more");
  }
}
