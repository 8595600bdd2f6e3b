import { dirname } from "node:path";
import { isError } from "@conclave/base";
import type { MemberId } from "@conclave/raft";
import { idAt, TABLE } from "@conclave/state-machine";
import type { DataDirectory } from "./data-directory.ts";
import type { Disk } from "./disk/disk.ts";
import { DataDirectoryError, errorCode, StateCorruption, textOf } from "./disk/errors.ts";
import { nodeDisk } from "./disk/node-disk.ts";
import { segmentNames } from "./log/wal-replay.ts";
import type { StateSummary, StorageOptions } from "./open-log.ts";
import { isCorruption, levelDatabases } from "./state/level-database.ts";
import { LevelStore } from "./state/level-store.ts";
import type { StateGenerations, StatePointer } from "./state/state-generations.ts";
import type { DurableStateStore } from "./state/state-store.ts";

/** The state found in a data directory. */
export interface FoundState extends StateSummary {
  readonly pointer: StatePointer;
  /** Null if it is damaged. */
  readonly store: LevelStore | null;
}

/** The state is created before the first log segment, so a log without a state indicates damage. */
export async function findState(
  disk: Disk,
  directory: DataDirectory,
  generations: StateGenerations,
  options: StorageOptions,
): Promise<FoundState> {
  const founders = new Set(options.identity.members.map(({ id }) => id));
  const nothing = { store: null, appliedIndex: 0, members: founders };
  const pointer = await readPointer(disk, directory, generations);
  if (typeof pointer === "string") {
    const lost: StatePointer = { generation: await generations.newest(), installed: null };
    return { ...nothing, pointer: lost, installed: null, damage: pointer };
  }
  const { generation, installed } = pointer;
  await generations.removeOthers(generation);
  const path = generations.pathOf(generation);
  try {
    await checkIntact(path, options);
    await prepare(path, options);
    const store = await openState(path, options);
    const { appliedIndex } = store;
    const members = await membersOfState(store, founders);
    return { pointer, store, appliedIndex, installed, damage: null, members };
  } catch (error) {
    const isDamage = error instanceof DataDirectoryError && error.code === "DAMAGED";
    if (!isDamage && !(error instanceof StateCorruption)) throw error;
    return { ...nothing, pointer, installed: null, damage: error.message };
  }
}

/** The initial members, with the additions and removals that the state records. */
export async function membersOfState(
  store: DurableStateStore,
  founders: Iterable<MemberId>,
): Promise<Set<MemberId>> {
  const members = new Set(founders);
  const snapshot = await store.snapshot();
  try {
    for (const table of [TABLE.member, TABLE.removedMember]) {
      const end = String.fromCharCode(table.charCodeAt(0) + 1);
      for await (const chunk of snapshot.scan(table, end)) {
        for (const [key] of chunk) {
          const id = idAt(key, table.length);
          if (table === TABLE.member) members.add(id);
          else members.delete(id);
        }
      }
    }
  } finally {
    await snapshot.close();
  }
  return members;
}

/** @returns the pointer, or a description of its damage */
async function readPointer(
  disk: Disk,
  directory: DataDirectory,
  generations: StateGenerations,
): Promise<StatePointer | string> {
  const pointer = await generations.read().catch((error: unknown) => {
    if (error instanceof DataDirectoryError) return error.message;
    throw error;
  });
  if (pointer !== null) return pointer;
  if ((await segmentNames(disk, directory.walPath)).length > 0) {
    return `${directory.memberPath} contains a log but no state`;
  }
  const first: StatePointer = { generation: 1, installed: null };
  await generations.write(first);
  return first;
}

/** Runs before LevelDB opens the files, because it would rewrite damaged data as valid. @throws StateCorruption */
async function checkIntact(path: string, options: StorageOptions): Promise<void> {
  const { databases = levelDatabases, stateDamage } = options;
  if (stateDamage !== undefined) throw new StateCorruption(`${path}: ${stateDamage.message}`);
  const damage = await databases.findDamage(path);
  if (damage === null) return;
  const { file, offset } = damage;
  throw new StateCorruption(`the state is damaged (file ${path}/${file}, offset ${offset})`);
}

async function prepare(path: string, options: StorageOptions): Promise<void> {
  const { databases = levelDatabases, onRepair } = options;
  const count = await databases.prepare(path);
  if (count === 0) return;
  onRepair?.(`${path}: rewrote ${count} records that an earlier release had split between tables`);
}

export async function openState(path: string, options: StorageOptions): Promise<LevelStore> {
  const { clock, onFatal, disk = nodeDisk, databases = levelDatabases } = options;
  try {
    const store = await LevelStore.open(path, {
      clock,
      onFatal,
      oversizedWriteBytes: options.oversizedWriteBytes,
      openDatabase: databases.open,
    });
    // LevelDB syncs file contents, but not every directory entry: neither its own directory nor CURRENT.
    await disk.syncDirectory(path);
    await disk.syncDirectory(dirname(path));
    return store;
  } catch (error) {
    const cause = isError(error) ? error.cause : undefined;
    if (errorCode(error) !== "LEVEL_DATABASE_NOT_OPEN") throw error;
    const message = `${path} cannot be opened: ${textOf(cause)}`;
    throw new DataDirectoryError(isCorruption(error) ? "DAMAGED" : "UNWRITABLE", message, {
      cause,
    });
  }
}
