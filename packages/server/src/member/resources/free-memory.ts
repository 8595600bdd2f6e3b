import type { Clock } from "@conclave/base";
import type { HostResources } from "../../observe/host-resources.ts";

const MIB = 1024 * 1024;

/** What stays free for the next step of the response, and for the kernel's buffers. */
const SPARE_PART = 1 / 32;
const SPARE_BYTES_MAX = 16 * MIB;
/** After a collection that has freed too little, requests cause none for this long. ms */
const COLLECTION_PAUSE_MS = 1_000;

/** Decides whether a very large response fits beside what the process has now. */
export class FreeMemory {
  readonly collectGarbage: () => void;
  readonly #shrinkHeap: () => void;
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

  hasFree(bytes: number): boolean {
    const { memoryBytes } = this.#host;
    const spareBytes = Math.min(SPARE_PART * memoryBytes, SPARE_BYTES_MAX);
    return this.#host.usedBytes() + bytes + spareBytes <= memoryBytes;
  }
}
