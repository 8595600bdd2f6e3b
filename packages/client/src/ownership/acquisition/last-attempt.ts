/**
 * The last attempt of a waiter whose time is up. One request deletes its entry or grants it
 * (`ownership/mutex/leave.ts`), and also reads what the error needs to name the holder. A waiter
 * for which that would be too expensive just deletes its entry.
 */
import type { ClientContext } from "../../etcd/context.ts";
import type { Comparison } from "../../etcd/kv/compare.ts";
import { op, type RangeResult } from "../../etcd/kv/op.ts";
import { waitAtMost } from "../../lifecycle/lifecycle.ts";
import type { LeaveResult } from "../mutex/leave.ts";
import type { Entry } from "../mutex/mutex.ts";
import { queuePrefix, type View } from "../mutex/order.ts";
import { LocalQueues } from "../waiting/local-queue.ts";
import { FRONT_OF_QUEUE, type QueueReads, readQueue, readQueues } from "./explain-timeout.ts";

/**
 * On etcd, a waiter makes no last attempt if it has seen more keys in its queue. etcd would read
 * them all for each attempt, and apply no other write meanwhile.
 */
export const ETCD_QUEUE_KEYS_MAX = 128;

/** A wait whose time is up. */
export interface Expiry {
  /** The entry is granted only if these are true too. */
  readonly conditions: readonly Comparison[];
  /** The names whose holder its error reports. */
  readonly explained: readonly string[];
  /** When the request began, on the client's clock. */
  readonly sinceMs: number;
  /** The reads for the error, if they have already begun. Their deadline is that of the attempt. */
  readonly reads: QueueReads | null;
}

/** A last attempt in progress, with the reads for its error. */
export interface Leaving extends QueueReads {
  /** Resolves by `deadlineMs`, with a view if the entry was kept. Never rejects. */
  readonly view: Promise<View | null>;
}

/** Null if the request has failed. */
type Response = Promise<LeaveResult | null>;

/** The last attempts of one client. */
export class LastAttempts {
  readonly #context: ClientContext;
  /**
   * The first names of the attempts that have no response yet. Each name has one at a time, so
   * that waiters which time out together cost only one.
   */
  readonly #pending = new Set<string>();

  constructor(context: ClientContext) {
    this.#context = context;
  }

  /**
   * @param last the entry's latest view
   * @returns null if the waiter makes no last attempt
   */
  maybeBegin(
    entry: Entry,
    last: View | null,
    { conditions, explained, sinceMs, reads: begun }: Expiry,
  ): Leaving | null {
    if (!this.#mayAttempt(entry, last)) return null;
    const context = this.#context;
    const { promise: response, resolve: respond } = Promise.withResolvers<LeaveResult | null>();
    const carried: string[] = [];
    let mayCarry = this.#mayCarryReads(entry);
    const read = (name: string, timeoutMs: number): Promise<RangeResult> =>
      mayCarry
        ? this.#queueFrom(response, carried.push(name) - 1, name, timeoutMs)
        : readQueue(context, name, timeoutMs);
    const { queues, deadlineMs } = begun ?? readQueues(context, explained, sinceMs, read);
    mayCarry = false; // A read that is repeated later needs a request of its own.
    // Nobody awaits them after a grant.
    for (const queue of queues) queue.catch(() => {});

    const reads = carried.map((name) => op.getAll(queuePrefix(name), FRONT_OF_QUEUE));
    entry.leave(last, { conditions, reads }).then(respond, () => respond(null));
    return { queues, deadlineMs, view: this.#viewFrom(response, entry.names[0]!, deadlineMs) };
  }

  /** Whether the reads for the error can be part of the write, and so take as long. */
  #mayCarryReads({ code, names }: Entry): boolean {
    // etcd would read the whole queue for them too. The error of a campaign takes a second read.
    if (!this.#context.transport.server.isConclave || code !== "LOCK_LOST") return false;
    // Tasks that wait in this client share the reads, and need no write when they time out.
    return !names.some((name) => this.#context.singleton(LocalQueues).hasWaiters(name));
  }

  #mayAttempt({ names }: Entry, last: View | null): boolean {
    if (this.#pending.has(names[0]!)) return false;
    if (this.#context.transport.server.isConclave) return true;
    return last?.queues.every(({ keyCount = 0 }) => keyCount <= ETCD_QUEUE_KEYS_MAX) ?? false;
  }

  async #viewFrom(response: Response, name: string, deadlineMs: number): Promise<View | null> {
    const { clock } = this.#context.runtime;
    this.#pending.add(name);
    const isInTime = await waitAtMost(clock, Math.max(0, deadlineMs - clock.nowMs()), response);
    this.#pending.delete(name);
    return isInTime ? ((await response)?.view ?? null) : null;
  }

  /**
   * The range at position `at` of the response. A cluster with slow disks still answers reads, so
   * the queue is also read by itself if that response fails, or takes half of the time.
   */
  async #queueFrom(
    response: Response,
    at: number,
    name: string,
    timeoutMs: number,
  ): Promise<RangeResult> {
    const { clock } = this.#context.runtime;
    const deadlineMs = clock.nowMs() + timeoutMs;
    const carried = response.then((result) => result?.ranges[at] ?? null);
    const prompt = (await waitAtMost(clock, timeoutMs / 2, carried)) ? await carried : null;
    if (prompt !== null) return prompt;
    const leftMs = Math.max(1, Math.round(deadlineMs - clock.nowMs()));
    const alone = readQueue(this.#context, name, leftMs);
    return await Promise.race([alone, carried.then((range) => range ?? alone)]);
  }
}
