import type { SnapshotMark } from "@conclave/raft";
import type { Disk } from "../disk/disk.ts";
import { DataDirectoryError } from "../disk/errors.ts";
import { readSmallFile, writeSmallFile } from "../disk/small-file.ts";
import type { DatabaseHost } from "./level-database.ts";

/** Appended to the name of a damaged database. */
const DAMAGED_SUFFIX = ".damaged";
const POINTER_NAME = "current";
const GENERATION_NAME = /^state-([1-9][0-9]*)$/;

/** Identifies the current database under `state/`, and the snapshot from which it was installed. */
export interface StatePointer {
  readonly generation: number;
  /** The snapshot that was installed as this generation; null for the first, which began empty. */
  readonly installed: SnapshotMark | null;
  /** The snapshot came from another member, and no state comparison has confirmed it yet. Default false. */
  readonly isUnconfirmed?: boolean;
}

/**
 * The databases of the state: the current one, and possibly one that is receiving a snapshot. A small file names the current one. Replacing
 * that file installs a snapshot atomically (etcd 3.6.5, LogCabin #174).
 */
export class StateGenerations {
  readonly #disk: Disk;
  readonly #databases: DatabaseHost;
  readonly #directory: string;

  constructor(disk: Disk, databases: DatabaseHost, directory: string) {
    this.#disk = disk;
    this.#databases = databases;
    this.#directory = directory;
  }

  pathOf(generation: number): string {
    return `${this.#directory}/state-${generation}`;
  }

  /** @returns null if no state was made yet. */
  async read(): Promise<StatePointer | null> {
    const text = await readSmallFile(this.#disk, this.#directory, POINTER_NAME);
    if (text === null) return null;
    const pointer = decodePointer(text);
    if (pointer !== null) return pointer;
    throw new DataDirectoryError("DAMAGED", `${this.#directory}/${POINTER_NAME} is malformed`);
  }

  write(pointer: StatePointer): Promise<void> {
    return writeSmallFile(this.#disk, this.#directory, POINTER_NAME, encodePointer(pointer));
  }

  /** The highest existing generation, or 0. */
  async newest(): Promise<number> {
    const names = await this.#disk.list(this.#directory);
    return Math.max(0, ...names.map((name) => Number(GENERATION_NAME.exec(name)?.[1] ?? 0)));
  }

  /**
   * Switches from a damaged database to a new, empty one. Only the latest damaged database is kept.
   * @returns the new generation
   */
  async replaceDamaged(damaged: number): Promise<number> {
    const generation = Math.max(damaged, await this.newest()) + 1;
    await this.write({ generation, installed: null });
    const names = await this.#disk.list(this.#directory);
    for (const name of names.filter((each) => each.endsWith(DAMAGED_SUFFIX))) {
      await this.#databases.remove(`${this.#directory}/${name}`);
    }
    const path = this.pathOf(damaged);
    if (names.includes(`state-${damaged}`))
      await this.#databases.rename(path, path + DAMAGED_SUFFIX);
    return generation;
  }

  /** Removes all other databases, which are left over from crashes or aborted installs. */
  async removeOthers(kept: number): Promise<void> {
    for (const name of await this.#disk.list(this.#directory)) {
      const generation = Number(GENERATION_NAME.exec(name)?.[1] ?? kept);
      if (generation !== kept) await this.#databases.remove(`${this.#directory}/${name}`);
    }
  }
}

function encodePointer({ generation, installed, isUnconfirmed }: StatePointer): string {
  if (installed === null) return `${JSON.stringify({ generation, installed })}\n`;
  const { index, term, membership } = installed;
  const hex = (ids: readonly bigint[]) => ids.map((id) => id.toString(16));
  const mark = { index, term, voters: hex(membership.voters), learners: hex(membership.learners) };
  const unconfirmed = isUnconfirmed === true ? { isUnconfirmed } : {};
  return `${JSON.stringify({ generation, installed: mark, ...unconfirmed })}\n`;
}

function decodePointer(text: string): StatePointer | null {
  try {
    const { generation, installed, isUnconfirmed } = JSON.parse(text) as {
      generation: number;
      installed: { index: number; term: number; voters: string[]; learners: string[] } | null;
      isUnconfirmed?: boolean;
    };
    if (!Number.isSafeInteger(generation) || generation < 1) return null;
    if (installed === null) return { generation, installed };
    const { index, term } = installed;
    if (!Number.isSafeInteger(index) || !Number.isSafeInteger(term)) return null;
    const ids = (texts: readonly string[]) => texts.map((id) => BigInt(`0x${id}`));
    const membership = { voters: ids(installed.voters), learners: ids(installed.learners) };
    const mark = { index, term, membership };
    return { generation, installed: mark, isUnconfirmed: isUnconfirmed === true };
  } catch {
    return null;
  }
}
