import type { ClientContext } from "../../etcd/context.ts";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { untilFirst } from "../../etcd/watch/until-event.ts";
import { SETTLE_GROWTH, settleFactorOf } from "../../lifecycle/settling.ts";
import { type Supervision, supervise } from "../../lifecycle/supervisor.ts";
import { JointSignal, pause } from "../../support/async/abort.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import { BACKGROUND_DELAY } from "../../support/runtime/retry.ts";
import { PRIORITY_MAX, priorityOfKey, rangeAbove, readPreferred } from "./priority.ts";
import { mayTransfer, type Term, transferMark } from "./term.ts";

/** A candidate that has to take over again within this time of a takeover has had a short stay. */
const TAKEOVER_MEMORY_MS = 1_200_000;
/** The longest that a stopping leader waits to delete the record of its takeover. */
const FORGET_MS = 1_000;
/** The interval at which settling candidates are examined. A lease's remaining time is known in whole seconds. */
const POLL_MS = 1_000;

/** The last takeover in an election. It is stored, because another leader may have to decide on the next one. */
interface Takeover {
  /** That of the candidate that took over. */
  readonly priority: number;
  /** The multiple of the settling time for the next takeover by that priority or a lower one. */
  readonly settleFactor: number;
  readonly leaseId: bigint;
}

const NO_TAKEOVER: Takeover = { priority: 0, settleFactor: 1, leaseId: 0n };

/** Ends a term of `lead` when a candidate with a higher priority has proved that it stays alive. */
export class Preemption {
  readonly #context: ClientContext;
  readonly #term: Term;
  readonly #priority: number;
  readonly #settleMs: number;
  /** When each preferred candidate was first seen, by key. */
  #seenMs = new Map<string, number>();
  #hasBodyStarted = false;
  #successor: { readonly key: string; readonly last: Takeover } | null = null;

  constructor(context: ClientContext, term: Term, settleMs: number) {
    this.#context = context;
    this.#term = term;
    this.#priority = priorityOfKey(term.key);
    this.#settleMs = settleMs;
  }

  get isPreempted(): boolean {
    return this.#successor !== null;
  }

  /** Watches until the term ends. Resolves after the first check, so that a body is not started only to be stopped. Never rejects. */
  start(reporter: Supervision["reporter"]): Promise<void> {
    if (this.#priority === PRIORITY_MAX) return Promise.resolve();
    const signal = this.#term.ending;
    return new Promise((resolve) => {
      const onChecked = () => {
        this.#hasBodyStarted = true;
        resolve();
      };
      const step = () => this.#check(signal, onChecked).finally(onChecked);
      void supervise(this.#context, { signal, reporter }, step).finally(resolve);
    });
  }

  async #check(signal: AbortSignal, onChecked: () => void): Promise<"again" | "done"> {
    const [context, term, priority] = [this.#context, this.#term, this.#priority];
    const { clock } = context.runtime;
    const { candidates, revision } = await readPreferred(context, term.name, priority, signal);
    const seenMs = (key: string) => this.#seenMs.get(key) ?? clock.nowMs();
    this.#seenMs = new Map(candidates.map(({ keyText }) => [keyText, seenMs(keyText)]));
    if (candidates.length === 0) {
      onChecked();
      await untilFirst(context, "put", rangeAbove(term.name, priority), revision + 1, signal);
      return "again";
    }
    const last = await this.#readTakeover(signal);
    let delayMs = POLL_MS;
    for (const candidate of candidates) {
      if (!(await this.#hasSettled(candidate, last, signal))) continue;
      if (await mayTransfer(context, term, candidate.keyText, signal)) {
        this.#successor = { key: candidate.keyText, last };
        const message = `a candidate with a higher priority is taking over ${JSON.stringify(term.name)}`;
        const reason = new ConclaveError("CANCELLED", "not-applied", message);
        term.endWith(new JointSignal(AbortSignal.abort(reason)).signal);
        return "done";
      }
      delayMs = BACKGROUND_DELAY.maxMs; // A candidate of another client is in between, and may leave.
      break;
    }
    onChecked();
    await pause(clock, delayMs, signal);
    return "again";
  }

  /** The key of a dead candidate stays for up to one TTL, so the proof is a renewal of its lease after the settling time. */
  async #hasSettled(
    { keyText, leaseId }: KeyValue,
    last: Takeover,
    signal: AbortSignal,
  ): Promise<boolean> {
    const factor = factorFor(keyText, last);
    // No work is interrupted before the body has started, so only a recent short stay is a reason to wait.
    if (this.#settleMs === 0 || (factor === 1 && !this.#hasBodyStarted)) return true;
    const { leases, runtime } = this.#context;
    const settledMs = this.#seenMs.get(keyText)! + factor * this.#settleMs;
    if (runtime.clock.nowMs() < settledMs) return false;
    const lease = await leases.timeToLive(leaseId, { signal });
    if (lease === null) return false;
    const sinceRenewalMs = lease.grantedTtl - lease.remaining;
    const isOverdue = sinceRenewalMs > lease.grantedTtl / 3 + POLL_MS;
    return !isOverdue && runtime.clock.nowMs() - sinceRenewalMs >= settledMs - POLL_MS;
  }

  get #takeoverKey(): string {
    return transferMark(`${this.#term.name}/takeover`);
  }

  /** A user that may not read the key gets a settling time that does not grow. */
  async #readTakeover(signal: AbortSignal): Promise<Takeover> {
    try {
      const pair = await this.#context.kv.get(this.#takeoverKey, { signal });
      if (pair === null) return NO_TAKEOVER;
      const { priority, settleFactor } = pair.json() as Partial<Takeover>;
      return {
        priority: Number(priority),
        settleFactor: settleFactorOf(settleFactor),
        leaseId: pair.leaseId,
      };
    } catch {
      return NO_TAKEOVER;
    }
  }

  async #recordTakeover(key: string, last: Takeover, signal: AbortSignal): Promise<void> {
    const { kv, leases } = this.#context;
    const settleFactor = settleFactorOf(SETTLE_GROWTH * factorFor(key, last));
    const priority = Math.max(priorityOfKey(key), last.priority || 0);
    let { leaseId } = last;
    if (leaseId === 0n) ({ leaseId } = await leases.grant(TAKEOVER_MEMORY_MS, { signal }));
    else await leases.keepAliveOnce(leaseId, { signal });
    await kv.put(this.#takeoverKey, JSON.stringify({ priority, settleFactor }), {
      leaseId,
      signal,
    });
  }

  /** A leader that is stopped gracefully has not failed, so the next candidate of its priority need not wait longer. */
  async #forgetTakeover(): Promise<void> {
    using limit = this.#context.limit("stopping", { timeoutMs: FORGET_MS });
    const { signal } = limit;
    const { priority, leaseId } = await this.#readTakeover(signal);
    if (leaseId !== 0n && priority <= this.#priority) {
      await this.#context.leases.revoke(leaseId, { signal });
    }
  }

  /**
   * Transfers a preempted term. Requires: its body has ended or exceeded its grace period. Never rejects: if this fails, the
   * leader resigns, and the next one decides again.
   */
  async handOver(): Promise<void> {
    const [context, term, successor] = [this.#context, this.#term, this.#successor];
    if (term.isOver) return;
    if (successor === null) {
      if (this.#priority > 0 && term.ending.aborted) await this.#forgetTakeover().catch(() => {});
      return;
    }
    const grace = context.lifecycle.stages.signalOf("grace");
    using limit = context.limit("transferring", context.transport.withTimeout({ signal: grace }));
    const { signal } = limit;
    if (this.#settleMs > 0)
      await this.#recordTakeover(successor.key, successor.last, signal).catch(() => {});
    await term.transfer(successor.key, { signal }).catch(() => {});
  }
}

function factorFor(key: string, last: Takeover): number {
  return priorityOfKey(key) <= last.priority ? last.settleFactor : 1;
}
