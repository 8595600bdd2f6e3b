import type { Timer } from "@conclave/base";
import type { ClientContext } from "../../etcd/context.ts";
import { op } from "../../etcd/kv/op.ts";
import { revokeLease } from "../../etcd/session/leases.ts";
import type { Session } from "../../etcd/session/session.ts";
import { type DelayKey, entryKey } from "../../ownership/mutex/entry.ts";
import { drawLeaseId, drawNonce } from "../../support/runtime/runtime.ts";
import type { ResolvedLockOptions } from "./options.ts";

/** Renewals of the companion lease per session TTL. */
const RENEWALS_PER_TTL = 3;

/**
 * Keeps a lock unavailable for a while after its holder is lost (the "lock-delay" of Chubby and
 * Consul). Each queue gets a delay key at the same revision as the holder's key, on a companion
 * lease that outlives the session by the delay. A clean release deletes both keys. After a loss,
 * the delay key stays until its lease expires. It blocks waiters like any other entry, so Go's
 * mutexes and `etcdctl lock` respect the delay too.
 */
export interface LockDelay {
  readonly delayKeys: readonly DelayKey[];
  /** Revokes the lease after a clean release, and lets it expire after a loss. Never throws. */
  close(isClean: boolean): Promise<void>;
}

/** Grants the companion lease. Its TTL is the session's TTL, plus the delay, plus one renewal interval. */
export async function openLockDelay(
  { upkeep, leases, transport }: ClientContext,
  session: Session,
  { names, delayMs }: ResolvedLockOptions,
  signal: AbortSignal,
): Promise<LockDelay> {
  const { clock, prng } = upkeep.runtime;
  const leaseId = drawLeaseId(prng);
  const { ttlMs } = session;
  const intervalMs = ttlMs / RENEWALS_PER_TTL;
  let sentAtMs = clock.nowMs();
  // Before the grant, because the event loop may be blocked when its response arrives.
  session.setCompanion(leaseId, true);
  try {
    await leases.grant(ttlMs + delayMs + intervalMs, { leaseId, signal });
  } catch (error) {
    session.setCompanion(leaseId, false);
    throw error;
  }
  // Counted from the request, so that a response that is read late does not shorten the delay.
  const scheduleRenewal = (): Timer => clock.setTimer(sentAtMs + intervalMs - clock.nowMs(), renew);
  const renew = async (): Promise<void> => {
    sentAtMs = clock.nowMs();
    // At worst, a failure shortens the delay. The lock itself depends only on its session.
    await leases.keepAliveOnce(leaseId, { timeout: intervalMs }).catch(() => {});
    timer &&= scheduleRenewal();
  };
  let timer: Timer | null = scheduleRenewal();
  const [value, nonce] = [JSON.stringify({ delay: delayMs }), drawNonce(prng)];
  const keys = names.map((name) => entryKey(name, leaseId, nonce));
  return {
    delayKeys: keys.map((key) => ({ key, leaseId, put: op.put(key, value, { leaseId }) })),
    async close(isClean) {
      timer?.cancel();
      timer = null;
      session.setCompanion(leaseId, false);
      if (isClean) await revokeLease(transport, leaseId);
    },
  };
}
