import type { Clock } from "@conclave/base";
import type { ClientContext } from "../../etcd/context.ts";
import { inDoubt, orAborted } from "../../support/async/abort.ts";
import { Patience } from "../transact/contention/patience.ts";
import type { Name } from "./latch-format.ts";

/** One call of `countDown`. */
export interface Count {
  readonly by: Name | undefined;
  /** The remaining count after it. */
  readonly left: PromiseWithResolvers<number>;
  isSent: boolean;
  isCancelled: boolean;
}

/** Applies as many of the first counts as one transaction can, and returns the remaining count after each. */
type Write = (counts: readonly Count[], patience: Patience) => Promise<readonly number[]>;

/** The counts of a latch with a write in progress. */
interface Queue {
  /** Those that wait for the next write. */
  readonly waiting: Count[];
  readonly patience: Patience;
}

/** Combines a client's concurrent counts of one latch, because separate transactions would conflict with each other. */
export class LatchBatcher {
  readonly #clock: Clock;
  readonly #queues = new Map<string, Queue>();

  constructor({ runtime }: ClientContext) {
    this.#clock = runtime.clock;
  }

  /** @throws what `write` throws; the signal's reason, with outcome `"unknown"` if the count may have been applied */
  async add(
    latch: string,
    by: Count["by"],
    write: Write,
    signal: AbortSignal,
    timeoutMs: number | undefined,
  ): Promise<number> {
    const count: Count = {
      by,
      left: Promise.withResolvers(),
      isSent: false,
      isCancelled: signal.aborted,
    };
    const queue = this.#queues.get(latch) ?? { waiting: [], patience: new Patience() };
    queue.waiting.push(count);
    using _caller = queue.patience.addCaller(this.#clock, timeoutMs);
    if (!this.#queues.has(latch)) {
      this.#queues.set(latch, queue);
      queueMicrotask(() => void this.#drain(latch, queue, write));
    }
    try {
      return await orAborted(count.left.promise, signal);
    } catch (error) {
      count.isCancelled = true;
      throw signal.aborted && count.isSent ? inDoubt(error) : error;
    }
  }

  async #drain(latch: string, { waiting, patience }: Queue, write: Write): Promise<void> {
    while (waiting.length > 0) {
      const batch = waiting.splice(0);
      for (const count of batch) count.isSent = true;
      try {
        while (batch.length > 0) {
          const lefts = await write(batch, patience);
          batch.splice(0, lefts.length).forEach(({ left }, at) => void left.resolve(lefts[at]!));
        }
      } catch (error) {
        for (const { left } of batch) left.reject(error);
      }
    }
    this.#queues.delete(latch);
  }
}
