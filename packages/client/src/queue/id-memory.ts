import type { ClientContext } from "../context.ts";
import { type Op, op } from "../kv/op.ts";
import type { QueueKeys } from "./format.ts";

/** A lease remembers the ids of jobs that finished within this part of the time. */
const LEASE_PART = 1 / 4;

/**
 * Keeps the ids of finished jobs for a while, so that the same job is not added again. They are on leases that nobody renews, one for
 * many ids, so they free themselves.
 */
export class IdMemory {
  readonly #context: ClientContext;
  readonly #keys: QueueKeys;
  readonly #rememberMs: number;
  #lease: { readonly id: bigint; readonly untilMs: number } | null = null;

  constructor(context: ClientContext, keys: QueueKeys, rememberMs: number) {
    this.#context = context;
    this.#keys = keys;
    this.#rememberMs = rememberMs;
  }

  /** What is to be written when a job with this id is finished. */
  async finished(id: string): Promise<Op<unknown>> {
    const key = this.#keys.id(id);
    if (this.#rememberMs === 0) return op.delete(key);
    return op.put(key, "", { leaseId: await this.#leaseId() });
  }

  forgetLease(): void {
    this.#lease = null;
  }

  async #leaseId(): Promise<bigint> {
    const { leases, runtime } = this.#context;
    const nowMs = runtime.clock.nowMs();
    if (this.#lease === null || this.#lease.untilMs < nowMs) {
      const sharedMs = this.#rememberMs * LEASE_PART;
      const { leaseId } = await leases.grant(Math.max(1_000, this.#rememberMs + sharedMs));
      this.#lease = { id: leaseId, untilMs: nowMs + sharedMs };
    }
    return this.#lease.id;
  }
}
