// @module-tag shards
// @module-tag needs/node

import assert from "node:assert/strict";
import { testSeed } from "@conclave/base/testing";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { balance } from "./balance.ts";
import { checkPlacement } from "./invariants.ts";
import { type BalancedWorker, STANDINGS } from "./load.ts";

const idsOf = (count: number) => Array.from({ length: count }, (_, at) => String(at));
const sum = (numbers: number[]) => numbers.reduce((a, b) => a + b, 0);

function worker(name: string, more: Partial<BalancedWorker> = {}): BalancedWorker {
  const proven = { limit: Infinity, standing: "trusted", elsewhere: 0 } as const;
  return {
    name,
    weight: 1,
    capacity: Infinity,
    shards: [],
    failing: new Set(),
    ...proven,
    ...more,
  };
}

const isEven = (id: string) => Number(id) % 2 === 0;

/** The workers with their new assignments. By default, every other shard is running. */
function balanced(
  shards: string[],
  workers: BalancedWorker[],
  isRunning = isEven,
): BalancedWorker[] {
  const result = balance(shards, workers, isRunning);
  checkPlacement({ shards, workers, isRunning, placement: result });
  return workers.map((each) => ({ ...each, shards: result.get(each.name)! }));
}

const sizes = (workers: BalancedWorker[]) => workers.map(({ shards }) => shards.length);
const lost = (before: BalancedWorker, after: BalancedWorker) =>
  before.shards.filter((id) => !after.shards.includes(id));

const someIds = (maxLength: number) =>
  fc.uniqueArray(fc.nat(45).map(String), { maxLength, size: "max" });
const weights = fc.constantFrom(0.001, 0.1, 0.3, 1, 1, 2, 3, 1e6);
const capacities = fc.oneof(fc.constant(Infinity), fc.nat(20));

function fleets(parts: { [Part in keyof BalancedWorker]?: fc.Arbitrary<BalancedWorker[Part]> }) {
  return fc
    .array(fc.record({ shards: someIds(30), ...parts }), { minLength: 1, maxLength: 7 })
    .map((all) => all.map((each, at) => worker(`w${at}`, each as Partial<BalancedWorker>)));
}

const weighted = fleets({ weight: weights, capacity: capacities });
const troubled = fleets({
  weight: weights,
  capacity: capacities,
  failing: someIds(15).map((ids) => new Set(ids)),
  limit: fc.constantFrom(0, 1, 4, Infinity, Infinity),
  standing: fc.constantFrom("trusted", ...STANDINGS),
  elsewhere: fc.nat(2),
});

function holds(
  workers: fc.Arbitrary<BalancedWorker[]>,
  check: (shards: string[], before: BalancedWorker[], after: BalancedWorker[]) => void,
): Promise<void> {
  const property = fc.property(fc.nat(40).map(idsOf), workers, (shards, before) =>
    check(shards, before, balanced(shards, before)),
  );
  return fc.assert(property, { seed: testSeed(1), numRuns: 500 });
}

test("every shard is assigned once, unless all workers are full", async () => {
  await holds(troubled, (shards, _, after) => {
    const assigned = after.flatMap((each) => each.shards);
    assert.equal(new Set(assigned).size, assigned.length);
    assert(assigned.every((id) => shards.includes(id)));
    assert(after.every((each) => each.shards.length <= each.capacity));
    assert.equal(assigned.length, Math.min(shards.length, sum(after.map((w) => w.capacity))));
  });
});

test("a balanced assignment does not change", async () => {
  await holds(troubled, (shards, _, after) => {
    const again = balanced(shards, after);
    assert.deepEqual(
      again.map((each) => each.shards.toSorted()),
      after.map((each) => each.shards.toSorted()),
    );
  });
});

test("equal workers differ by at most one shard, and no balanced result moves fewer", async () => {
  await holds(fleets({}), (shards, before, after) => {
    assert(Math.max(...sizes(after)) - Math.min(...sizes(after)) <= 1);
    const free = new Set(shards);
    const held = before.map((each) => ({
      ...each,
      shards: each.shards.filter((id) => free.delete(id)),
    }));
    const base = Math.floor(shards.length / held.length);
    const extras = Math.min(
      shards.length % held.length,
      sizes(held).filter((n) => n > base).length,
    );
    const fewest = sum(sizes(held).map((size) => Math.max(0, size - base))) - extras;
    assert.equal(sum(held.map((each, at) => lost(each, after[at]!).length)), fewest);
  });
});

test("no move would bring two workers closer to their weights", async () => {
  await holds(weighted, (_, __, after) => {
    for (const from of after.filter(({ shards }) => shards.length > 0)) {
      for (const to of after.filter(({ shards, capacity }) => shards.length < capacity)) {
        const last = (from.shards.length - 0.5) / from.weight;
        assert(last <= ((to.shards.length + 0.5) / to.weight) * (1 + 1e-6));
      }
    }
  });
});

test("a join moves shards only to the new worker, and a leave moves only those of the old one", async () => {
  await holds(weighted, (shards, _, settled) => {
    const joined = balanced(shards, [...settled, worker("new")]);
    for (const [at, before] of settled.entries()) assert.deepEqual(lost(joined[at]!, before), []);
    const remaining = balanced(shards, settled.slice(1));
    for (const [at, after] of remaining.entries())
      assert.deepEqual(lost(settled[at + 1]!, after), []);
  });
});

test("an unowned shard is not assigned where it fails if it has not failed on another worker", async () => {
  await holds(
    fleets({ weight: weights, failing: someIds(5).map((ids) => new Set(ids)) }),
    (_, __, after) => {
      for (const { shards, failing } of after) {
        for (const id of shards.filter((each) => failing.has(each) && !isEven(each))) {
          assert(after.every((each) => each.failing.has(id)));
        }
      }
    },
  );
});

test("trust gives no worker more than 1.5 times its share while others respond", async () => {
  const standings = fc.constantFrom("trusted", "older", "young", "unknown", "silent");
  const newcomers = fleets({ shards: fc.constant([]), standing: standings, limit: fc.constant(0) });
  await holds(newcomers, (shards, _, after) => {
    const responding = after.filter(({ standing }) => !["unknown", "silent"].includes(standing));
    if (responding.length < 3) return;
    assert.equal(sum(sizes(responding)), shards.length);
    assert(Math.max(...sizes(after)) <= Math.ceil((1.5 * shards.length) / responding.length));
  });
});

test("weights and capacities set the shares", () => {
  const workers = [
    worker("a"),
    worker("b", { weight: 3 }),
    worker("c", { weight: 9, capacity: 4 }),
  ];
  expect(sizes(balanced(idsOf(44), workers))).toEqual([10, 30, 4]);
});

test("a worker on which several shards fail gets no healthy shards in exchange", () => {
  const shards = ["0", "1", "2"];
  const broken = worker("a", { shards, failing: new Set(shards), standing: "failing", limit: 0 });
  const after = balanced(
    idsOf(6),
    [broken, worker("b", { shards: ["3", "4", "5"] })],
    (id) => id > "2",
  );
  expect(sizes(after)).toEqual([0, 6]);
});

test("without workers nothing is assigned", () => {
  expect(balance(idsOf(3), [], isEven).size).toBe(0);
});

test("a running shard moves only to a worker below its limit, on which it has not failed", async () => {
  await holds(troubled, (shards, _, settled) => {
    const joiners = [
      worker("new", { limit: 0 }),
      worker("trial", { limit: 1, failing: new Set(["0"]) }),
    ];
    const [untried, trial] = balanced(shards, [...settled, ...joiners]).slice(-2);
    const assigned = settled.flatMap((each) => each.shards);
    const taken = ({ shards }: BalancedWorker) =>
      shards.filter((id) => isEven(id) && assigned.includes(id));
    assert.deepEqual(taken(untried!), []);
    assert(taken(trial!).length <= 1 && !taken(trial!).includes("0"));
  });
});

test("past failures neither move nor pin running shards", () => {
  const failing = new Set(idsOf(12));
  const old = [
    worker("a", { shards: idsOf(6), failing }),
    worker("b", { shards: idsOf(12).slice(6), failing }),
  ];
  expect(sizes(balanced(idsOf(12), [...old, worker("new")], () => true))).toEqual([4, 4, 4]);
});

test("a shard that fails everywhere displaces no running shard", () => {
  const workers = [
    worker("a", { shards: ["0", "2"] }),
    worker("b", { shards: ["1", "4"], failing: new Set(["1"]) }),
  ];
  expect(balanced(["0", "1", "2", "4"], workers).map(({ shards }) => shards)).toEqual([
    ["0", "2", "1"],
    ["4"],
  ]);
});
