import { randomBytes } from "node:crypto";
import type { LogIndex, SnapshotMark } from "@conclave/raft";
import { type BootRecord, type KnownPeersFile, knownPeersFile, recordBoot } from "./boot-record.ts";
import { DataDirectory } from "./data-directory.ts";
import type { Disk } from "./disk/disk.ts";
import { DataDirectoryError, StorageFailure, WalMismatch } from "./disk/errors.ts";
import { MemoryDisk } from "./disk/memory-disk.ts";
import { diskOver, nodeDisk } from "./disk/node-disk.ts";
import { findState, openState } from "./find-state.ts";
import { Wal } from "./log/wal.ts";
import { openLog, type RecoveredMember, type StorageOptions } from "./open-log.ts";
import { levelDatabases } from "./state/level-database.ts";
import { StateGenerations, type StatePointer } from "./state/state-generations.ts";
import { StateInstall } from "./state/state-install.ts";
import { type DurableStateStore, SwitchableStore } from "./state/state-store.ts";
import { VolatileStore } from "./state/volatile-store.ts";
import { TokenFile } from "./token-file.ts";

/**
 * What a member remembers besides its log and state: its starts, those of its peers, and tokens.
 */
interface BootHistory {
  readonly boot: BootRecord;
  readonly knownPeers: KnownPeersFile;
  readonly tokens: TokenFile;
}

/** The log and the state of one member, recovered together. */
export class MemberStorage {
  readonly wal: Wal;
  readonly store: DurableStateStore;
  readonly recovered: RecoveredMember;
  readonly memory: BootHistory;
  readonly #store: SwitchableStore;
  readonly #place: StoragePlace;
  #install: StateInstall | null = null;
  #isClosing = false;
  /** Resolves when the latest install has started or failed to start. */
  #lastBegun: Promise<unknown> = Promise.resolve();

  constructor(
    wal: Wal,
    store: DurableStateStore,
    recovered: RecoveredMember,
    place: StoragePlace,
    memory: BootHistory,
  ) {
    this.memory = memory;
    this.wal = wal;
    this.#store = new SwitchableStore(store);
    this.store = this.#store;
    this.recovered = recovered;
    this.#place = place;
  }

  /**
   * The index at which the state was copied from another member, unless a comparison has confirmed it since. An unconfirmed copy does not
   * count as independent evidence of the correct state. Null if the state is not such a copy.
   */
  get copiedAt(): LogIndex | null {
    return this.#place.copiedAt;
  }

  /** Whether a snapshot is being received or committed. */
  get isInstalling(): boolean {
    return this.#install !== null;
  }

  /**
   * How long the oldest write to the state or to a received snapshot has been in flight; 0 if there
   * is none. Milliseconds.
   */
  get stateWritingMs(): number {
    return Math.max(this.store.stalledMs, this.#install?.stalledMs ?? 0);
  }

  /** Records that this member's state at `index` was confirmed. Durable when it resolves. */
  confirmState(index: LogIndex): Promise<void> {
    return this.#place.confirm(index);
  }

  /**
   * Starts receiving a snapshot. An earlier install is aborted if it is still receiving, and awaited if it is being committed (etcd
   * #18055). The current state stays writable until the commit. Rejects unless the snapshot is newer than the state; a repair also accepts
   * the same index.
   */
  beginInstall(mark: SnapshotMark, isRepair = false): Promise<StateInstall> {
    const begun = this.#lastBegun.then(() => this.#beginInstall(mark, isRepair));
    this.#lastBegun = begun.catch(() => {});
    return begun;
  }

  async #beginInstall(mark: SnapshotMark, isRepair: boolean): Promise<StateInstall> {
    if (this.#install?.isDue === true) await this.#install.ended;
    if (this.#isClosing) throw new Error("the member is stopping");
    const { appliedIndex } = this.store;
    const isOld = isRepair ? mark.index < appliedIndex : mark.index <= appliedIndex;
    if (isOld) throw new Error("the snapshot is older than this member's state");
    await this.#install?.abort();
    const incoming = await this.#place.openIncoming();
    const install = new StateInstall(mark, incoming, {
      onCommit: async (store) => {
        await this.#place.adopt(mark);
        const before = this.#store.switchTo(store);
        await before.close();
        // The install is complete. Anything that cannot be removed now is removed at the next start.
        await this.#place.removeOld().catch(() => {});
        this.#install = null;
      },
      onAbort: async () => {
        this.#install = null;
        await this.#place.removeOld();
      },
    });
    this.#install = install;
    return install;
  }

  /** Makes all appended and sealed data durable, closes the files and unlocks the directory. */
  async close(): Promise<void> {
    this.#isClosing = true;
    await this.#install?.stop();
    await this.#lastBegun;
    await this.#install?.stop();
    await this.#install?.ended;
    await this.store.close();
    await this.wal.close();
    await this.memory.tokens.written;
    await this.#place.release();
  }
}

/** Where a member's state lives, for installs. */
export interface StoragePlace {
  /** See {@link MemberStorage.copiedAt}. */
  readonly copiedAt: LogIndex | null;
  /** See {@link MemberStorage.confirmState}. */
  confirm(index: LogIndex): Promise<void>;
  /** Opens an empty store next to the current one. */
  openIncoming(): Promise<DurableStateStore>;
  /** Atomically makes the incoming store the current state. */
  adopt(mark: SnapshotMark): Promise<void>;
  /** Removes the stores that are not in use. */
  removeOld(): Promise<void>;
  release(): Promise<void>;
}

/**
 * Opens or creates the data directory of a member.
 * @throws DataDirectoryError if it cannot be used; WalCorruption or StateCorruption if its contents are damaged
 */
export async function openStorage(path: string, options: StorageOptions): Promise<MemberStorage> {
  const { thread } = options;
  const disk = options.disk ?? (thread === undefined ? nodeDisk : diskOver(thread.calls));
  try {
    return await claimAndOpen(disk, path, options);
  } catch (error) {
    thread?.close();
    throw error;
  }
}

async function claimAndOpen(
  disk: Disk,
  path: string,
  options: StorageOptions,
): Promise<MemberStorage> {
  const directory = await DataDirectory.claim(
    disk,
    options.databases ?? levelDatabases,
    path,
    options.identity,
    options.placeLog,
  );
  try {
    return await openClaimed(disk, directory, options);
  } catch (error) {
    await directory.release();
    if (error instanceof WalMismatch) {
      const code = error.reason === "newer-format" ? "NEWER_FORMAT" : "DAMAGED";
      throw new DataDirectoryError(code, `${path}: ${error.message}`, { cause: error });
    }
    throw error;
  }
}

async function openClaimed(
  disk: Disk,
  directory: DataDirectory,
  options: StorageOptions,
): Promise<MemberStorage> {
  const generations = new StateGenerations(
    disk,
    options.databases ?? levelDatabases,
    directory.statePath,
  );
  const found = await findState(disk, directory, generations, options);
  let { pointer, store } = found;
  try {
    const { wal, recovered, keepsState } = await openLog(disk, directory.walPath, options, found);
    if (store === null || !keepsState) {
      await store?.close();
      options.onRepair?.(
        `${directory.statePath}: rebuilding the state from the log or the leader's snapshot`,
      );
      const generation = await generations.replaceDamaged(pointer.generation);
      pointer = { generation, installed: null };
      store = await openState(generations.pathOf(generation), options);
    }
    const place = new DirectoryPlace(directory, generations, pointer, options);
    const { memberPath } = directory;
    const boot = await recordBoot(disk, memberPath, options.drawId ?? drawId);
    const tokens = await TokenFile.open(disk, memberPath);
    const memory = { boot, knownPeers: knownPeersFile(disk, memberPath), tokens };
    return new MemberStorage(wal, store, recovered, place, memory);
  } catch (error) {
    await store?.close();
    throw error;
  }
}

function drawId(): bigint {
  return randomBytes(8).readBigUInt64LE();
}

/**
 * Storage for an in-memory member. Its votes are lost on exit, so peers must be able to distinguish its next start from this one, as for a
 * lost directory.
 */
export async function openVolatileStorage(options: StorageOptions): Promise<MemberStorage> {
  const disk = options.disk ?? new MemoryDisk();
  const path = "/wal";
  await disk.makeDirectory(path);
  const segmentBytes = options.segmentBytes ?? 1024 * 1024;
  const { clusterId, memberId } = options.identity;
  const { clock, onFatal, schedule } = options;
  const { wal, recovered } = await Wal.open(disk, path, {
    clusterId,
    memberId,
    clock,
    onFatal,
    segmentBytes,
    ...(schedule === undefined ? {} : { schedule }),
  });
  const state = { ...recovered, appliedIndex: 0 };
  const boot = await recordBoot(disk, path, options.drawId ?? drawId);
  const tokens = await TokenFile.open(disk, path);
  const memory = { boot, knownPeers: knownPeersFile(disk, path), tokens };
  return new MemberStorage(wal, new VolatileStore(), state, new VolatilePlace(), memory);
}

class VolatilePlace implements StoragePlace {
  copiedAt: LogIndex | null = null;

  async openIncoming(): Promise<DurableStateStore> {
    return new VolatileStore();
  }

  async adopt({ index }: SnapshotMark): Promise<void> {
    this.copiedAt = index;
  }

  async confirm(): Promise<void> {
    this.copiedAt = null;
  }

  async removeOld(): Promise<void> {}

  async release(): Promise<void> {}
}

/** The state in a data directory: the current database, and possibly an incoming one. */
class DirectoryPlace implements StoragePlace {
  readonly #directory: DataDirectory;
  readonly #generations: StateGenerations;
  readonly #options: StorageOptions;
  #pointer: StatePointer;
  /** Serializes writes of the pointer. */
  #written: Promise<void> = Promise.resolve();

  constructor(
    directory: DataDirectory,
    generations: StateGenerations,
    pointer: StatePointer,
    options: StorageOptions,
  ) {
    this.#directory = directory;
    this.#generations = generations;
    this.#pointer = pointer;
    this.#options = options;
  }

  get copiedAt(): LogIndex | null {
    const { installed, isUnconfirmed } = this.#pointer;
    return isUnconfirmed === true && installed !== null ? installed.index : null;
  }

  openIncoming(): Promise<DurableStateStore> {
    return openState(this.#generations.pathOf(this.#pointer.generation + 1), this.#options);
  }

  async adopt(mark: SnapshotMark): Promise<void> {
    try {
      await this.#write(({ generation }) => {
        return { generation: generation + 1, installed: mark, isUnconfirmed: true };
      });
    } catch (cause) {
      const failure = new StorageFailure("the received state cannot be installed", { cause });
      this.#options.onFatal(failure);
      throw failure;
    }
  }

  confirm(index: LogIndex): Promise<void> {
    // A snapshot may have been installed since.
    return this.#write((pointer) => {
      const isMeant = this.copiedAt !== null && this.copiedAt <= index;
      return isMeant ? { ...pointer, isUnconfirmed: false } : pointer;
    });
  }

  #write(next: (pointer: StatePointer) => StatePointer): Promise<void> {
    const written = this.#written.then(async () => {
      const pointer = next(this.#pointer);
      if (pointer === this.#pointer) return;
      await this.#generations.write(pointer);
      this.#pointer = pointer;
    });
    this.#written = written.catch(() => {});
    return written;
  }

  removeOld(): Promise<void> {
    return this.#generations.removeOthers(this.#pointer.generation);
  }

  async release(): Promise<void> {
    await this.#written;
    await this.#directory.release();
    this.#options.thread?.close();
  }
}
