import { crc32c } from "@conclave/base";

/** The checksum of `bytes[from, to)` as LevelDB stores it: masked, for it is computed over bytes that hold checksums. */
export function maskedCrc32c(bytes: Uint8Array, from: number, to: number): number {
  const crc = crc32c(bytes, 0, from, to);
  return (((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0;
}

/** LevelDB's log format (doc/log_format.md): blocks, each holding fragments of records. Its MANIFEST has it, too. */
const BLOCK_BYTES = 32 * 1024;
/** Checksum u32, length u16, type u8. */
const HEADER_BYTES = 7;
const FULL = 1;
const FIRST = 2;
const LAST = 4;

/** Where a file of records is no longer what was written. */
interface RecordDamage {
  readonly offset: number;
}

/** What a power cut may leave of the last write: less of it, or other bytes as well. LevelDB takes the second for damage in a MANIFEST. */
type LastWrite = "cut-short" | "garbled";

interface LogRecords {
  /** Whole, in order, up to the damage or the torn end. */
  readonly records: readonly Buffer[];
  readonly damage: RecordDamage | null;
}

/**
 * Reads a file of records more strictly than LevelDB does. That takes a fragment which claims to reach beyond the file for a write
 * that was cut short, and drops without a word what follows; here it is one only if no later record follows, and if it is not whole
 * but for its length.
 */
export function readLogRecords(bytes: Buffer, lastWrite: LastWrite): LogRecords {
  const records: Buffer[] = [];
  let parts: Buffer[] = [];
  for (let at = 0; at < bytes.length; ) {
    const blockEnd = Math.min(bytes.length, at - (at % BLOCK_BYTES) + BLOCK_BYTES);
    if (blockEnd - at < HEADER_BYTES && blockEnd < bytes.length) {
      if (!isZero(bytes, at, blockEnd)) return { records, damage: { offset: at } };
      at = blockEnd;
      continue;
    }
    const end = fragmentEnd(bytes, at, blockEnd);
    if (end === null) {
      return { records, damage: isTorn(bytes, at, lastWrite) ? null : { offset: at } };
    }
    const type = bytes[at + 6] ?? 0;
    if (isBegin(type) !== (parts.length === 0)) return { records, damage: { offset: at } };
    parts.push(bytes.subarray(at + HEADER_BYTES, end));
    if (type === FULL || type === LAST) {
      records.push(Buffer.concat(parts));
      parts = [];
    }
    at = end;
  }
  return { records, damage: null };
}

/** @returns null unless a good fragment begins there */
function fragmentEnd(bytes: Buffer, at: number, blockEnd: number): number | null {
  if (at + HEADER_BYTES > blockEnd) return null;
  const end = at + HEADER_BYTES + bytes.readUInt16LE(at + 4);
  if (end > blockEnd) return null;
  const type = bytes[at + 6] ?? 0;
  if (type < FULL || type > LAST) return null;
  return maskedCrc32c(bytes, at + 6, end) === bytes.readUInt32LE(at) ? end : null;
}

/** Whether a fragment of that type begins a record. */
function isBegin(type: number | undefined): boolean {
  return type === FULL || type === FIRST;
}

/**
 * Whether what lies there may be a part of the last record, as a power cut left it: any of its pages may be missing, and later ones
 * be there. A record that begins behind it was written later, when this one was whole.
 */
function isTorn(bytes: Buffer, at: number, lastWrite: LastWrite): boolean {
  const isWholeButForItsLength =
    at + HEADER_BYTES <= bytes.length &&
    maskedCrc32c(bytes, at + 6, bytes.length) === bytes.readUInt32LE(at);
  if (isWholeButForItsLength) return false;
  const isLong = at + HEADER_BYTES <= bytes.length;
  const end = isLong ? at + HEADER_BYTES + bytes.readUInt16LE(at + 4) : bytes.length + 1;
  if (lastWrite === "cut-short" && end <= bytes.length) return false;
  for (let later = at + 1; later + HEADER_BYTES <= bytes.length; later += 1) {
    const blockEnd = Math.min(bytes.length, later - (later % BLOCK_BYTES) + BLOCK_BYTES);
    if (isBegin(bytes[later + 6]) && fragmentEnd(bytes, later, blockEnd) !== null) return false;
  }
  return true;
}

function isZero(bytes: Buffer, from: number, to: number): boolean {
  return bytes.subarray(from, to).every((byte) => byte === 0);
}

/** Reads what LevelDB writes into its MANIFEST and its tables. Reading past the end throws RangeError. */
export class VarintReader {
  readonly #bytes: Buffer;
  #at: number;

  constructor(bytes: Buffer, at = 0) {
    this.#bytes = bytes;
    this.#at = at;
  }

  get at(): number {
    return this.#at;
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#bytes.length;
  }

  /** Up to 2^53. */
  number(): number {
    let value = 0;
    for (let factor = 1; factor < 2 ** 53; factor *= 128) {
      const byte = this.#bytes[this.#at];
      if (byte === undefined) throw new RangeError("truncated varint");
      this.#at += 1;
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value;
    }
    throw new RangeError("varint is too long");
  }

  /** Bytes behind their length. */
  text(): Buffer {
    const length = this.number();
    const end = this.#at + length;
    if (end > this.#bytes.length) throw new RangeError("truncated length-prefixed string");
    const text = this.#bytes.subarray(this.#at, end);
    this.#at = end;
    return text;
  }
}

/** Sequence number and kind behind each key of the user. */
export const KEY_TRAILER_BYTES = 8;

/** A table, as the MANIFEST describes it. */
interface LiveTable {
  readonly sizeBytes: number;
  /** First and last key in it. */
  readonly firstKey: Buffer;
  readonly lastKey: Buffer;
}

/** What a database consists of, as its MANIFEST says. */
export interface LiveFiles {
  /** By number. */
  readonly tables: ReadonlyMap<number, LiveTable>;
  /** Logs of this number and above are read at opening. */
  readonly logNumber: number;
}

/** The sum of the edits in a MANIFEST (LevelDB's version_edit.cc). @throws RangeError if they are none */
export function liveFiles(edits: readonly Buffer[]): LiveFiles {
  const tables = new Map<number, LiveTable>();
  let logNumber = 0;
  for (const edit of edits) {
    const reader = new VarintReader(edit);
    while (!reader.isAtEnd) {
      const tag = reader.number();
      if (tag === 1) reader.text();
      else if (tag === 2) logNumber = reader.number();
      else if (tag === 3 || tag === 4 || tag === 9) reader.number();
      else if (tag === 5) {
        reader.number();
        reader.text();
      } else if (tag === 6) {
        reader.number();
        tables.delete(reader.number());
      } else if (tag === 7) {
        reader.number();
        const number = reader.number();
        const sizeBytes = reader.number();
        const firstKey = reader.text().subarray(0, -KEY_TRAILER_BYTES);
        const lastKey = reader.text().subarray(0, -KEY_TRAILER_BYTES);
        tables.set(number, { sizeBytes, firstKey, lastKey });
      } else throw new RangeError(`unknown MANIFEST tag ${tag}`);
    }
  }
  return { tables, logNumber };
}
