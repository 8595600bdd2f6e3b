import { isError, nextBelow, type Prng } from "@conclave/base";
import {
  type Disk,
  type DiskFile,
  type DiskImage,
  type DiskOperation,
  decodeGroupHeader,
  decodeSegmentHeader,
  GROUP_HEADER_BYTES,
  groupStride,
  MemoryDisk,
  SEGMENT_HEADER_BYTES,
  systemError,
} from "@conclave/server/simulation";
import type { IncarnationClock } from "./clock.ts";
import type { Steps } from "./failpoints.ts";

/** A disk whose syncs take time, and on which every call can fail, hang or crash the member. A dead member's calls never return. */
export class MemberLogDisk implements Disk {
  readonly #disk: Disk;
  readonly #clock: IncarnationClock;
  readonly #troubles: DiskTroubles;
  readonly #steps: Steps;
  readonly #drawMs: () => number;

  constructor(parts: {
    disk: Disk;
    clock: IncarnationClock;
    troubles: DiskTroubles;
    steps: Steps;
    drawMs: () => number;
  }) {
    this.#disk = parts.disk;
    this.#clock = parts.clock;
    this.#troubles = parts.troubles;
    this.#steps = parts.steps;
    this.#drawMs = parts.drawMs;
  }

  list(directory: string): Promise<readonly string[]> {
    return this.#step("directory list", () => this.#disk.list(directory));
  }

  async open(path: string, options: { readonly create: boolean }): Promise<DiskFile> {
    const name = `${kindOf(path)} ${options.create ? "create" : "open"}`;
    const file = await this.#step(name, () => this.#disk.open(path, options));
    return this.#file(file, kindOf(path));
  }

  makeDirectory(path: string): Promise<void> {
    return this.#disk.makeDirectory(path);
  }

  rename(from: string, to: string): Promise<void> {
    return this.#step(`${kindOf(from)} rename`, () => this.#disk.rename(from, to));
  }

  remove(path: string): Promise<void> {
    return this.#step(`${kindOf(path)} remove`, () => this.#disk.remove(path));
  }

  syncDirectory(path: string): Promise<void> {
    return this.#step("directory sync", async () => {
      await this.#wait();
      await this.#disk.syncDirectory(path);
    });
  }

  #file(file: DiskFile, kind: ReturnType<typeof kindOf>): DiskFile {
    const filling = kind === "segment" ? "segment repair" : `${kind} fill`;
    // A prepared segment is renamed after its first write, while the file stays open.
    const durably = (offset: number): string =>
      kind === "prepared" && offset === 0 ? "prepared begin" : "segment append";
    const sync = async (): Promise<void> => {
      await this.#wait();
      await file.sync();
    };
    return {
      path: file.path,
      size: () => file.size(),
      read: (offset, length) => this.#step(`${kind} read`, () => file.read(offset, length)),
      write: (offset, chunks) => this.#step(filling, () => file.write(offset, chunks)),
      sync: () => this.#step(`${filling}-sync`, sync),
      writeDurably: async (offset, bytes) => {
        const name = durably(offset);
        await this.#step(name, () => file.write(offset, [bytes]));
        await this.#step(`${name}-sync`, sync);
        await this.#wait();
      },
      truncate: (sizeBytes) => file.truncate(sizeBytes),
      close: () => file.close(),
    };
  }

  async #step<Result>(name: string, work: () => Promise<Result>): Promise<Result> {
    await this.#reach(name, "before");
    const result = await work();
    await this.#reach(name, "after");
    return result;
  }

  async #reach(name: string, side: "before" | "after"): Promise<void> {
    const action = this.#steps.reach(`${name}: ${side}`);
    // A new promise each time: a shared one would keep every cluster of the process in memory.
    if (!this.#clock.isAlive) await new Promise<never>(() => {});
    if (action === "delay") await this.#clock.after(this.#steps.drawDelayMs());
    if (action === "error") throw this.#troubles.fail("EIO", name);
  }

  async #wait(): Promise<void> {
    await this.#clock.after(this.#drawMs() + this.#troubles.slowMs);
    while (this.#troubles.isHanging) await this.#clock.after(HANG_LOOK_MS);
  }
}

/** How often a hanging operation checks whether it may continue. Virtual ms. */
export const HANG_LOOK_MS = 20;

/** A flipped bit, a zeroed sector, or a sector with the content of another. */
export type RotKind = "bit" | "lost-sector" | "misplaced-sector";

const SECTOR_BYTES = 512;

interface Stretch {
  readonly path: string;
  readonly from: number;
  readonly to: number;
}

/**
 * Corrupts a log where the format guarantees detection: not in its last group, nor in the padding between groups (see
 * "Undetectable damage" in docs/inside/disk-format.md). @returns whether there was such a place
 */
export function rotLog(image: DiskImage, directory: string, kind: RotKind, prng: Prng): boolean {
  const names = image.list(directory).filter((name) => name.endsWith(".wal"));
  const paths = names.sort().map((name) => `${directory}/${name}`);
  const stretches = paths.flatMap((path, at) => {
    const found = checksummedStretches(image, path);
    return at === paths.length - 1 ? found.slice(0, -1) : found;
  });
  const stretch = stretches[nextBelow(prng, stretches.length || 1)];
  if (stretch === undefined) return false;
  const ends = stretches.filter(({ path }) => path === stretch.path).map(({ to }) => to);
  const change =
    kind === "bit"
      ? flipBit(image, stretch, prng)
      : loseSector(image, stretch, Math.max(...ends), kind);
  if (change === null) return false;
  const file = image.fileAt(stretch.path) ?? 0;
  image.apply({ type: "write", file, ...change });
  image.apply({ type: "sync", file });
  return true;
}

/** The header of a segment, and each of its groups. */
function checksummedStretches(image: DiskImage, path: string): Stretch[] {
  const bytes = contentOf(image, path);
  const segment = decodeSegmentHeader(bytes);
  if (segment === null) return [];
  const stretches: Stretch[] = [{ path, from: 0, to: SEGMENT_HEADER_BYTES }];
  let at = SEGMENT_HEADER_BYTES;
  for (;;) {
    const group = decodeGroupHeader(bytes, at, segment.seed);
    if (group === null) return stretches;
    stretches.push({ path, from: at, to: at + GROUP_HEADER_BYTES + group.bodyBytes });
    at += groupStride(group.bodyBytes);
  }
}

function flipBit(image: DiskImage, { path, from, to }: Stretch, prng: Prng) {
  const offset = from + nextBelow(prng, to - from);
  const byte = contentOf(image, path)[offset] ?? 0;
  return { offset, bytes: Uint8Array.of(byte ^ (1 << nextBelow(prng, 8))) };
}

/** Damages the sector in which the stretch begins; null if it extends beyond the checksummed part, or nothing would change. */
function loseSector(
  image: DiskImage,
  { path, from }: Stretch,
  checksummedEnd: number,
  kind: RotKind,
) {
  const offset = from - (from % SECTOR_BYTES);
  if (offset + SECTOR_BYTES > checksummedEnd) return null;
  const content = contentOf(image, path);
  const sector = content.subarray(offset, offset + SECTOR_BYTES);
  const elsewhere = content.subarray(offset + SECTOR_BYTES, offset + 2 * SECTOR_BYTES);
  const bytes = new Uint8Array(SECTOR_BYTES);
  if (kind === "misplaced-sector") bytes.set(elsewhere);
  return sector.equals(bytes) ? null : { offset, bytes };
}

function contentOf(image: DiskImage, path: string): Buffer {
  return Buffer.from(image.contentOf(image.fileAt(path) ?? 0));
}

/** The faults currently injected into one member's disk. */
export class DiskTroubles {
  /** Extra latency of each sync. Milliseconds. */
  slowMs = 0;
  /** Syncs do not complete. */
  isHanging = false;
  /** Operations that need space fail. */
  isFull = false;
  /** How many of the next syncs fail. Each drops its unsynced data, so that a later sync succeeds without it (fsyncgate). */
  syncsToFail = 0;
  /** How many of the next writes are only partly applied, and fail with EIO. */
  writesToFail = 0;
  /** The errors injected since the disk was last mounted. */
  readonly #injected = new Set<unknown>();

  /** Clears all faults. */
  end(): void {
    this.slowMs = 0;
    this.isHanging = false;
    this.isFull = false;
    this.syncsToFail = 0;
    this.writesToFail = 0;
  }

  fail(code: string, subject: string): Error {
    const error = systemError(code, subject);
    this.#injected.add(error);
    return error;
  }

  /** Call when the disk is mounted again. */
  forget(): void {
    this.#injected.clear();
  }

  /** Whether an error was injected here, or was caused by one that was. */
  isCauseOf(error: unknown): boolean {
    if (this.#injected.has(error)) return true;
    return isError(error) && error.cause !== undefined && this.isCauseOf(error.cause);
  }

  /** Returns a disk on `image` that has these faults. */
  over(image: DiskImage): MemoryDisk {
    return new MemoryDisk({ image, beforeOperation: (wanted) => this.#before(image, wanted) });
  }

  #before(image: DiskImage, wanted: DiskOperation): DiskOperation | undefined {
    switch (wanted.type) {
      case "sync":
        if (this.syncsToFail === 0) return undefined;
        this.syncsToFail -= 1;
        image.dropUnsynced(wanted.file);
        throw this.fail("EIO", "fdatasync");
      case "write":
        // A write into preallocated space needs no more.
        if (
          this.isFull &&
          wanted.offset + wanted.bytes.length > image.contentOf(wanted.file).length
        ) {
          throw this.fail("ENOSPC", "write");
        }
        if (this.writesToFail === 0) return undefined;
        this.writesToFail -= 1;
        image.apply({ ...wanted, bytes: wanted.bytes.subarray(0, wanted.bytes.length >> 1) });
        throw this.fail("EIO", "write");
      case "create":
        if (this.isFull) throw this.fail("ENOSPC", wanted.path);
        return undefined;
      default:
        return undefined;
    }
  }
}

/** The kind of a file, which is part of the names of its failpoints. */
function kindOf(path: string): "prepared" | "segment" | "record" {
  if (path.startsWith("/member/")) return "record";
  return path.endsWith(".wal") ? "segment" : "prepared";
}
