import type { LeaseProcess } from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import { processOfLease } from "../../etcd/session/lease-process.ts";
import type { CallBounds } from "../../support/arguments/limits.ts";

/** Leases that are remembered. Count. Beyond it, the oldest is forgotten. */
const LEASES_MAX = 1_000;
/** A member that has restarted learns the process from the next renewal. ms */
const UNKNOWN_FOR_MS = 5_000;

/** Remembers the processes behind the leases of leaders, so that `leader()` is one request. */
export class LeaderProcesses {
  readonly #context: ClientContext;
  readonly #known = new Map<bigint, { process: LeaseProcess | null; untilMs: number }>();

  constructor(context: ClientContext) {
    this.#context = context;
  }

  async of(leaseId: bigint, bounds: CallBounds): Promise<LeaseProcess | null> {
    const { transport, runtime } = this.#context;
    const known = this.#known.get(leaseId);
    if (known !== undefined && runtime.clock.nowMs() < known.untilMs) return known.process;
    const process = await processOfLease(transport, leaseId, bounds);
    const forMs = process === null ? UNKNOWN_FOR_MS : Number.POSITIVE_INFINITY;
    this.#known.set(leaseId, { process, untilMs: runtime.clock.nowMs() + forMs });
    const [oldest] = this.#known.keys();
    if (this.#known.size > LEASES_MAX) this.#known.delete(oldest!);
    return process;
  }
}
