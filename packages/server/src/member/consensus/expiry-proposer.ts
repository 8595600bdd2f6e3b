import { Fifo } from "@conclave/base";
import type { Entry, LogIndex, Raft, Term } from "@conclave/raft";
import { CommandBatch, CommandKind, encodeLeaseExpire } from "@conclave/state-machine";
import { leasesIn } from "./lease-commands.ts";

/** The allocation size for entries. An expiry of 1,000 leases takes half of it. Bytes. */
export const SLAB_BYTES = 16 * 1024;
/** No waiter has this sequence number, so the result of an expiry is dropped. */
const NO_SEQUENCE = 0;

/** Leases that the leader of `term` has found expired. */
export interface Expiry {
  readonly term: Term;
  /** Those that are still expired in the applied state. */
  leases(): readonly bigint[];
}

type ExpiryLog = Pick<Raft, "role" | "term" | "appliedIndex" | "unappliedEntries" | "propose">;

/**
 * Appends expiries to the leader's log. An expiry names its leases by id, and clients may reuse an
 * id, so it would end a new lease whose grant precedes it in the log. An expiry is therefore
 * appended only when no unapplied entry grants one of its ids. It does not go through the queue of
 * the other commands, because a grant could be appended between that check and the expiry.
 *
 * An appended expiry needs no retry: it is applied unless another leader takes over its leases.
 */
export class ExpiryProposer {
  readonly #raft: ExpiryLog;
  readonly #batch = new CommandBatch(SLAB_BYTES, SLAB_BYTES);
  /** Bounded by the number of leases, because a leader reports each lease once. */
  readonly #waiting = new Fifo<Expiry>();
  /** The entry that must be applied before the first expiry is checked again, or 0. */
  #grantIndex: LogIndex = 0;

  constructor(raft: ExpiryLog) {
    this.#raft = raft;
  }

  get hasUnsent(): boolean {
    return this.#waiting.length > 0;
  }

  /**
   * Whether an expiry waits for a grant to be applied. No command may be appended meanwhile, or a
   * client that keeps requesting the id would keep the expired lease alive.
   */
  get isAwaitingGrant(): boolean {
    return this.#grantIndex !== 0;
  }

  submit(expiry: Expiry): void {
    this.#waiting.push(expiry);
  }

  /** Appends the waiting expiries in order, and drops those of a term that has ended. */
  offer(): void {
    const raft = this.#raft;
    for (let expiry = this.#waiting.at(0); expiry !== undefined; expiry = this.#waiting.at(0)) {
      const isCurrent = raft.role === "leader" && raft.term === expiry.term;
      if (isCurrent && !this.#maybeAppend(expiry)) return;
      this.#waiting.shift();
      this.#grantIndex = 0;
    }
  }

  /** @returns false if the expiry must be offered again */
  #maybeAppend(expiry: Expiry): boolean {
    const raft = this.#raft;
    if (raft.appliedIndex < this.#grantIndex) return false;
    const leases = expiry.leases();
    if (leases.length === 0) return true;
    this.#grantIndex = lastGrantOf(new Set(leases), raft.unappliedEntries());
    if (this.isAwaitingGrant) return false;
    const body = encodeLeaseExpire({ term: expiry.term, leases });
    this.#batch.append(CommandKind.LEASE_EXPIRE, 0, NO_SEQUENCE, body);
    return raft.propose(this.#batch.take()).ok;
  }
}

/** The index of the last entry that requests one of these ids for a new lease, or 0. */
function lastGrantOf(ids: ReadonlySet<bigint>, entries: readonly Entry[]): LogIndex {
  const isConflicting = (entry: Entry): boolean =>
    leasesIn(entry, CommandKind.LEASE_GRANT).some((id) => ids.has(id));
  return entries.findLast(isConflicting)?.index ?? 0;
}
