import { countChecked } from "../../simulation/checks/coverage.ts";
import { check } from "../../simulation/checks/violation.ts";
import type { LeaseRecord } from "../operations.ts";
import type { Ledger } from "./ledger.ts";

/** L1: a lease expires no earlier than one TTL after its last acknowledged renewal. */
export function checkLeases(
  leases: readonly LeaseRecord[],
  ledger: Ledger,
  appearedMs: (revision: number) => number,
): void {
  const leasesByKey = new Map(leases.map((lease) => [lease.key, lease]));
  for (const { key, value, revision } of ledger) {
    const lease = value === null ? leasesByKey.get(key) : undefined;
    if (lease === undefined) continue;
    const endedMs = appearedMs(revision);
    check(Number.isFinite(endedMs), () => `W5: no watch has delivered the deletion of ${key}`);
    if (lease.revokeSentMs <= endedMs) continue;
    countChecked("expiries");
    const livedMs = endedMs - lease.renewedAtMs;
    check(
      livedMs >= lease.ttlMs,
      () => `L1: the lease of ${key} ended ${livedMs} ms after its renewal, TTL ${lease.ttlMs} ms`,
    );
  }
}
