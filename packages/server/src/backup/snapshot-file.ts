import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { onDemand } from "@conclave/rpc";
import type { ClusterIdentity } from "@conclave/state-machine";
import { type BackupOrigin, identityIn, originIn } from "./backup-origin.ts";
import { type BackupReader, recordsOf } from "./backup-reader.ts";
import { BoltReader } from "./bolt-reader.ts";
import { CHECKSUM_BYTES } from "./etcd-file.ts";
import { Bucket } from "./etcd-records.ts";
import { type BackupBase, baseIn, INCREMENT_MARK, IncrementReader } from "./increment-file.ts";
import { SnapshotDamage } from "./snapshot-damage.ts";

/** A database consists of whole pages, so the remainder of the size modulo this is the checksum, as in etcd. Bytes. */
const SECTOR_BYTES = 512;
const NO_BYTES: Buffer = Buffer.alloc(0);
/** Size of one read. Bytes. */
const WINDOW_BYTES = 1024 * 1024;

/** A restorable backup: one file, or a chain of files. */
export interface BackupContent {
  readonly path: string;
  /** The SHA-256 that identifies the backup. */
  readonly digest: string;
  /** Without checksums. */
  readonly sizeBytes: number;
  /** Null if not recorded. */
  readonly origin: BackupOrigin | null;
  /** Null if the cluster had none. */
  readonly identity: ClusterIdentity | null;
  /** Opens a reader for one pass. */
  open(): BackupReader;
}

export interface SnapshotFileOptions {
  readonly skipsChecksum: boolean;
  /** Called while a file is read. Progress restarts with each pass. */
  readonly onProgress?: ((readBytes: number, ofBytes: number) => void) | undefined;
}

/** A file saved by `etcdctl` or `conclave`, or an etcd database. Reads block, so use it only in the CLI and on worker threads. */
export class SnapshotFile implements BackupContent, Disposable {
  readonly path: string;
  readonly digest: string;
  readonly sizeBytes: number;
  readonly origin: BackupOrigin | null;
  readonly identity: ClusterIdentity | null;
  /** Null for a full backup. */
  readonly base: BackupBase | null;
  readonly #isIncrement: boolean;
  readonly #onProgress: SnapshotFileOptions["onProgress"];
  /** Null while closed; the next read reopens the file. */
  #descriptor: number | null = null;
  /** The last bytes read and their offset, so that consecutive pages share one read. */
  #window: Buffer = NO_BYTES;
  #windowAt = 0;
  #windowEnd = 0;

  /** @throws SnapshotDamage, or a system error */
  constructor(path: string, options: SnapshotFileOptions) {
    this.path = path;
    this.#onProgress = options.onProgress;
    this.#descriptor = openSync(path, "r");
    try {
      const stat = fstatSync(this.#descriptor);
      if (!stat.isFile()) throw new SnapshotDamage("it is not a regular file");
      this.#isIncrement = this.#hasMark(stat.size);
      const rest = this.#isIncrement ? CHECKSUM_BYTES : stat.size % SECTOR_BYTES;
      if (stat.size === 0 || (rest !== 0 && rest !== CHECKSUM_BYTES)) {
        throw new SnapshotDamage(
          `the file is truncated or not a snapshot: ${stat.size} bytes is not a valid size`,
        );
      }
      this.sizeBytes = stat.size - rest;
      this.digest = this.#digest();
      if (!options.skipsChecksum) this.#check(rest === CHECKSUM_BYTES);
      const meta = this.#settingsIn(Bucket.meta);
      this.origin = options.skipsChecksum ? null : originIn(meta);
      this.identity = identityIn(meta);
      this.base = this.#isIncrement ? baseIn(this.#settingsIn(Bucket.increment)) : null;
    } catch (error) {
      this.release();
      throw error;
    }
  }

  open(): BackupReader {
    const { sizeBytes } = this;
    const file = { sizeBytes, read: (at: number, length: number) => this.#read(at, length) };
    return this.#isIncrement ? new IncrementReader(file) : new BoltReader(file);
  }

  /** Releases the descriptor and the buffer until the next read. */
  release(): void {
    if (this.#descriptor !== null) closeSync(this.#descriptor);
    this.#descriptor = null;
    this.#window = NO_BYTES;
    this.#windowEnd = this.#windowAt;
  }

  [Symbol.dispose](): void {
    this.release();
  }

  #hasMark(sizeBytes: number): boolean {
    const length = INCREMENT_MARK.length;
    return sizeBytes >= length + CHECKSUM_BYTES && this.#read(0, length).equals(INCREMENT_MARK);
  }

  #settingsIn(bucket: string): ReadonlyMap<string, Buffer> {
    return new Map([...recordsOf(this.open(), bucket)].map(([key, value]) => [`${key}`, value]));
  }

  #digest(): string {
    const hash = onDemand.crypto.createHash("sha256");
    for (let at = 0; at < this.sizeBytes; at += WINDOW_BYTES) {
      hash.update(this.#read(at, Math.min(WINDOW_BYTES, this.sizeBytes - at)));
    }
    return hash.digest("hex");
  }

  #check(hasChecksum: boolean): void {
    if (!hasChecksum) {
      const advice = "if it is the database of a stopped etcd, add --skip-hash-check";
      throw new SnapshotDamage(`the file has no checksum; ${advice}`);
    }
    const expected = this.#read(this.sizeBytes, CHECKSUM_BYTES).toString("hex");
    if (this.digest === expected) return;
    throw new SnapshotDamage(
      "wrong checksum: the file was truncated or modified after it was saved",
    );
  }

  /** The bytes are overwritten by the next read. */
  #read(offset: number, length: number): Buffer {
    if (offset < this.#windowAt || offset + length > this.#windowEnd) this.#fill(offset, length);
    const at = offset - this.#windowAt;
    return this.#window.subarray(at, at + length);
  }

  /** Reads at least `length` bytes, and more if the window has room. */
  #fill(offset: number, length: number): void {
    if (this.#window.length < length) {
      this.#window = Buffer.allocUnsafeSlow(Math.max(WINDOW_BYTES, length));
    }
    const target = this.#window;
    this.#descriptor ??= openSync(this.path, "r");
    let done = 0;
    while (done < target.length) {
      const count = readSync(this.#descriptor, target, done, target.length - done, offset + done);
      if (count === 0) break;
      done += count;
    }
    this.#windowAt = offset;
    this.#windowEnd = offset + done;
    this.#onProgress?.(this.#windowEnd, this.sizeBytes);
    if (done < length) throw new SnapshotDamage("the file was truncated while it was read");
  }
}
