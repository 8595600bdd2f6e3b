import type { Clock } from "@conclave/base";
import type { HostResources } from "../../observe/host-resources.ts";
import { garbageLimiter, type LimitGarbage } from "../../storage/disk/limit-garbage.ts";

const MIB = 1024 * 1024;

/** What stays free for the next step of the response, and for the kernel's buffers. */
const SPARE_PART = 1 / 32;
const SPARE_BYTES_MAX = 16 * MIB;
/** V8 collects buffers by itself before they take this much. */
const UNCOLLECTED_BYTES_MAX = 128 * MIB;
/** After a collection that has freed too little, requests cause none for this long. ms */
const COLLECTION_PAUSE_MS = 1_000;

/** Decides whether a very large response fits beside what the process has now. */
export class FreeMemory {
  readonly collectGarbage: () => void;
  readonly #shrinkHeap: () => void;
  readonly #limitGarbage: LimitGarbage;
  readonly #host: Pick<HostResources, "memoryBytes" | "usedBytes">;
  readonly #clock: Clock;
  #collectsFromMs = Number.NEGATIVE_INFINITY;

  constructor(
    host: Pick<HostResources, "memoryBytes" | "usedBytes">,
    clock: Clock,
    collectGarbage: () => void,
    shrinkHeap: () => void,
  ) {
    this.#host = host;
    this.#clock = clock;
    this.collectGarbage = collectGarbage;
    this.#shrinkHeap = shrinkHeap;
    this.#limitGarbage = garbageLimiter(host.memoryBytes, () => host.usedBytes(), collectGarbage);
  }

  /** Collects garbage before it says no, because that may hold the previous large response. */
  maybeMakeRoom(bytes: number): boolean {
    if (this.hasFree(bytes)) return true;
    if (this.#clock.nowMs() < this.#collectsFromMs) return false;
    this.makeRoom(bytes);
    if (this.hasFree(bytes)) return true;
    this.#collectsFromMs = this.#clock.nowMs() + COLLECTION_PAUSE_MS;
    // The caller abandons its response, which may have filled the memory.
    this.#clock.setTimer(0, this.collectGarbage);
    return false;
  }

  /** For work that cannot be refused, and so must not be subject to the pause. */
  makeRoom(bytes: number): void {
    if (this.hasFree(bytes)) return;
    this.collectGarbage();
    if (!this.hasFree(bytes)) this.#shrinkHeap();
  }

  /** Long work reports the buffers that it has dropped. */
  onGarbage(bytes: number): void {
    if (!this.hasFree(UNCOLLECTED_BYTES_MAX)) this.#limitGarbage(bytes);
  }

  hasFree(bytes: number): boolean {
    const { memoryBytes } = this.#host;
    const spareBytes = Math.min(SPARE_PART * memoryBytes, SPARE_BYTES_MAX);
    return this.#host.usedBytes() + bytes + spareBytes <= memoryBytes;
  }
}
