import type { Clock } from "@conclave/base";
import type { MemberId } from "@conclave/raft";
import { type LeaseProcess, processOfHeader } from "@conclave/wire";
import { encodeLeaseId } from "../../peer/peer-bodies.ts";
import { PeerPath } from "../../peer/peer-protocol.ts";
import type { PeerTransport } from "../../peer/peer-transport.ts";

/** Leases whose process is kept. Beyond it all are forgotten, and learned again from their renewals. Count. */
export const PROCESSES_MAX = 200_000;
/** How often the other members are queried for a lease whose process is unknown. Milliseconds. */
const QUERY_INTERVAL_MS = 1_000;
/** Leases that are queried in one interval. The rest wait for a later one. Count. */
export const QUERIES_MAX = 1_000;
/** How long a client's request waits for the other members. Milliseconds. */
export const LOOKUP_MS = 150;

interface Cluster {
  readonly links: Pick<PeerTransport, "call">;
  /** May include this member: a call to it fails without being sent. */
  members(): Iterable<MemberId>;
  hasLease(id: bigint): boolean;
}

/**
 * The process behind each lease, for the console and for errors that name a leader. It is not replicated, so it costs no write, key or permission: a member learns it
 * from the grants and renewals that it serves, and queries the other members for the remaining leases when they are displayed.
 */
export class LeaseProcesses {
  readonly #clock: Clock;
  readonly #cluster: Cluster;
  readonly #headers = new Map<bigint, string>();
  /** Leases that were queried in the current interval. */
  readonly #queried = new Set<bigint>();
  #intervalEndMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock, cluster: Cluster) {
    this.#clock = clock;
    this.#cluster = cluster;
  }

  /** The first valid header counts, so a tool that renews another process's lease does not replace it. */
  record(id: bigint, header: string | undefined): void {
    if (header === undefined || this.#headers.has(id) || processOfHeader(header) === null) return;
    // A response from another member can arrive after the lease has ended, and its ID can be granted again.
    if (!this.#cluster.hasLease(id)) return;
    if (this.#headers.size >= PROCESSES_MAX) this.#headers.clear();
    this.#headers.set(id, header);
  }

  forget(id: bigint): void {
    this.#headers.delete(id);
  }

  forgetAll(): void {
    this.#headers.clear();
  }

  /** The response to another member's query. Empty if the process is unknown. */
  headerOf(id: bigint): string {
    return this.#headers.get(id) ?? "";
  }

  /** Returns null if the process is unknown, and queries the other members so that a later call may find it. */
  find(id: bigint): LeaseProcess | null {
    const found = processOfHeader(this.headerOf(id));
    if (found === null) this.#query(id);
    return found;
  }

  /** Calls back once with {@link headerOf}, after the other members have had {@link LOOKUP_MS} to supply it. */
  lookUp(id: bigint, onHeader: (header: string) => void): void {
    const members = this.#headers.has(id) ? [] : [...this.#cluster.members()];
    if (members.length === 0) {
      onHeader(this.headerOf(id));
      return;
    }
    let pending = members.length;
    const finish = (): void => {
      if (pending === 0) return;
      pending = 0;
      timer.cancel();
      onHeader(this.headerOf(id));
    };
    const timer = this.#clock.setTimer(LOOKUP_MS, finish);
    for (const member of members) {
      this.#ask(member, id, () => {
        if (pending <= 1 || this.#headers.has(id)) finish();
        else pending -= 1;
      });
    }
  }

  #query(id: bigint): void {
    const nowMs = this.#clock.nowMs();
    if (nowMs >= this.#intervalEndMs) {
      this.#queried.clear();
      this.#intervalEndMs = nowMs + QUERY_INTERVAL_MS;
    }
    if (this.#queried.has(id) || this.#queried.size >= QUERIES_MAX) return;
    this.#queried.add(id);
    for (const member of this.#cluster.members()) this.#ask(member, id);
  }

  #ask(member: MemberId, id: bigint, onAnswered?: () => void): void {
    this.#cluster.links.call(member, PeerPath.leaseProcess, encodeLeaseId(id), (_, body) => {
      if (body !== null) this.record(id, Buffer.from(body).toString());
      onAnswered?.();
    });
  }
}
