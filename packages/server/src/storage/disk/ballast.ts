import { randomBytes } from "node:crypto";
import type { Disk, DiskFile } from "./disk.ts";

const NAME = "ballast";
const CHUNK_BYTES = 1024 * 1024;

/**
 * A file that reserves disk space. It is removed when the disk is full, so that the member can start and process the deletions and
 * compactions that free space.
 */
export class Ballast {
  /** The full size. */
  readonly sizeBytes: number;
  readonly #disk: Disk;
  readonly #directory: string;
  #isWhole: boolean;
  #isStopped = false;

  private constructor(disk: Disk, directory: string, sizeBytes: number, isWhole: boolean) {
    this.#disk = disk;
    this.#directory = directory;
    this.sizeBytes = sizeBytes;
    this.#isWhole = isWhole;
  }

  /** The directory need not exist yet. Writes nothing. */
  static async open(disk: Disk, directory: string, sizeBytes: number): Promise<Ballast> {
    const ballast = new Ballast(disk, directory, sizeBytes, false);
    if (await ballast.#isThere()) {
      const file = await disk.open(ballast.#path, { create: false });
      ballast.#isWhole = (await file.size()) >= sizeBytes;
      await file.close();
    }
    return ballast;
  }

  get isWhole(): boolean {
    return this.#isWhole;
  }

  /** Grows the file to its full size. If a write fails, removes the file and rejects. */
  async fill(): Promise<void> {
    const file = await this.#disk.open(this.#path, { create: !(await this.#isThere()) });
    try {
      await this.#fillFile(file);
    } catch (error) {
      await this.drop();
      throw error;
    } finally {
      await file.close();
    }
  }

  /** @returns whether there was a file to remove */
  async drop(): Promise<boolean> {
    this.#isWhole = false;
    if (!(await this.#isThere())) return false;
    await this.#disk.remove(this.#path);
    return true;
  }

  /** Interrupts a fill in progress. The next fill continues from the current size. */
  stop(): void {
    this.#isStopped = true;
  }

  async #fillFile(file: DiskFile): Promise<void> {
    // Zeros would take no space on a compressing file system.
    const chunk = randomBytes(CHUNK_BYTES);
    // Sync in steps, so that log appends never wait behind one long flush.
    for (let at = await file.size(); at < this.sizeBytes; at += CHUNK_BYTES) {
      if (this.#isStopped) return;
      await file.write(at, [chunk.subarray(0, Math.min(CHUNK_BYTES, this.sizeBytes - at))]);
      await file.sync();
    }
    await this.#disk.syncDirectory(this.#directory);
    this.#isWhole = true;
  }

  get #path(): string {
    return `${this.#directory}/${NAME}`;
  }

  async #isThere(): Promise<boolean> {
    const names = await this.#disk.list(this.#directory).catch((): string[] => []);
    return names.includes(NAME);
  }
}
