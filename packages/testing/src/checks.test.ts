// @module-tag tooling
// @module-tag needs/node

import { expect, test, vi } from "vitest";
import { monotonicFences, mutualExclusion, watchComplete } from "./checks.ts";
import type { ChangeRecord, HoldRecord, Recorded, WatchRecord } from "./history.ts";
import { simulate } from "./simulate.ts";

const quiet: Recorded = {
  nowMs: 100_000,
  holds: [],
  changes: [],
  watches: [],
  accepted: [],
  stops: [],
};

function hold(client: string, fence: number, fromMs: number, toMs: number): HoldRecord {
  return { client, names: ["job"], fence, fromMs, toMs, end: "released" };
}

const change = (revision: number, key: string): ChangeRecord => ({
  atMs: revision * 10,
  revision,
  key,
  value: "",
});

function watch(delivered: readonly number[], waitingSinceMs: number | null = null): WatchRecord {
  return {
    client: "a",
    target: '"orders/"',
    covers: (key) => key.startsWith("orders/"),
    fromRevision: 2,
    delivered: delivered.map((revision) => ({ revision, key: `orders/${revision}`, atMs: 0 })),
    waitingSinceMs,
  };
}

test("overlapping holds of one name are reported with their clients and times", () => {
  const holds = [hold("a", 2, 0, 50), hold("b", 3, 40, 60)];
  expect(mutualExclusion("job")({ ...quiet, holds })).toMatch(
    /two holders at once: a with fence 2.*b with fence 3.*40\.0 ms to 50\.0 ms/,
  );
  expect(mutualExclusion("other")({ ...quiet, holds })).toBeNull();
  expect(
    mutualExclusion("job")({ ...quiet, holds: [hold("a", 2, 0, 40), hold("b", 3, 40, 60)] }),
  ).toBeNull();
});

test("a paused holder does not count, but one that resumed before its loss does", () => {
  const holds = [hold("a", 2, 0, 50), hold("b", 3, 30, 60)];
  const stopped = (toMs: number) => ({
    ...quiet,
    holds,
    stops: [{ client: "a", fromMs: 20, toMs }],
  });
  expect(mutualExclusion("job")(stopped(50))).toBeNull();
  expect(mutualExclusion("job")(stopped(45))).toMatch(/two holders at once/);
});

test("a fence that does not increase is reported, for holders and for accepted writes", () => {
  const holds = [hold("a", 3, 0, 10), hold("b", 3, 20, 30)];
  expect(monotonicFences()({ ...quiet, holds })).toMatch(/did not increase/);
  const accepted = [
    { atMs: 1, resource: "disk", fence: 5 },
    { atMs: 2, resource: "disk", fence: 4 },
  ];
  expect(monotonicFences()({ ...quiet, accepted })).toMatch(/disk accepted.*fence 4.*fence 5/);
  expect(monotonicFences()({ ...quiet, accepted: accepted.slice(0, 1) })).toBeNull();
});

test("a watch that omits, repeats or reorders a change is reported", () => {
  const changes = [2, 3, 4].map((revision) => change(revision, `orders/${revision}`));
  const check = (delivered: readonly number[]) =>
    watchComplete("orders/")({ ...quiet, changes, watches: [watch(delivered)] });
  expect(check([2, 3, 4])).toBeNull();
  expect(check([2])).toBeNull(); // Nobody waits for more.
  expect(check([2, 4])).toMatch(/orders\/4 at revision 4.*; expected orders\/3 at revision 3/);
  expect(check([2, 2])).toMatch(/orders\/2 at revision 2.*orders\/3/);
  expect(check([3])).toMatch(/expected orders\/2 at revision 2/);
});

test("a change that never reaches a waiting reader is reported after the time limit", () => {
  const changes = [change(2, "orders/2")];
  const watches = [watch([], 0)];
  const check = watchComplete("orders/", { withinMs: 1_000 });
  expect(check({ ...quiet, changes, watches, nowMs: 500 })).toBeNull();
  expect(check({ ...quiet, changes, watches })).toMatch(/never delivered orders\/2/);
});

test("shared holders and permits conflict only beyond what their lock admits", () => {
  const [shared, permit] = [{ kind: "shared" }, { kind: "permits", permits: 1, of: 2 }] as const;
  const historyOf = (...claims: HoldRecord["claim"][]) => ({
    ...quiet,
    holds: claims.map((claim, at) => ({
      ...hold(`${at}`, 9 - at, at, 50),
      ...(claim && { claim }),
    })),
  });
  for (const check of [mutualExclusion("job"), monotonicFences()]) {
    expect(check(historyOf(shared, shared, shared))).toBeNull();
    expect(check(historyOf(permit, permit))).toBeNull();
    expect(check(historyOf(shared, undefined))).toMatch(/two holders|did not increase/);
    expect(check(historyOf(undefined, permit))).toMatch(/two holders|did not increase/);
  }
  expect(mutualExclusion("job")(historyOf(permit, permit, permit))).toMatch(/3 holders at once/);
  const most = { kind: "permits", permits: 2, of: 3 } as const;
  expect(monotonicFences()(historyOf(most, most))).toMatch(/did not increase/);
  using warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  expect(monotonicFences()(historyOf(shared, permit))).toBeNull();
  expect(warn).toHaveBeenCalledOnce();
});

test("a prefix that starts like the namespace is also checked within the namespace", () => {
  const changes = [{ atMs: 0, revision: 9, key: "orderorders/1", value: "" }];
  const covers = (key: string): boolean => key.startsWith("order");
  const watches = [{ ...watch([]), covers, namespace: "order", waitingSinceMs: 0 }];
  expect(watchComplete("orders/")({ ...quiet, changes, watches })).toMatch(/never delivered/);
});

test("a check that had nothing to look at passes with a warning", () => {
  using warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  for (const check of [mutualExclusion("job"), monotonicFences(), watchComplete("orders/")]) {
    expect(check({ ...quiet, watches: [watch([])] })).toBeNull();
  }
  expect(warn.mock.calls.map(([, options]) => options)).toEqual(
    Array(3).fill({ code: "CONCLAVE_CHECK" }),
  );
});

test("the checks tell namespaces apart, and take names with or without them", async () => {
  await simulate({ members: 1 }, async (sim) => {
    const [client, other] = [sim.client({ namespace: "zespół/" }), sim.client({ namespace: "b/" })];
    for (const { locks } of [client, other]) {
      await locks.acquire("job");
      await locks.acquireFor("timed", "1m");
      await Promise.all([1, 2].map(() => locks.acquire("pool", { permits: 1, of: 2 })));
    }
    const orders = client.watch("orders/");
    await orders.started();
    for (const id of [1, 2]) await Promise.all([client.kv.put(`orders/${id}`, ""), orders.next()]);
    using warn = vi.spyOn(process, "emitWarning");
    const { history } = sim;
    history.check(
      ...["job", "b/job", "timed", "pool"].map(mutualExclusion),
      monotonicFences(),
      watchComplete("orders/"),
    );
    expect(warn).not.toHaveBeenCalled();
    history.watches[0]!.delivered.shift();
    history.holds.push({ ...history.holds[0]!, client: "another" });
    for (const prefix of ["", "zespół/"]) {
      expect(() => history.check(watchComplete(`${prefix}orders/`))).toThrow("expected");
      expect(() => history.check(mutualExclusion(`${prefix}job`))).toThrow("two holders");
    }
  });
});
