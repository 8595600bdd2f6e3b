import type { ClientContext } from "../../etcd/context.ts";
import { type Comparison, compare } from "../../etcd/kv/compare.ts";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { type Op, op } from "../../etcd/kv/op.ts";
import { pause } from "../../support/async/abort.ts";
import { drawNonce } from "../../support/runtime/runtime.ts";
import type { RequestLimits } from "./limit-leases.ts";

/** The first in the queue has this many of its own round trips to write, and at least `TURN_MS_MIN`. Then it is presumed dead. */
const TURN_ROUND_TRIPS = 4;
const TURN_MS_MIN = 100;
/** The interval at which waiters near the front poll, and about the shortest that a turn takes. */
const POLL_MS = 2;
/**
 * A waiter pauses for `POLL_MS` for each ticket ahead of it beyond this many, so its requests grow
 * with the logarithm of the queue's length, and it is awake when its turn comes. Count.
 */
const NEAR_TICKETS = 3;

/**
 * Orders the processes that compete to write one key. Compare-and-swap alone always favours the process nearest to the server.
 *
 * A process that keeps losing stores a ticket. While there are tickets, only the owner of the oldest one writes. The limit does
 * not depend on this: removing a live ticket, or ignoring tickets, costs only fairness.
 */
export class WriteQueue {
  readonly #context: ClientContext;
  readonly #prefix: string;
  #ticket: { readonly key: string; revision: number } | null = null;

  constructor(context: ClientContext, prefix: string) {
    this.#context = context;
    this.#prefix = prefix;
  }

  /** True if no other process is ahead of this one. */
  get isFirst(): Comparison {
    const tickets = compare({ prefix: this.#prefix });
    return this.#ticket ? tickets.createRevision.gt(this.#ticket.revision - 1) : tickets.absent();
  }

  /** Operations that remove the ticket together with the write. Call {@link onWritten} if they succeed. */
  get leaveOps(): Op<unknown>[] {
    return this.#ticket === null ? [] : [op.delete(this.#ticket.key)];
  }

  onWritten(): void {
    this.#ticket = null;
  }

  /** Removes a ticket that was not used. If that fails, the next process in the queue removes it. */
  leave(): void {
    if (this.#ticket !== null) this.#context.kv.delete(this.#ticket.key).catch(() => {});
    this.#ticket = null;
  }

  /**
   * Stores a ticket and waits until it is the oldest.
   * @param key is read together with the queue
   * @param checkDeadline returns the milliseconds that are left
   * @returns the state of `key` when the turn came, and the revision of that read
   * @throws ConclaveError; what `checkDeadline` throws
   */
  async waitForTurn(
    key: string,
    { leaseId, roundTripMs, limits }: TurnOptions,
    checkDeadline: () => number,
  ): Promise<{ readonly pair: KeyValue | null; readonly revision: number }> {
    const { clock, prng } = this.#context.runtime;
    this.#ticket ??= { key: this.#prefix + drawNonce(prng), revision: 0 };
    const ticket = this.#ticket;
    const turnMs = Math.ceil(Math.max(TURN_MS_MIN, TURN_ROUND_TRIPS * roundTripMs));
    const enter = op.put(ticket.key, `${turnMs}`, { leaseId });
    const oldest = op.getAll({ prefix: this.#prefix }, { sort: { by: "create" }, limit: 1 });
    let writes: Op<unknown>[] = [enter];
    let ahead = { revision: 0, untilMs: 0 };
    let ticketsPerRevision = 0;
    for (; ; checkDeadline()) {
      const txn = this.#context.txn().then(...writes, oldest, op.get(ticket.key), op.get(key));
      const { results, revision } = await txn.commitAs("idempotent", limits);
      const [{ items, count }, own, pair] = results.slice(-3) as QueueState;
      const [first] = items;
      writes = own === null ? [enter] : [];
      if (first === undefined || own === null) continue;
      ticket.revision = own.createRevision;
      if (first.createRevision === own.createRevision) return { pair, revision };
      if (first.createRevision !== ahead.revision) {
        const allowedMs = Math.min(Number(first.text) || 0, limits.timeoutMs / 2);
        ahead = { revision: first.createRevision, untilMs: clock.nowMs() + allowedMs };
      }
      // `count` gives the position only while this ticket is the newest. Later it is estimated.
      const revisionsAhead = own.createRevision - first.createRevision;
      ticketsPerRevision ||= (count - 1) / revisionsAhead;
      const distance = Math.round(ticketsPerRevision * revisionsAhead) - NEAR_TICKETS;
      const turnLeftMs = ahead.untilMs - clock.nowMs();
      const pauseMs = Math.min(POLL_MS * Math.max(1, distance), turnLeftMs, checkDeadline());
      if (turnLeftMs <= 0) writes = [op.delete(first.keyText)];
      else await pause(clock, pauseMs);
    }
  }
}

interface TurnOptions {
  /** Removes the ticket of a process that dies while no other is waiting. */
  readonly leaseId: bigint;
  readonly roundTripMs: number;
  readonly limits: RequestLimits;
}

type QueueState = [
  oldest: { readonly items: readonly KeyValue[]; readonly count: number },
  ticket: KeyValue | null,
  pair: KeyValue | null,
];
