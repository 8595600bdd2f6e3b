/** What is true of every placement. Tests and simulations check it after each plan. */
import { assert } from "@conclave/base";
import type { BalancedWorker } from "./load.ts";

/** The arguments and the result of one call of `balance`. */
interface Balanced {
  readonly shards: readonly string[];
  readonly workers: readonly BalancedWorker[];
  readonly isRunning: (id: string) => boolean;
  readonly placement: ReadonlyMap<string, readonly string[]>;
}

export function checkPlacement(balanced: Balanced): void {
  checkEachShardOnce(balanced);
  checkCapacities(balanced);
  checkLimits(balanced);
}

function checkEachShardOnce({ shards, placement }: Balanced): void {
  const unplaced = new Set(shards);
  for (const id of [...placement.values()].flat()) {
    assert(unplaced.delete(id), `shard ${id} is assigned twice, is reserved, or does not exist`);
  }
}

/** However little the workers are trusted, no shard stays without one while one has room. */
function checkCapacities({ shards, workers, placement }: Balanced): void {
  const isComplete = [...placement.values()].flat().length === new Set(shards).size;
  for (const { name, capacity } of workers) {
    const { length } = placement.get(name)!;
    assert(length <= capacity, `worker ${name} is assigned more shards than its capacity`);
    assert(isComplete || length === capacity, `a shard is unassigned although ${name} has room`);
  }
}

/** A running shard leaves a worker that has room for it only within the limit of the receiver. */
function checkLimits({ workers, isRunning, placement }: Balanced): void {
  const withinCapacity = workers.filter(({ shards, capacity }) => shards.length <= capacity);
  const keepable = new Set(withinCapacity.flatMap(({ shards }) => shards).filter(isRunning));
  for (const { name, shards, limit, failing } of workers) {
    const own = new Set(shards);
    const taken = placement.get(name)!.filter((id) => keepable.has(id) && !own.has(id));
    assert(taken.length <= limit, `worker ${name} takes more running shards than it may`);
    assert(
      !taken.some((id) => failing.has(id)),
      `a running shard moves to ${name}, where it fails`,
    );
  }
}
