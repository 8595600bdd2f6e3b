import { Maintenance, type StatusResponse } from "@conclave/wire";
import type { Transport } from "../transport/transport.ts";

/** So long that even its first attempt outlasts the search for a leader. Milliseconds. */
export const MEMBER_STATUS_TIMEOUT_MS = 10_000;

/**
 * The latest status of each endpoint, which keeps a snapshot away from members that do not respond.
 * A timeout could not do that, because a working member may take long to send the first byte.
 */
export class MemberStatuses implements Disposable {
  readonly #transport: Transport;
  readonly #latest = new Map<string, StatusResponse>();
  readonly #pending = new Set<string>();
  /** They stay excluded, because the learners of etcd refuse every snapshot. */
  readonly #failedLearners = new Set<string>();
  readonly #disposed = new AbortController();

  constructor(transport: Transport) {
    this.#transport = transport;
  }

  /** Asks each endpoint that has no request in flight, unless there is only one endpoint. */
  refresh(): void {
    const { endpoints } = this.#transport;
    if (endpoints.length < 2) return;
    for (const endpoint of endpoints) if (!this.#pending.has(endpoint)) void this.#ask(endpoint);
  }

  /** Excludes an endpoint that has failed, until it reports its status again. */
  forget(endpoint: string | null): void {
    if (endpoint === null) return;
    if (this.#latest.get(endpoint)?.isLearner) this.#failedLearners.add(endpoint);
    this.#latest.delete(endpoint);
  }

  /**
   * Prefers a voter with a leader, then any other than `avoided`, then the highest Raft index.
   * @returns null if no status is known
   */
  bestEndpoint(avoided: string | null): string | null {
    const usable = [...this.#latest].filter(([endpoint]) => !this.#failedLearners.has(endpoint));
    const [best] = usable.sort(
      ([oneEndpoint, one], [otherEndpoint, other]) =>
        Number(hasLeader(other)) - Number(hasLeader(one)) ||
        Number(oneEndpoint === avoided) - Number(otherEndpoint === avoided) ||
        other.raftIndex - one.raftIndex,
    );
    return best?.[0] ?? null;
  }

  [Symbol.dispose](): void {
    this.#disposed.abort();
  }

  async #ask(endpoint: string): Promise<void> {
    const { signal } = this.#disposed;
    const limits = { endpoint, signal, timeoutMs: MEMBER_STATUS_TIMEOUT_MS, hasPriority: true };
    this.#pending.add(endpoint);
    await this.#transport.call(Maintenance.Status, {}, "read", limits).then(
      (status) => this.#latest.set(endpoint, status),
      () => this.#latest.delete(endpoint),
    );
    this.#pending.delete(endpoint);
  }
}

/** A learner starts no election, so it keeps naming a leader that it has lost. */
function hasLeader({ leader, isLearner }: StatusResponse): boolean {
  return leader !== 0n && !isLearner;
}
