import type { Client } from "@conclave/client";

/** Adds entries to the queue of a name, as other clients would. */
export async function addEntries({ kv, leases }: Client, name: string, value: string, count = 1) {
  const { leaseId } = await leases.grant("10m");
  const keyOf = (at: number) => `${name}/${leaseId.toString(16)}-${`${at}`.padStart(16, "0")}`;
  await Promise.all(
    Array.from({ length: count }, (_, at) => kv.put(keyOf(at), value, { leaseId })),
  );
  return { remove: () => leases.revoke(leaseId) };
}
