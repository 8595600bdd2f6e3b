// @module-tag discovery
// @module-tag needs/node
// @module-tag slow

import { Heap, seededPrng, VirtualClock } from "@conclave/base";
import { testSeed } from "@conclave/base/testing";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Balancer } from "./balancer.ts";
import type { Endpoint } from "./endpoint.ts";
import { resolveBalancerOptions, type UseOptions } from "./options.ts";
import { drawOf, hashOfAddress, hashOfKey, scoreOf } from "./rendezvous.ts";

const endpoint = (key: string, more: Partial<Endpoint> = {}): Endpoint => ({
  key,
  addr: key,
  weight: 1,
  zone: null,
  status: "up",
  meta: null,
  ...more,
});

function newBalancer(endpoints: readonly Endpoint[], options: UseOptions = {}, seed = 7) {
  const clock = new VirtualClock();
  const balancer = new Balancer({ clock, prng: seededPrng(seed) }, resolveBalancerOptions(options));
  balancer.apply(written(...endpoints));
  return { clock, balancer };
}

const written = (...endpoints: readonly Endpoint[]) => ({
  puts: new Map(endpoints.map((each) => [each.key, each])),
  deletes: new Set<string>(),
});

function shares(balancer: Balancer, picks: number): Record<string, number> {
  const counts: Record<string, number> = {};
  for (let n = 0; n < picks; n += 1) {
    const { key } = balancer.pick()!;
    counts[key] = (counts[key] ?? 0) + 1;
  }
  return counts;
}

const balances = ["round-robin", "random", "p2c"] as const;

test("without endpoints, pick returns null", () => {
  expect(newBalancer([]).balancer.pick()).toBeNull();
});

test("round-robin follows the weights, and spreads out the picks of a heavy endpoint", () => {
  const endpoints = [endpoint("a", { weight: 4 }), endpoint("b"), endpoint("c")];
  const { balancer } = newBalancer(endpoints, { balance: "round-robin" });
  expect(shares(balancer, 60)).toEqual({ a: 40, b: 10, c: 10 });
  let inARow = 0;
  let longest = 0;
  for (let n = 0; n < 60; n += 1) {
    inARow = balancer.pick()!.key === "a" ? inARow + 1 : 0;
    longest = Math.max(longest, inARow);
  }
  expect(longest).toBeLessThan(4);
});

test.each(balances)(
  "with %s, each of the first calls of many callers follows the weights",
  (balance) => {
    const CALLERS = 4_000;
    for (const weights of [
      [1, 1, 1, 1],
      [6, 2, 1, 1],
      [0.9, 0.1],
      [3_000, 1_000],
    ]) {
      const endpoints = weights.map((weight, at) => endpoint(`${at}`, { weight }));
      const total = weights.reduce((sum, weight) => sum + weight);
      const callers = Array.from(
        { length: CALLERS },
        (_, seed) => newBalancer(endpoints, { balance }, seed).balancer,
      );
      for (let call = 0; call < 3; call += 1) {
        const picked = callers.map((balancer) => balancer.pick()!.key);
        for (const { key, weight } of endpoints) {
          const share = picked.filter((each) => each === key).length / CALLERS;
          expect(Math.abs(share - weight / total), `${weights}: ${key}`).toBeLessThan(0.03);
        }
      }
    }
  },
);

test("round-robin starts at the same endpoint for the same seed, and then keeps exact shares", () => {
  const endpoints = [endpoint("a", { weight: 4 }), endpoint("b"), endpoint("c")];
  for (let seed = 0; seed < 50; seed += 1) {
    const [one, other] = [0, 1].map(
      () => newBalancer(endpoints, { balance: "round-robin" }, seed).balancer,
    );
    expect(one!.pick()).toBe(other!.pick());
    expect(shares(one!, 6)).toEqual({ a: 4, b: 1, c: 1 });
  }
});

test("random picks by weight", () => {
  const endpoints = [endpoint("a", { weight: 3 }), endpoint("b")];
  const { a, b } = shares(newBalancer(endpoints, { balance: "random" }).balancer, 4_000);
  expect(a! / b!).toBeGreaterThan(2.6);
  expect(a! / b!).toBeLessThan(3.4);
});

test.each([
  { weight: 1, calls: 1 },
  { weight: 2, calls: 7 },
])(
  "p2c avoids an endpoint of weight $weight with $calls calls in flight, until they end",
  ({ weight, calls }) => {
    const endpoints = [endpoint("a"), endpoint("b", { weight })];
    const { balancer } = newBalancer(endpoints, { balance: "p2c" });
    const ends = Array.from({ length: calls }, () => balancer.begin(endpoints[1]!));
    expect(shares(balancer, 20)).toEqual({ a: 20 });
    for (const end of ends) end();
    expect(shares(balancer, 100).b).toBeGreaterThan(30);
  },
);

/**
 * Callers that each start a call when their last one ends. Durations are exponential, except that a
 * failed call gets a 500 at once.
 * @returns the calls of each endpoint
 */
function runCallers(
  balancer: Balancer,
  concurrency: number,
  calls: number,
  meanOf: (each: Endpoint) => number = () => 1,
  failureRateOf?: (each: Endpoint) => number,
): Map<string, number> {
  const prng = seededPrng(testSeed(1));
  const counts = new Map<string, number>();
  const running = new Heap<{ at: number; end: () => void; of: Endpoint; status: number }>(
    (a, b) => a.at < b.at,
  );
  const endNext = (): number => {
    const { at, end, of, status } = running.pop()!;
    end();
    balancer.onResponse(of, status);
    balancer.onSuccess(of);
    return at;
  };
  for (let n = 0; n < calls; n += 1) {
    const now = running.size === concurrency ? endNext() : 0;
    const of = balancer.pick()!;
    counts.set(of.key, (counts.get(of.key) ?? 0) + 1);
    const duration = -Math.log(1 - prng.nextUint32() / 2 ** 32) * meanOf(of);
    const fails = failureRateOf !== undefined && prng.nextUint32() / 2 ** 32 < failureRateOf(of);
    const [at, status] = fails ? [now, 500] : [now + duration, 200];
    running.push({ at, end: balancer.begin(of), of, status });
  }
  while (running.size > 0) endNext();
  return counts;
}

/** The lightest endpoint expects this many calls, so that chance explains a deviation of about 2 %. */
const CALLS_MIN = 2_500;

function expectShares(
  balancer: Balancer,
  endpoints: readonly Endpoint[],
  concurrency: number,
): void {
  const weights = endpoints.map(({ weight }) => weight);
  const perWeight = CALLS_MIN / Math.min(...weights);
  const counts = runCallers(balancer, concurrency, perWeight * weights.reduce((a, b) => a + b));
  for (const { key, weight } of endpoints) {
    expect(Math.abs((counts.get(key) ?? 0) / (weight * perWeight) - 1), key).toBeLessThan(0.1);
  }
}

const weighted = (weights: readonly number[]) =>
  weights.map((weight, at) => endpoint(`e${at}`, { weight }));
const anyWeights = fc.array(fc.integer({ min: 1, max: 10 }), { minLength: 2, maxLength: 6 });

test.each(balances)(
  "%s gives each endpoint its weight's share within 10 percent, at any concurrency",
  async (balance) => {
    const examples = [
      [5, 5, 1],
      [50, 1],
    ].flatMap((weights) => [1, 4, 100].map((each): [number[], number] => [weights, each]));
    await fc.assert(
      fc.property(anyWeights, fc.integer({ min: 1, max: 100 }), (weights, concurrency) => {
        const endpoints = weighted(weights);
        expectShares(newBalancer(endpoints, { balance }).balancer, endpoints, concurrency);
      }),
      { seed: testSeed(1), numRuns: 14, examples },
    );
  },
);

test.each(balances)(
  "%s gives an endpoint its share back when its ejection ends",
  async (balance) => {
    const anyFailures = fc.array(fc.nat(), { minLength: 1, maxLength: 12 });
    await fc.assert(
      fc.property(
        anyWeights,
        anyFailures,
        fc.constantFrom(1, 2, 100),
        (weights, failures, concurrency) => {
          const endpoints = weighted(weights);
          const { balancer, clock } = newBalancer(endpoints, { balance });
          for (const at of failures) {
            balancer.onFailure(endpoints[at % endpoints.length]!);
            balancer.pick();
            clock.advance(1_000);
          }
          while (endpoints.some((each) => balancer.isEjected(each))) clock.advance(1_000);
          expectShares(balancer, endpoints, concurrency);
        },
      ),
      { seed: testSeed(1), numRuns: 8 },
    );
  },
);

test.each([[[1, 1, 1]], [[3, 2, 1]]])(
  "p2c sends few calls to a slow endpoint among the weights %j",
  (weights) => {
    const { balancer } = newBalancer(weighted(weights));
    const counts = runCallers(balancer, 100, 10_000, ({ key }) => (key === "e0" ? 100 : 1));
    expect(counts.get("e0")).toBeLessThan(1_000);
  },
);

test.each(balances)(
  "%s skips endpoints that are draining, ejected, unhealthy or have weight 0",
  (balance) => {
    const endpoints = [
      endpoint("draining", { status: "draining" }),
      endpoint("idle", { weight: 0 }),
      endpoint("reported"),
      endpoint("unhealthy", { status: "unhealthy" }),
      endpoint("up"),
    ];
    const { balancer } = newBalancer(endpoints, { balance });
    balancer.onFailure(endpoints[2]!);
    expect(shares(balancer, 50)).toEqual({ up: 50 });
  },
);

test("without a healthy endpoint, the best remaining one is picked", () => {
  const order = [
    endpoint("idle", { weight: 0 }),
    endpoint("draining", { status: "draining" }),
    endpoint("reported"),
    endpoint("unhealthy", { status: "unhealthy" }),
  ];
  const { balancer } = newBalancer([...order].reverse());
  balancer.onFailure(order[2]!);
  const avoid = new Set<string>();
  for (const { key } of order) {
    expect(balancer.pick(avoid)?.key).toBe(key);
    avoid.add(key);
  }
  expect(balancer.pick(avoid)).toBeNull();
});

test("a failing endpoint is ejected for a second, doubling up to 30 seconds", () => {
  const [a, b] = [endpoint("a"), endpoint("b")];
  const { balancer, clock } = newBalancer([a, b]);
  for (const ms of [1_000, 2_000, 4_000, 8_000, 16_000, 30_000, 30_000]) {
    balancer.onFailure(a);
    clock.advance(ms - 1);
    expect(shares(balancer, 5)).toEqual({ b: 5 });
    clock.advance(1);
    expect(balancer.isEjected(a)).toBe(false);
  }
  balancer.onSuccess(a);
  balancer.onFailure(a);
  clock.advance(1_000);
  expect(balancer.isEjected(a)).toBe(false);
});

test("calls that fail together count as one failure", () => {
  const a = endpoint("a");
  const { balancer, clock } = newBalancer([a, endpoint("b")]);
  for (let n = 0; n < 20; n += 1) balancer.onFailure(a);
  clock.advance(1_000);
  expect(balancer.isEjected(a)).toBe(false);
});

test("picks stay in the preferred zone while it has enough usable endpoints", () => {
  const near = ["n1", "n2"].map((key) => endpoint(key, { zone: "near" }));
  const far = endpoint("f", { zone: "far" });
  const { balancer } = newBalancer([...near, far], {
    balance: "round-robin",
    prefer: { zone: "near", min: 2 },
  });
  expect(shares(balancer, 20)).toEqual({ n1: 10, n2: 10 });
  balancer.onFailure(near[0]!);
  expect(shares(balancer, 20)).toEqual({ n2: 10, f: 10 });
});

test("an endpoint keeps its statistics until it is removed", () => {
  const [a, b] = [endpoint("a"), endpoint("b")];
  const { balancer } = newBalancer([a, b]);
  balancer.onFailure(a);
  balancer.apply(written(endpoint("a", { weight: 2 })));
  expect(balancer.isEjected(a)).toBe(true);
  balancer.apply({ puts: new Map(), deletes: new Set(["a"]) });
  balancer.apply(written(a));
  expect(balancer.isEjected(a)).toBe(false);
});

test.each(balances)(
  "%s inspects no more endpoints among a thousand than among ten, and neither does a change",
  (balance) => {
    const looksAmong = (count: number): number => {
      let looks = 0;
      const counted = (each: Endpoint) => {
        const get = (target: Endpoint, name: keyof Endpoint) => {
          looks += 1;
          return target[name];
        };
        return new Proxy(each, { get: get as never });
      };
      const endpoints = Array.from({ length: count }, (_, at) => counted(endpoint(`e${at}`)));
      const { balancer } = newBalancer(endpoints, { balance });
      looks = 0;
      for (const each of endpoints.slice(0, 5)) {
        balancer.onFailure(each);
        balancer.apply(written(endpoint("new")));
        balancer.pick(new Set(["new"]));
      }
      return looks;
    };
    expect(looksAmong(1_000)).toBeLessThan(2 * looksAmong(10));
  },
);

test("an endpoint whose last ten responses were 5xx wins no call by being idle", () => {
  const [failing, busy] = [endpoint("failing"), endpoint("busy")];
  const { balancer } = newBalancer([failing, busy]);
  for (let n = 0; n < 1_000; n += 1) balancer.begin(busy);
  for (const status of [200, ...Array(10).fill(500)]) balancer.onResponse(failing, status);
  expect(shares(balancer, 2_000).failing! / 2_000).toBeCloseTo(0.5, 1);
  for (let n = 0; n < 10; n += 1) balancer.onResponse(failing, 404);
  expect(shares(balancer, 100)).toEqual({ failing: 100 });
});

test.each([0.2, 0.5, 0.9, 1])(
  "an endpoint that fails %d of its calls at once gets its share within 10 percent",
  (rate) => {
    for (const weight of [1, 2]) {
      for (const concurrency of [2, 24, 200]) {
        const { balancer } = newBalancer(weighted([1, weight, weight]));
        const failureRateOf = ({ key }: Endpoint): number => (key === "e0" ? rate : 0);
        const calls = 10_000 * (1 + 2 * weight);
        const counts = runCallers(balancer, concurrency, calls, () => 1, failureRateOf);
        expect(counts.get("e0"), `${concurrency} callers, weight ${weight}`).toBeLessThan(11_000);
      }
    }
  },
);

test.each([3, 24])(
  "%d callers avoid a slow endpoint although all sometimes answer 500",
  (callers) => {
    const { balancer } = newBalancer(weighted([1, 1, 1]));
    const meanOf = ({ key }: Endpoint): number => (key === "e0" ? 50 : 1);
    const counts = runCallers(balancer, callers, 10_000, meanOf, () => 0.1);
    expect(counts.get("e0")).toBeLessThan(600);
  },
);

const fleet = (count: number, more = (_at: number): Partial<Endpoint> => ({})) =>
  Array.from({ length: count }, (_, at) => endpoint(`10.0.0.${at}:8080`, more(at)));

const routes = (balancer: Balancer, count: number, avoid?: ReadonlySet<string>) =>
  Array.from({ length: count }, (_, at) => balancer.pick(avoid, `user-${at}`)!.addr);

// Callers of different releases must agree. Never update these values.
test("the instance of each key is the same in every release", () => {
  const keys = ["", "Łódź", "😀", "\ud800", "k".repeat(1_000), ...Array(60).keys()].map(String);
  const mappingOf = (endpoints: Endpoint[]) => {
    const { balancer } = newBalancer(endpoints);
    return keys.map((key) => endpoints.indexOf(balancer.pick(undefined, key)!)).join("");
  };
  expect(mappingOf(fleet(10))).toBe(
    "65234083654034448997886374644442961617289983145521991230801711732",
  );
  expect(mappingOf(fleet(10, (at) => ({ weight: at / 2 })))).toBe(
    "65534783654884948997886374648474965687489983345577991279855766738",
  );
});

test.each([
  { what: "ten equal instances", endpoints: fleet(10) },
  { what: "weighted instances", endpoints: fleet(5, (at) => ({ weight: 0.5 + (at % 3) })) },
])("$what are within 5 percent of their share of 100,000 keys", ({ endpoints }) => {
  const all = routes(newBalancer(endpoints).balancer, 100_000);
  const total = endpoints.reduce((sum, { weight }) => sum + weight, 0);
  for (const { addr, weight } of endpoints) {
    const share = all.filter((each) => each === addr).length / all.length;
    expect(Math.abs(share / (weight / total) - 1)).toBeLessThan(0.05);
  }
});

test("a key gets the highest score among 100 different weights", () => {
  const endpoints = fleet(100, (at) => ({ weight: 1 + at }));
  for (const [at, picked] of routes(newBalancer(endpoints).balancer, 1_000).entries()) {
    const keyHash = hashOfKey(`user-${at}`);
    const scores = endpoints.map(({ addr, weight }) =>
      scoreOf(drawOf(keyHash, hashOfAddress(addr)), weight),
    );
    expect(picked).toBe(endpoints[scores.indexOf(Math.max(...scores))]!.addr);
  }
});

test("callers agree on keys, whatever their policy, zone, load and order of instances", () => {
  const endpoints = fleet(6, (at) => ({ zone: `${at % 2}`, weight: 1 + (at % 3) }));
  const options = { balance: "round-robin", prefer: { zone: "1" } } as const;
  const { balancer } = newBalancer([...endpoints].reverse(), options);
  balancer.begin(endpoints[0]!);
  balancer.onResponse(endpoints[1]!, 500);
  expect(routes(balancer, 500)).toEqual(routes(newBalancer(endpoints).balancer, 500));
});

test.each<[string, (balancer: Balancer, one: Endpoint) => void]>([
  ["leaves", (balancer, { key }) => balancer.apply({ puts: new Map(), deletes: new Set([key]) })],
  ["drains", (balancer, one) => balancer.apply(written({ ...one, status: "draining" }))],
  ["fails", (balancer, one) => balancer.onFailure(one)],
])("only the keys of an instance that %s move, as a retry does, and they return", (_, remove) => {
  const endpoints = fleet(6, (at) => ({ weight: 1 + (at % 2) }));
  const one = endpoints[2]!;
  const { balancer } = newBalancer(endpoints);
  const [before, retried] = [routes(balancer, 500), routes(balancer, 500, new Set([one.key]))];
  remove(balancer, one);
  const after = routes(balancer, 500);
  expect(after).toEqual(retried);
  expect(after).not.toContain(one.addr);
  expect(new Set(before.filter((addr, at) => addr !== after[at]))).toEqual(new Set([one.addr]));
  balancer.apply({ ...written({ ...one, key: "restarted" }), deletes: new Set([one.key]) });
  expect(routes(balancer, 500)).toEqual(before);
});
