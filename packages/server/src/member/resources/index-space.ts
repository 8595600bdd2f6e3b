import { Status } from "@conclave/base";
import { ROW_BYTES, type StateMachine } from "@conclave/state-machine";
import { type EtcdError, INDEX_FULL } from "@conclave/wire";
import {
  headroomOf,
  indexPressure,
  isWellBelowQuota,
  type SpacePressure,
} from "./space-pressure.ts";

/** The fraction of V8's heap limit that leases may take. */
const LEASES_HEAP_PART = 1 / 2;

/** The fraction of the limit that coordination may use beyond it. */
const RESERVE_PART = 1 / 16;
/** The fraction of the reserve that must be free for the alarm to end. */
const RESERVE_HEADROOM_PART = 1 / 4;
/**
 * The fraction of the reserve that a member lets the plain writes in progress take. They are
 * checked before they are applied, so a burst would otherwise leave no reserve to drain it.
 */
const RESERVE_OVERSHOOT_PART = 1 / 8;
/** More than the writes in progress can add. Further from the limit, no write is examined. */
const NEAR_BYTES = 64 * 1024 ** 2;
/**
 * The last seconds of history are never compacted, so they need a limit: this fraction of the
 * memory. It must leave room for requests at all their limits in a member with 512 MiB.
 */
const MEMORY_PART_MAX = 9 / 32;

export interface IndexSpaceOptions {
  /** Infinity: none. */
  readonly bytesMax: number;
  /** Whether automatic compaction is off. */
  readonly keepsHistory?: boolean | undefined;
  readonly memoryBytes?: number | undefined;
  readonly heapBytesMax?: number | undefined;
}

/**
 * The index of keys, history and leases, measured against this member's limit for it. At the limit,
 * plain writes are refused. Coordination continues in a reserve, because draining a queue takes
 * leases and puts. Only an exhausted reserve raises the alarm.
 */
export class IndexSpace {
  /** Infinity: none. */
  readonly bytesMax: number;
  /** Released SDKs do not repeat a request with this status. */
  readonly refusal: EtcdError;
  readonly #machine: StateMachine;
  /** Unlike the keys, leases are on the heap, which does not grow with a large memory. */
  readonly #leaseWeight: number;
  /** At least `bytesMax`. See {@link onTick}. */
  #fullBytes: number;
  /** The compaction after which `#fullBytes` was computed. */
  #compactRevision = -1;
  readonly #keepsHistory: boolean;
  readonly #reserveBytes: number;
  readonly #overflowBytes: number;
  /** The smallest size since the start. History that was loaded is in memory already. */
  #smallestBytes = Number.POSITIVE_INFINITY;
  /** The most keys that have existed since the index became full. */
  #keyCountMax = 0;
  /** What the writes in progress will add without a lease. Counted only while {@link isNearlyFull}. */
  pendingBytes = 0;

  constructor(machine: StateMachine, options: IndexSpaceOptions) {
    const { bytesMax, memoryBytes = Infinity, heapBytesMax = Infinity } = options;
    this.#keepsHistory = options.keepsHistory ?? false;
    this.#reserveBytes = bytesMax === Infinity ? 0 : Math.floor(RESERVE_PART * bytesMax);
    // The default limit is a quarter of the memory. A flag above that raises this one in proportion.
    this.#overflowBytes = MEMORY_PART_MAX * Math.max(memoryBytes, 4 * bytesMax);
    this.#machine = machine;
    this.bytesMax = bytesMax;
    this.#fullBytes = bytesMax;
    const leaseBytesMax = LEASES_HEAP_PART * heapBytesMax;
    this.#leaseWeight = bytesMax === Infinity ? 1 : Math.max(1, bytesMax / leaseBytesMax);
    this.refusal = {
      code: Status.FAILED_PRECONDITION,
      message: `${INDEX_FULL} (${bytesMax}); delete keys or revoke leases, or give the members more memory`,
    };
  }

  /** What counts toward the limit. */
  get sizeBytes(): number {
    const { indexBytes, leaseBytes } = this.#machine;
    return indexBytes + Math.ceil(this.#leaseWeight * leaseBytes);
  }

  /** The part of the size that compactions can remove. */
  get historyBytes(): number {
    return this.#machine.indexHistoryBytes;
  }

  /** The part of the size that automatic compaction cannot remove. */
  get requiredBytes(): number {
    return this.sizeBytes - (this.#keepsHistory ? 0 : this.historyBytes);
  }

  get isNearlyFull(): boolean {
    return this.sizeBytes + NEAR_BYTES >= this.bytesMax;
  }

  /** Whether plain writes are refused. */
  get isFull(): boolean {
    return this.sizeBytes >= this.#fullBytes;
  }

  /** Whether there is enough space that it would not be full again at once. */
  get hasRoom(): boolean {
    return this.sizeBytes + headroomOf(this.bytesMax) <= this.#fullBytes;
  }

  /** Whether the reserve is used up, which raises the alarm. */
  get isExhausted(): boolean {
    return this.#reserveFreeBytes <= 0;
  }

  /** Whether enough of the reserve is free that the alarm would not return at once. */
  get hasReserveRoom(): boolean {
    return this.#reserveFreeBytes >= RESERVE_HEADROOM_PART * this.#reserveBytes;
  }

  get #reserveFreeBytes(): number {
    return this.#fullBytes + this.#reserveBytes - this.requiredBytes;
  }

  /** Whether a write that puts keys is accepted, unless the alarm is raised. */
  admits(isCoordination: boolean): boolean {
    if (isCoordination) {
      const floorBytes = Math.max(this.#fullBytes, this.#smallestBytes);
      // Deleting many keys is the remedy for a full index, so its history must not stop locks.
      const deletedKeys = Math.max(0, this.#keyCountMax - this.#machine.keyCount);
      const countedBytes = this.sizeBytes - deletedKeys * ROW_BYTES;
      return countedBytes < Math.max(this.#overflowBytes, floorBytes + this.#reserveBytes);
    }
    const overshootBytes = this.requiredBytes + this.pendingBytes - this.#fullBytes;
    return !this.isFull && overshootBytes < RESERVE_OVERSHOOT_PART * this.#reserveBytes;
  }

  get pressure(): SpacePressure {
    return indexPressure(this, this.bytesMax);
  }

  /**
   * A compaction keeps the keys that its own revision deleted, so those of the last delete go only
   * after a further write. If nothing else fills the index, this leaves some room for that write.
   */
  onTick(): void {
    const { isLoaded, needsCompaction, compactRevision, revision, keyCount } = this.#machine;
    this.#keyCountMax = this.isFull ? Math.max(this.#keyCountMax, keyCount) : keyCount;
    if (isLoaded) this.#smallestBytes = Math.min(this.#smallestBytes, this.sizeBytes);
    if (!isLoaded || needsCompaction || compactRevision === this.#compactRevision) return;
    this.#compactRevision = compactRevision;
    const { sizeBytes, historyBytes, bytesMax } = this;
    const awaitsWrite =
      compactRevision === revision && isWellBelowQuota(sizeBytes - historyBytes, bytesMax);
    const neededBytes = awaitsWrite ? sizeBytes + 2 * headroomOf(bytesMax) : 0;
    this.#fullBytes = Math.max(bytesMax, neededBytes);
  }
}
