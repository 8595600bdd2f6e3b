import { constants } from "node:fs";
import type { DiskFile } from "./disk.ts";
import { errorCode } from "./errors.ts";
import { type FileCalls, writeFully, writeFullyNow } from "./file-calls.ts";

/** Alignment of direct writes, equal to that of the page cache. Bytes. */
export const BLOCK_BYTES = 4096;
/** The size of a full group of the log. A longer write goes through the page cache. Bytes. */
export const DIRECT_BYTES_MAX = 4 * 1024 * 1024;
/** The statfs(2) types of ext4 and XFS. Other file systems refuse O_DIRECT, ignore it, or are untested. */
export const FILE_SYSTEMS: readonly number[] = [0xef53, 0x58465342];

/** A file that also supports synchronous durable writes. */
type CachedFile = Required<DiskFile>;

/**
 * A log file whose writes bypass the page cache (O_DIRECT in open(2)). The log is not read until the next start, and the cache accounts for
 * a quarter of the CPU time of a small write. The disk receives the same blocks either way: each append rewrites the last block.
 *
 * A write that cannot be direct goes to the cached file. The kernel keeps the two coherent, because writes never overlap.
 *
 * Requires: one write at a time, and only zeros after each durable write.
 */
export class DirectFile implements DiskFile {
  readonly path: string;
  readonly #calls: FileCalls;
  readonly #cached: CachedFile;
  readonly #descriptor: number;
  readonly #blocks = alignedBytes(DIRECT_BYTES_MAX + BLOCK_BYTES);
  /** `#blocks` starts with the part of the last block that precedes this offset. Null if those bytes are unknown. */
  #end: number | null = null;
  /** The kernel requires another alignment, for example on a device with larger sectors. */
  #isRefused = false;

  constructor(calls: FileCalls, cached: CachedFile, descriptor: number) {
    this.#calls = calls;
    this.path = cached.path;
    this.#cached = cached;
    this.#descriptor = descriptor;
  }

  /** @returns the cached file itself if direct writes are unavailable */
  static async over(calls: FileCalls, cached: CachedFile): Promise<DiskFile> {
    if (process.platform !== "linux") return cached;
    try {
      if (!FILE_SYSTEMS.includes((await calls.statfs(cached.path)).type)) return cached;
      const { O_WRONLY, O_DSYNC, O_DIRECT } = constants;
      const descriptor = await calls.open(cached.path, O_WRONLY | O_DSYNC | O_DIRECT);
      return new DirectFile(calls, cached, descriptor);
    } catch {
      return cached; // a failing disk is reported at the first write
    }
  }

  size(): Promise<number> {
    return this.#cached.size();
  }

  read(offset: number, length: number): Promise<Uint8Array> {
    return this.#cached.read(offset, length);
  }

  /** Writes whole blocks directly, so that the zeros of a new segment do not evict useful pages from the cache. */
  async write(offset: number, chunks: readonly Uint8Array[]): Promise<void> {
    this.#end = null;
    let position = offset;
    for (const chunk of chunks) {
      const isWhole = position % BLOCK_BYTES === 0 && chunk.length % BLOCK_BYTES === 0;
      if (isWhole) await this.writeDurably(position, chunk);
      else await this.#cached.write(position, [chunk]);
      position += chunk.length;
    }
  }

  sync(): Promise<void> {
    return this.#cached.sync();
  }

  async writeDurably(offset: number, bytes: Uint8Array): Promise<void> {
    const blocks = this.#blocksFor(offset, bytes);
    try {
      if (blocks !== null)
        await writeFully(this.#calls, this.#descriptor, blocks, blockStart(offset));
    } catch (error) {
      this.#onFailure(error);
    }
    if (blocks === null || this.#isRefused) await this.#cached.writeDurably(offset, bytes);
    this.#keepLastBlock(offset, bytes);
  }

  writeDurablyNow(offset: number, bytes: Uint8Array): void {
    const blocks = this.#blocksFor(offset, bytes);
    try {
      if (blocks !== null) writeFullyNow(this.#descriptor, blocks, blockStart(offset));
    } catch (error) {
      this.#onFailure(error);
    }
    if (blocks === null || this.#isRefused) this.#cached.writeDurablyNow(offset, bytes);
    this.#keepLastBlock(offset, bytes);
  }

  truncate(sizeBytes: number): Promise<void> {
    this.#end = null;
    return this.#cached.truncate(sizeBytes);
  }

  async close(): Promise<void> {
    await this.#calls.close(this.#descriptor);
    await this.#cached.close();
  }

  /** The new contents of the blocks that a write changes. Null if the write cannot be direct. */
  #blocksFor(offset: number, bytes: Uint8Array): Uint8Array | null {
    if (this.#isRefused || bytes.length > DIRECT_BYTES_MAX || !this.#knowsBefore(offset)) {
      return null;
    }
    const from = offset % BLOCK_BYTES;
    const to = from + bytes.length;
    const paddedTo = blockStart(to + BLOCK_BYTES - 1);
    this.#blocks.set(bytes, from);
    this.#blocks.fill(0, to, paddedTo);
    return this.#blocks.subarray(0, paddedTo);
  }

  #knowsBefore(offset: number): boolean {
    return offset === this.#end || offset % BLOCK_BYTES === 0;
  }

  /** Keeps the partial block that the next write must repeat. After opening, it is unknown until a write reaches a new block. */
  #keepLastBlock(offset: number, bytes: Uint8Array): void {
    const end = offset + bytes.length;
    const start = blockStart(end);
    if (start > offset) this.#blocks.set(bytes.subarray(start - offset));
    this.#end = start > offset || this.#knowsBefore(offset) ? end : null;
  }

  /** EINVAL reports a wrong alignment before anything is written. Any other error is a disk failure. */
  #onFailure(error: unknown): void {
    if (errorCode(error) !== "EINVAL") throw error;
    this.#isRefused = true;
  }
}

function blockStart(offset: number): number {
  return offset - (offset % BLOCK_BYTES);
}

/** V8 page-aligns resizable buffers. Node has no other way to allocate aligned memory. */
function alignedBytes(sizeBytes: number): Uint8Array {
  const Growable = ArrayBuffer as new (
    sizeBytes: number,
    options: { readonly maxByteLength: number },
  ) => ArrayBuffer;
  return new Uint8Array(new Growable(sizeBytes, { maxByteLength: sizeBytes }), 0, sizeBytes);
}
