import { assert, nextBelow, nextUint64, type Prng } from "@conclave/base";
import type { LogIndex, SnapshotMark } from "@conclave/raft";
import {
  type CrashMode,
  DAMAGED_SUFFIX,
  DiskImage,
  dropStoredDigests,
  knownPeersFile,
  MemberStorage,
  membersOfState,
  openLog,
  recordBoot,
  type StorageOptions,
  type StoragePlace,
  TokenFile,
} from "@conclave/server/simulation";
import type { IncarnationClock } from "./clock.ts";
import type { Steps } from "./failpoints.ts";
import {
  DiskTroubles,
  HANG_LOOK_MS,
  MemberLogDisk,
  type RotKind,
  rotLog,
} from "./member-log-disk.ts";
import {
  type DatabaseSettings,
  SimulatedDatabase,
  type StateRecords,
} from "./simulated-database.ts";
import { SteppedStore, type StoreSettings } from "./stepped-store.ts";

const LOG_DIRECTORY = "/wal";
/** The directory of the boot record and the list of known peers. */
const RECORD_DIRECTORY = "/member";

const CRASH_MODES: readonly CrashMode[] = [
  "nothing",
  "everything",
  "some",
  "torn-sectors",
  "no-names",
];

export interface DiskSpeed {
  /** The maximum duration of a sync. Milliseconds. */
  readonly syncMsMax: number;
  /** The maximum time that sealed state stays in memory before it is flushed. Milliseconds. */
  readonly flushMsMax: number;
  /** Size of a log segment. Default: small, so that the log changes segments often. Bytes. */
  readonly segmentBytes?: number | undefined;
  /** The limit of state that is not durable yet. Default: so low that applying sometimes has to wait. Bytes. */
  readonly overlayBytesMax?: number | undefined;
}

/** The disk contents from which a member starts. */
interface Medium {
  readonly log: DiskImage;
  readonly state: StateRecords;
  /** The state holds the log's effects up to here, and perhaps those of the next write. */
  readonly stateIndex: LogIndex;
  readonly installed: SnapshotMark | null;
  /** See {@link StoragePlace}. */
  readonly copiedAt: LogIndex | null;
  /** The checksum error that the state reports at startup; null if it is intact. */
  readonly stateDamage: string | null;
}

/** A point-in-time copy of a disk. */
export type DiskCopy = Medium;

interface MountedState {
  readonly database: SimulatedDatabase;
  /** Null until it is open. */
  readonly store: SteppedStore | null;
  readonly installed: SnapshotMark | null;
  readonly copiedAt: LogIndex | null;
  readonly damage: string | null;
}

/** The disk of one member, across its incarnations. Unsynced data may be lost in a power failure. */
export class MemberDisk {
  readonly troubles = new DiskTroubles();
  readonly crashes = new Map<CrashMode, number>();
  readonly #prng: Prng;
  readonly #speed: DiskSpeed;
  readonly #steps: Steps;
  #medium: Medium = emptyMedium();
  #mountedState: MountedState | null = null;
  #hasDroppedState = false;

  constructor(prng: Prng, speed: DiskSpeed, steps: Steps) {
    this.#prng = prng;
    this.#speed = speed;
    this.#steps = steps;
  }

  /** Opens the log and the state with the same code as `openStorage`, except for LevelDB and its directory. */
  async mount(clock: IncarnationClock, options: StorageOptions): Promise<MemberStorage> {
    const { log, state, installed, copiedAt, stateDamage: damage } = this.#medium;
    this.troubles.forget();
    const settings = this.#storeSettings(clock, options.onFatal);
    const database = new SimulatedDatabase(settings, state);
    const mounted = { database, installed, copiedAt, damage };
    this.#mountedState = { ...mounted, store: null };
    let store = damage === null ? await SteppedStore.open(database, settings) : null;
    this.#mountedState = { ...mounted, store };
    const memory = this.troubles.over(log);
    for (const directory of [LOG_DIRECTORY, RECORD_DIRECTORY]) {
      if (!log.hasDirectory(directory)) await memory.makeDirectory(directory);
    }
    const disk = new MemberLogDisk({
      disk: memory,
      clock,
      troubles: this.troubles,
      steps: this.#steps,
      drawMs: () => this.#drawMs(this.#speed.syncMsMax),
    });
    const founders = options.identity.members.map(({ id }) => id);
    const { wal, recovered, keepsState } = await openLog(
      disk,
      LOG_DIRECTORY,
      { ...options, segmentBytes: this.#speed.segmentBytes ?? 16 * 1024 },
      store !== null
        ? {
            appliedIndex: store.appliedIndex,
            installed,
            damage,
            members: await membersOfState(store, founders),
          }
        : { appliedIndex: 0, installed: null, damage, members: new Set(founders) },
    );
    this.#hasDroppedState ||= damage !== null;
    if (store === null || !keepsState) {
      assert(!keepsState, "a damaged state must be dropped");
      await store?.close();
      const empty = { installed: null, copiedAt: null, damage: null };
      const fresh = { database: new SimulatedDatabase(settings, new Map()), ...empty };
      this.#mountedState = { ...fresh, store: null };
      store = await SteppedStore.open(fresh.database, settings);
      this.#mountedState = { ...fresh, store };
    }
    const boot = await recordBoot(disk, RECORD_DIRECTORY, () => nextUint64(this.#prng));
    return new MemberStorage(wal, store, recovered, this.#place(clock, settings), {
      boot,
      knownPeers: knownPeersFile(disk, RECORD_DIRECTORY),
      tokens: await TokenFile.open(disk, RECORD_DIRECTORY),
    });
  }

  /** Whether a repair has set log segments aside, or a damaged state was dropped. */
  get hasDroppedDamage(): boolean {
    const names = this.#medium.log.list(LOG_DIRECTORY);
    return this.#hasDroppedState || names.some((name) => name.endsWith(DAMAGED_SUFFIX));
  }

  /** Whether the state is damaged, and has not been dropped yet. */
  get isStateDamaged(): boolean {
    const mounted = this.#mountedState;
    return (mounted === null ? this.#medium.stateDamage : mounted.damage) !== null;
  }

  /** Simulates a power failure: chooses at random which unsynced data survives. */
  crash(): void {
    const mode = CRASH_MODES[nextBelow(this.#prng, CRASH_MODES.length)] ?? "nothing";
    this.crashes.set(mode, (this.crashes.get(mode) ?? 0) + 1);
    this.#unmount(this.#medium.log.afterCrash(mode, this.#prng));
  }

  /** Simulates the death of the process only: all written data survives, synced or not. */
  detach(): void {
    this.#unmount(this.#medium.log);
  }

  /** Makes everything durable, then corrupts the log. Requires: its member is down. @returns whether anything was corrupted */
  rot(kind: RotKind, prng: Prng): boolean {
    assert(this.#mountedState === null, "cannot corrupt a disk that is in use");
    const rotten = this.#medium.log.afterCrash("everything", prng);
    const hasRotted = rotLog(rotten, LOG_DIRECTORY, kind, prng);
    if (hasRotted) this.#medium = { ...this.#medium, log: rotten };
    return hasRotted;
  }

  /** Flips one bit of the state. Requires: its member is down. @returns whether there is any state */
  rotState(prng: Prng): boolean {
    assert(this.#mountedState === null, "cannot corrupt a disk that is in use");
    const keys = [...this.#medium.state.keys()];
    const key = keys[nextBelow(prng, keys.length || 1)];
    if (key === undefined) return false;
    const state = new Map(this.#medium.state);
    const value = Uint8Array.from(state.get(key) ?? []);
    const at = nextBelow(prng, value.length || 1);
    value[at] = (value[at] ?? 0) ^ (1 << nextBelow(prng, 8));
    state.set(key, value);
    const stateDamage = `the state is damaged (record ${Buffer.from(key, "latin1").toString("hex")})`;
    this.#medium = { ...this.#medium, state, stateDamage };
    return true;
  }

  /** Copies all data, including unsynced writes. Requires: its member is down. */
  copy(prng: Prng): DiskCopy {
    assert(this.#mountedState === null, "cannot copy a disk that is in use");
    return { ...this.#medium, log: this.#medium.log.afterCrash("everything", prng) };
  }

  /** Copies the synced data: what would survive if the disk only pretended to sync from now on. Requires: its member is running. */
  durableCopy(prng: Prng): DiskCopy {
    const mounted = this.#mountedState;
    assert(mounted !== null, "the disk must be in use");
    const { database, store, installed, copiedAt, damage: stateDamage } = mounted;
    const log = this.#medium.log.afterCrash("nothing", prng);
    const stateIndex = store?.durableIndex ?? 0;
    return { log, state: database.durableCopy(), stateIndex, installed, copiedAt, stateDamage };
  }

  /** Replaces the contents with an earlier copy. Requires: its member is down. */
  putBack(copy: DiskCopy): void {
    assert(this.#mountedState === null, "cannot replace a disk that is in use");
    this.#medium = copy;
  }

  /** Erases all data. Requires: its member is down. */
  wipe(): void {
    assert(this.#mountedState === null, "cannot wipe a disk that is in use");
    this.#medium = emptyMedium();
  }

  /**
   * Modifies the stored state as a bug would, so that a start does not detect it.
   * Requires: its member is down.
   */
  damageState(damage: (records: Map<string, Uint8Array>) => void): void {
    assert(this.#mountedState === null, "cannot damage a disk that is in use");
    const records = new Map(this.#medium.state);
    dropStoredDigests(records);
    damage(records);
    this.#medium = { ...this.#medium, state: records };
  }

  #unmount(log: DiskImage): void {
    const mounted = this.#mountedState;
    assert(mounted !== null, "the state must be open");
    const { database, store, installed, copiedAt, damage: stateDamage } = mounted;
    const state = database.afterCrash(this.#prng);
    const stateIndex = store?.durableIndex ?? this.#medium.stateIndex;
    this.#medium = { log, state, stateIndex, installed, copiedAt, stateDamage };
    this.#mountedState = null;
  }

  #storeSettings(
    clock: IncarnationClock,
    onFatal: StoreSettings["onFatal"],
  ): StoreSettings & DatabaseSettings {
    return {
      clock,
      onFatal,
      troubles: this.troubles,
      steps: this.#steps,
      syncMs: () => this.#drawMs(this.#speed.syncMsMax),
      flushAfterMs: this.#drawMs(this.#speed.flushMsMax),
      overlayBytesMax: this.#speed.overlayBytesMax ?? 4 * 1024,
    };
  }

  #place(clock: IncarnationClock, settings: StoreSettings & DatabaseSettings): StoragePlace {
    let incoming: { database: SimulatedDatabase; store: SteppedStore } | null = null;
    const copiedAt = (): LogIndex | null => this.#mountedState?.copiedAt ?? null;
    return {
      get copiedAt() {
        return copiedAt();
      },
      confirm: async (index) => {
        const mounted = this.#mountedState;
        if (mounted === null || (copiedAt() ?? Number.POSITIVE_INFINITY) > index) return;
        this.#mountedState = { ...mounted, copiedAt: null };
      },
      openIncoming: async () => {
        await this.#step(clock, "install open");
        const database = new SimulatedDatabase(settings, new Map(), true);
        const store = await SteppedStore.open(database, settings);
        incoming = { database, store };
        return store;
      },
      adopt: async (mark) => {
        await this.#reach(clock, "install adopt: before");
        await this.#wait(clock);
        assert(incoming !== null, "the incoming state must be open");
        assert(
          incoming.store.appliedIndex === mark.index,
          "the incoming state must match the snapshot",
        );
        incoming.database.isIncoming = false;
        const copied = { installed: mark, copiedAt: mark.index };
        this.#mountedState = { ...incoming, ...copied, damage: null };
        await this.#reach(clock, "install adopt: after");
        await this.#wait(clock);
      },
      removeOld: () => this.#step(clock, "install remove-old"),
      release: async () => {},
    };
  }

  async #step(clock: IncarnationClock, name: string): Promise<void> {
    await this.#reach(clock, `${name}: before`);
    await this.#wait(clock);
    await this.#reach(clock, `${name}: after`);
  }

  /** Waits for the duration of a sync, which directory changes need. */
  async #wait(clock: IncarnationClock): Promise<void> {
    await clock.after(this.#drawMs(this.#speed.syncMsMax) + this.troubles.slowMs);
    while (this.troubles.isHanging) await clock.after(HANG_LOOK_MS);
  }

  async #reach(clock: IncarnationClock, point: string): Promise<void> {
    const action = this.#steps.reach(point);
    if (action === "delay") await clock.after(this.#steps.drawDelayMs());
    if (!clock.isAlive) await clock.after(0);
    if (action === "error") throw this.troubles.fail("EIO", point);
  }

  #drawMs(max: number): number {
    return max === 0 ? 0 : nextBelow(this.#prng, max * 4 + 1) / 4;
  }
}

function emptyMedium(): Medium {
  const log = new DiskImage({ tracksDurability: true });
  const state = { state: new Map(), stateIndex: 0, installed: null, copiedAt: null };
  return { log, ...state, stateDamage: null };
}
