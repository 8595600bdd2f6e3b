import { check } from "../../simulation/checks/violation.ts";
import type { LeaseRecord } from "../operations.ts";
import type { Ledger } from "./ledger.ts";

/** L1: a lease expires no earlier than one TTL after its last acknowledged renewal. */
export function checkLeases(
  leases: readonly LeaseRecord[],
  ledger: Ledger,
  appearedMs: (revision: number) => number,
  fastestClockMs: (fromMs: number, toMs: number) => number = (fromMs, toMs) => toMs - fromMs,
): void {
  const leasesByKey = new Map(leases.map((lease) => [lease.key, lease]));
  for (const { key, value, revision } of ledger) {
    const lease = value === null ? leasesByKey.get(key) : undefined;
    if (lease === undefined) continue;
    const endedMs = appearedMs(revision);
    if (lease.revokeSentMs <= endedMs) continue;
    // The leader uses its own clock, which may run fast.
    const livedMs = fastestClockMs(lease.renewedAtMs, endedMs);
    check(
      livedMs >= lease.ttlMs,
      () => `L1: the lease of ${key} ended ${livedMs} ms after its renewal, TTL ${lease.ttlMs} ms`,
    );
  }
}
