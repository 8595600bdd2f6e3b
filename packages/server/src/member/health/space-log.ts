import type { StateMachine } from "@conclave/state-machine";
import type { MemberOptions } from "../member-options.ts";
import type { IndexSpace } from "../resources/index-space.ts";
import { headroomOf, isWellBelowQuota } from "../resources/space-pressure.ts";
import { logLargestPrefixes } from "./largest-prefixes.ts";

type SpaceLogOptions = Pick<MemberOptions, "historyRetention" | "quotaBytes" | "defer" | "logger">;

/** Logs why writes are refused for the quota or the index, and how to make room. */
export class SpaceLog {
  readonly #machine: StateMachine;
  readonly #index: IndexSpace;
  readonly #o: SpaceLogOptions;
  /** Stays set until there is ample room, because a busy index crosses its limit all the time. */
  #isIndexFull = false;

  constructor(machine: StateMachine, index: IndexSpace, options: SpaceLogOptions) {
    this.#machine = machine;
    this.#index = index;
    this.#o = options;
  }

  /** Requires: the state is loaded. */
  onTick(): void {
    const { isFull, hasRoom, requiredBytes, bytesMax } = this.#index;
    if (this.#isIndexFull && hasRoom) {
      this.#isIndexFull = false;
      this.#o.logger.info("the index has room again");
    }
    if (this.#isIndexFull || !isFull) return;
    this.#isIndexFull = true;
    const isHistory = isWellBelowQuota(requiredBytes, bytesMax);
    const remedy = isHistory
      ? "its history will be compacted shortly; add memory to keep more"
      : `let workers drain their queues, ${this.#deleting}, or add memory`;
    this.#o.logger.warn(
      `the index is full; refusing plain writes, while leases, locks and queue workers continue: ${remedy}`,
      this.#indexFields,
    );
    if (!isHistory) logLargestPrefixes(this.#machine, "the index is full", this.#o);
  }

  /** This member has raised the NOSPACE alarm. */
  onAlarm(cause: "quota" | "index"): void {
    const { quotaBytes, logger } = this.#o;
    const event = cause === "quota" ? "space quota exceeded" : "the index and its reserve are full";
    const raising = `${event}; raising the NOSPACE alarm, which refuses writes: ${this.#deleting}`;
    const ending = "This member will disarm the alarm once";
    if (cause === "quota") {
      const { sizeBytes, historyBytes } = this.#machine;
      const headroomKiB = Math.ceil(headroomOf(quotaBytes) / 1024);
      logger.warn(
        `${raising}, or raise --quota-backend-bytes. ${ending} ${headroomKiB} KiB of the quota are free`,
        { quotaBytes, sizeBytes, historyBytes },
      );
    } else {
      const message = `${raising}, or add memory. ${ending} a quarter of the reserve is free`;
      logger.warn(message, this.#indexFields);
    }
    logLargestPrefixes(this.#machine, event, this.#o);
  }

  get #deleting(): string {
    return this.#o.historyRetention?.kind === "everything"
      ? "delete keys with `conclave del` and then run `conclave compaction`"
      : "delete keys with `conclave del`";
  }

  get #indexFields(): Record<string, number> {
    const { bytesMax: indexBytesMax, sizeBytes: indexBytes, historyBytes } = this.#index;
    const { keyCount, leaseCount } = this.#machine;
    return { indexBytesMax, indexBytes, historyBytes, keyCount, leaseCount };
  }
}
