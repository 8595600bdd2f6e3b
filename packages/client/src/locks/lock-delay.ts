import type { Timer } from "@conclave/base";
import type { ClientContext } from "../context.ts";
import { type Companion, entryKey } from "../ownership/entry.ts";
import { drawLeaseId, drawNonce } from "../runtime.ts";
import { revokeLease } from "../session/leases.ts";
import type { Session } from "../session/session.ts";

/** Renewals of the companion lease per session TTL. */
const RENEWALS_PER_TTL = 3;

/**
 * Keeps a lock unavailable for a while after its holder is lost (the "lock-delay" of Chubby and Consul). Each queue gets a companion
 * entry at the same revision as the holder's, on a second lease that outlives the session by the delay. A clean release deletes both
 * entries. After a loss, the companion stays until its lease expires. It blocks waiters like any other entry, so Go's mutexes and
 * `etcdctl lock` respect the delay too.
 */
export class LockDelay {
  readonly companions: readonly Companion[];
  readonly #context: ClientContext;
  readonly #leaseId: bigint;
  readonly #renewEveryMs: number;
  #timer: Timer | null = null;
  #isOver = false;

  private constructor(
    context: ClientContext,
    leaseId: bigint,
    renewEveryMs: number,
    companions: readonly Companion[],
  ) {
    this.#context = context;
    this.#leaseId = leaseId;
    this.#renewEveryMs = renewEveryMs;
    this.companions = companions;
    this.#renewLater();
  }

  /** Grants the companion lease. Its TTL is the session's TTL, plus the delay, plus one renewal interval. */
  static async open(
    context: ClientContext,
    session: Session,
    names: readonly string[],
    delayMs: number,
    signal: AbortSignal,
  ): Promise<LockDelay> {
    const leaseId = drawLeaseId(context.runtime.prng);
    const renewEveryMs = session.ttlMs / RENEWALS_PER_TTL;
    await context.leases.grant(session.ttlMs + delayMs + renewEveryMs, { leaseId, signal });
    const value = JSON.stringify({ delay: delayMs });
    const nonce = drawNonce(context.runtime.prng);
    const companions = names.map((name) => {
      return { key: entryKey(name, leaseId, nonce), leaseId, value };
    });
    return new LockDelay(context, leaseId, renewEveryMs, companions);
  }

  /** Revokes the lease after a clean release, and lets it expire after a loss. Never throws. */
  async close(isClean: boolean): Promise<void> {
    this.#isOver = true;
    this.#timer?.cancel();
    if (isClean) await revokeLease(this.#context.transport, this.#leaseId);
  }

  #renewLater(): void {
    this.#timer = this.#context.runtime.clock.setTimer(this.#renewEveryMs, () => {
      // At worst, a failure shortens the delay. The lock itself depends only on its session.
      void this.#context.leases
        .keepAliveOnce(this.#leaseId, { timeout: this.#renewEveryMs })
        .catch(() => {})
        .then(() => {
          if (!this.#isOver) this.#renewLater();
        });
    });
  }
}
