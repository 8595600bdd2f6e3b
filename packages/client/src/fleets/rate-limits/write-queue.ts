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
const POLL_MS = 2;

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
   * @returns the state of `key` when the turn came, and the revision of that read
   * @throws ConclaveError; what `checkDeadline` throws
   */
  async waitForTurn(
    key: string,
    { leaseId, roundTripMs, limits }: TurnOptions,
    checkDeadline: () => void,
  ): Promise<{ readonly pair: KeyValue | null; readonly revision: number }> {
    const { clock, prng } = this.#context.runtime;
    this.#ticket ??= { key: this.#prefix + drawNonce(prng), revision: 0 };
    const ticket = this.#ticket;
    const turnMs = Math.ceil(Math.max(TURN_MS_MIN, TURN_ROUND_TRIPS * roundTripMs));
    const enter = op.put(ticket.key, `${turnMs}`, { leaseId });
    const oldest = op.getAll({ prefix: this.#prefix }, { sort: { by: "create" }, limit: 1 });
    let writes: Op<unknown>[] = [enter];
    let ahead = { revision: 0, untilMs: 0 };
    for (; ; checkDeadline()) {
      const txn = this.#context.txn().then(...writes, oldest, op.get(ticket.key), op.get(key));
      const { results, revision } = await txn.commitAs("idempotent", limits);
      const [{ items }, own, pair] = results.slice(-3) as QueueState;
      const [first] = items;
      writes = own === null ? [enter] : [];
      if (first === undefined || own === null) continue;
      ticket.revision = own.createRevision;
      if (first.createRevision === own.createRevision) return { pair, revision };
      if (first.createRevision !== ahead.revision) {
        const allowedMs = Math.min(Number(first.text) || 0, limits.timeoutMs / 2);
        ahead = { revision: first.createRevision, untilMs: clock.nowMs() + allowedMs };
      }
      if (clock.nowMs() >= ahead.untilMs) writes = [op.delete(first.keyText)];
      else await pause(clock, POLL_MS);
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
  oldest: { readonly items: readonly KeyValue[] },
  ticket: KeyValue | null,
  pair: KeyValue | null,
];
