import { checkOptions, ShardKeys } from "@conclave/client/simulation";
import { monotonicFences, mutualExclusion } from "./checks.ts";
import type { Check, HoldRecord, Recorded } from "./history.ts";

/** The ownerships of a group, by owner key. */
function ownershipsOf(keys: ShardKeys, history: Recorded): Map<string, HoldRecord[]> {
  const byKey = new Map<string, HoldRecord[]>();
  for (const hold of history.holds) {
    const [key = ""] = hold.names;
    if (key.startsWith(keys.owners)) byKey.set(key, [...(byKey.get(key) ?? []), hold]);
  }
  return byKey;
}

/**
 * Checks that no shard of the group had two owners at the same time, and that its fence increased with every owner. As in
 * {@link mutualExclusion}, the time in which a process is paused does not count. A group that never had an owner fails the check.
 *
 * @example
 * ```ts
 * import { balancedShards, exclusiveShards, simulate } from "conclave/testing";
 *
 * await simulate({ members: 1 }, async (sim) => {
 *   const [a, b] = [sim.client(), sim.client()];
 *   for (const client of [a, b]) void client.shards("feeds", { count: 8 }).run((shard) => shard.until());
 *   await sim.advance("1s");
 *   await sim.pause(a, "30s");
 *   await sim.advance("5s");
 *   sim.history.check(exclusiveShards("feeds"), balancedShards("feeds", { shards: 8, workers: 2 }));
 * });
 * ```
 */
export function exclusiveShards(name: string): Check {
  const keys = new ShardKeys(name);
  return (history) => {
    const { nowMs, stops } = history;
    const ownerships = ownershipsOf(keys, history);
    if (ownerships.size === 0) return `no shard of ${JSON.stringify(name)} ever had an owner`;
    for (const [key, holds] of ownerships) {
      const part = { nowMs, stops, holds, changes: [], watches: [], accepted: [] };
      const problem = mutualExclusion(key)(part) ?? monotonicFences()(part);
      if (problem !== null) return problem;
    }
    return null;
  };
}

/**
 * Checks that all `shards` of the group are currently owned, and spread over `workers` clients whose counts differ by at most one. A
 * paused process owns nothing. Use it after the faults have ended, for workers of equal weight.
 *
 * @example
 * ```ts
 * import { balancedShards, simulate } from "conclave/testing";
 *
 * await simulate({ members: 1 }, async (sim) => {
 *   void sim.client().shards("tenants", { ids: ["acme", "globex"] }).run((shard) => shard.until());
 *   await sim.advance("1s");
 *   sim.history.check(balancedShards("tenants", { shards: 2, workers: 1 }));
 * });
 * ```
 */
export function balancedShards(
  name: string,
  options: { readonly shards: number; readonly workers: number },
): Check {
  checkOptions(options, { shards: 0, workers: 0 });
  const { shards, workers } = options;
  const keys = new ShardKeys(name);
  return (history) => {
    const isPaused = (client: string) =>
      history.stops.some((stop) => stop.client === client && stop.toMs > history.nowMs);
    const counts = new Map<string, number>();
    for (const { client, end } of [...ownershipsOf(keys, history).values()].flat()) {
      if (end === null && !isPaused(client)) counts.set(client, (counts.get(client) ?? 0) + 1);
    }
    const sizes = [...counts.values()];
    const isBalanced =
      sizes.reduce((sum, size) => sum + size, 0) === shards &&
      sizes.length === Math.min(shards, workers) &&
      sizes.every((size) => Math.abs(size - shards / workers) < 1);
    if (isBalanced) return null;
    const found = [...counts].map(([client, size]) => `${client} owns ${size}`).join(", ");
    return `expected ${shards} shards of ${JSON.stringify(name)} spread evenly over ${workers} workers, but ${found || "none is owned"}`;
  };
}
