import { isError, Status, type Timer } from "@conclave/base";
import type { ServerStream, ServerStreamHandler } from "@conclave/rpc";
import { Maintenance, SnapshotRequest, SnapshotResponse } from "@conclave/wire";
import { noLeader } from "@conclave/wire/etcd-errors";
import { backupEndOf } from "../backup/backup-end.ts";
import { isUnsavable } from "../backup/etcd-users.ts";
import { beginBackup, type MemberBackup } from "../backup/member-backup.ts";
import type { BackupEnd } from "../backup/snapshot-survey.ts";
import type { Member } from "../member/member.ts";
import { IGNORING } from "./held-stream.ts";
import type { MethodRegistry } from "./method-registry.ts";
import { wantsCurrent } from "./move-client.ts";

/** The same size as in etcd. */
const BLOB_BYTES = 32 * 1024;
const BLOB_TAG = 0x1a;
/** Maximum number of concurrent snapshots. Each keeps the disk and much of a core busy. */
const SNAPSHOTS_MAX = 4;
/** Changes made during a snapshot take space until it ends, so it is aborted if the client reads nothing for this long. */
const BLOCKED_MS_MAX = 5 * 60_000;
/** Short enough for the client to try other members. */
const CATCH_UP_MS_MAX = 1_000;

/** Maintenance.Snapshot: streams the state in etcd's file format. Each piece is produced when the client can receive it. */
export function registerSnapshotCall(methods: MethodRegistry, member: Member): void {
  let running = 0;
  const opener = (stream: ServerStream): ServerStreamHandler => {
    if (
      running === SNAPSHOTS_MAX ||
      (running > 0 && !member.capacity.allows("snapshots", running + 1, stream))
    ) {
      const sending = running === 1 ? "a snapshot" : `${running} snapshots`;
      const message = `this member is already sending ${sending}; try again later`;
      stream.end(Status.RESOURCE_EXHAUSTED, message);
      return IGNORING;
    }
    running += 1;
    const call = new SnapshotCall(stream, member);
    void call.done.then(() => {
      running -= 1;
    });
    return call;
  };
  methods.stream(Maintenance.Snapshot.path, opener);
}

/** Encodes a SnapshotResponse up to its last field, the blob, which is sent separately because copying it is expensive. */
function headOf({ length }: Uint8Array, remainingBytes: number, isCurrent: boolean): Uint8Array {
  const varint = [(length & 0x7f) | 0x80, ((length >>> 7) & 0x7f) | 0x80, length >>> 14];
  return Buffer.concat([
    SnapshotResponse.encode({ remainingBytes, isCurrent }),
    Uint8Array.of(BLOB_TAG, ...varint),
  ]);
}

class SnapshotCall implements ServerStreamHandler {
  /** Resolves when all resources of the call are released. */
  readonly done: Promise<void>;
  readonly #stream: ServerStream;
  readonly #member: Member;
  /** The end of the client's previous backup, or null for a full snapshot. */
  readonly #since = Promise.withResolvers<BackupEnd | null>();
  #isOver = false;
  #resume: (() => void) | null = null;

  constructor(stream: ServerStream, member: Member) {
    this.#stream = stream;
    this.#member = member;
    this.done = this.#serve();
  }

  onMessage(message: Uint8Array): void {
    try {
      const { since } = SnapshotRequest.decode(message);
      this.#since.resolve(since === null ? null : backupEndOf(since));
    } catch {
      this.#since.resolve(null); // etcd does not read the request either.
    }
  }

  onHalfClose(): void {
    this.#since.resolve(null);
  }

  onCancel(): void {
    this.#isOver = true;
    this.#since.resolve(null);
    this.#resume?.();
  }

  onDrain(): void {
    this.#resume?.();
  }

  async #serve(): Promise<void> {
    try {
      const since = await this.#since.promise;
      if (this.#isOver) return;
      const mustBeCurrent = wantsCurrent(this.#stream.metadata);
      const isRefused = mustBeCurrent && !(await this.#catchUp());
      if (this.#isOver) return;
      if (isRefused) return this.#stream.end(Status.UNAVAILABLE, noLeader.message);
      const backup = await beginBackup(this.#member, since);
      try {
        await this.#send(backup, mustBeCurrent);
      } finally {
        await backup.close();
      }
      this.#stream.end(Status.OK);
    } catch (error) {
      const reason = isError(error) ? error.message : String(error);
      // Clients retry after UNAVAILABLE.
      const code = isUnsavable(error) ? Status.FAILED_PRECONDITION : Status.UNAVAILABLE;
      this.#stream.end(code, `the snapshot is incomplete: ${reason}`);
    }
  }

  /**
   * A member that was just cut off or restarted knows a leader, and still lacks writes.
   * @returns whether this member has all writes that were acknowledged before the call
   */
  #catchUp(): Promise<boolean> {
    const { clock, consensus } = this.#member;
    if (consensus.raft.leader === 0n) return Promise.resolve(false);
    const { promise, resolve } = Promise.withResolvers<boolean>();
    const onRefused = (): void => resolve(false);
    const timer = clock.setTimer(CATCH_UP_MS_MAX, onRefused);
    consensus.readLinearizable({ onReadable: () => resolve(true), onRefused }, true);
    return promise.finally(() => timer.cancel());
  }

  async #send({ sizeBytes, pieces, keepLast }: MemberBackup, isCurrent: boolean): Promise<void> {
    let remainingBytes = sizeBytes ?? 0;
    for await (const piece of pieces) {
      for (let at = 0; at < piece.length; at += BLOB_BYTES) {
        const blob = piece.subarray(at, at + BLOB_BYTES);
        remainingBytes = Math.max(0, remainingBytes - blob.length);
        const hasRoom = this.#stream.send(headOf(blob, remainingBytes, isCurrent), blob);
        if (!hasRoom) await this.#waitForDrain();
        if (this.#isOver) return;
      }
      keepLast(this.#stream.queuedBytes);
    }
  }

  /** Resolves when the stream has drained or is cancelled. */
  async #waitForDrain(): Promise<void> {
    if (this.#isOver) return;
    let timer: Timer | undefined;
    await new Promise<void>((resolve, reject) => {
      this.#resume = resolve;
      const giveUp = () => reject(new Error("the client stopped reading"));
      timer = this.#member.clock.setTimer(BLOCKED_MS_MAX, giveUp);
    }).finally(() => timer?.cancel());
    this.#resume = null;
  }
}
