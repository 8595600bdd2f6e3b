import { systemClock } from "@conclave/base";
import { type MemberId, type Membership, membershipOf } from "@conclave/raft";
import { type ClusterMember, StateMachine } from "@conclave/state-machine";
import { applyEntry } from "../member/state/apply-entry.ts";
import { readState } from "../member/state/state-loading.ts";
import { profileOf } from "../storage/data-directory.ts";
import { DataDirectoryError, StateCorruption } from "../storage/disk/errors.ts";
import { nodeDisk } from "../storage/disk/node-disk.ts";
import type { MemberProfile } from "../storage/member-profile.ts";
import type { StorageOptions } from "../storage/open-log.ts";
import { membersOfLog } from "../storage/open-log.ts";
import type { MemberStorage } from "../storage/recovery.ts";
import { openStorage } from "../storage/recovery.ts";

export interface OfflineOptions extends Partial<StorageOptions> {
  /** Whether a state that does not match its stored digest counts as damaged. Default true. */
  readonly checksDigest?: boolean;
  /** Called while the state is read. */
  readonly onProgress?: ((readBytes: number, ofBytes: number) => void) | undefined;
}

/** The data of a stopped member: its log, and the state after applying all of it. */
export class OfflineMember {
  readonly profile: MemberProfile;
  readonly storage: MemberStorage;
  readonly machine: StateMachine;

  /** Rejects when a disk write fails, because pending writes then never complete. */
  readonly failed: Promise<never>;

  private constructor(
    profile: MemberProfile,
    storage: MemberStorage,
    machine: StateMachine,
    failed: Promise<never>,
  ) {
    this.failed = failed;
    this.profile = profile;
    this.storage = storage;
    this.machine = machine;
  }

  /** @throws DataDirectoryError if the directory is empty, in use, or too damaged to repair without peers */
  static async open(
    path: string,
    { onProgress, checksDigest, ...options }: OfflineOptions = {},
  ): Promise<OfflineMember> {
    const profile = await profileOf(nodeDisk, path);
    if (profile === null) {
      throw new DataDirectoryError("FOREIGN", `${path} contains no Conclave data`);
    }
    const clock = systemClock({ keepsProcessAlive: true });
    const { promise: failed, reject: fail } = Promise.withResolvers<never>();
    failed.catch(() => {}); // handled where it is awaited
    const storage = await Promise.race([
      openStorage(path, { identity: profile, clock, onFatal: fail, isLastCopy: true, ...options }),
      failed,
    ]);
    try {
      const machine = new StateMachine({ store: storage.store, founders: profile.members });
      const ofBytes = await storage.store.sizeBytes();
      const progressTimer = setInterval(() => onProgress?.(machine.sizeBytes, ofBytes), 200);
      await readState(storage.store, machine, { checksDigest }).finally(() =>
        clearInterval(progressTimer),
      );
      // These entries are not sealed, so they change only the store's memory. They remain in the log.
      for (const entry of storage.recovered.entries) {
        if (entry.index > machine.appliedIndex) applyEntry(machine, entry, { onResult() {} });
      }
      return new OfflineMember(profile, storage, machine, failed);
    } catch (error) {
      await storage.close();
      if (!(error instanceof StateCorruption) || options.stateDamage !== undefined) throw error;
      return OfflineMember.open(path, { ...options, onProgress, stateDamage: error });
    }
  }

  /** The voters and learners after the last entry of the log. */
  get membership(): Membership {
    const { recovered } = this.storage;
    if (recovered.floor !== null) return membersOfLog(recovered);
    return membershipOf(this.profile.members.map(({ id }) => id));
  }

  /** The other members, as last known to this one. */
  get others(): ReadonlyMap<MemberId, ClusterMember> {
    const members = new Map(this.machine.members());
    members.delete(this.profile.memberId);
    return members;
  }

  close(): Promise<void> {
    return this.storage.close();
  }
}
