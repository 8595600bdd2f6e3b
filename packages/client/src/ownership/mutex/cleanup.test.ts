// @module-tag locks
// @module-tag needs/node
// @module-tag slow

import { setImmediate as turn } from "node:timers/promises";
import { VirtualClock } from "@conclave/base";
import { expect, test, vi } from "vitest";
import { ClientContext } from "../../etcd/context.ts";
import { NO_NAMESPACE, textOf } from "../../etcd/kv/keys.ts";
import type { WatchSink, WatchSpec } from "../../etcd/watch/subscription.ts";
import { systemRuntime } from "../../host/system-runtime.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import { PendingReleases, WATCHED_FOR_MS, WATCHED_KEYS_MAX } from "./cleanup.ts";

/** Pending releases over a set of keys, on a clock that the test moves. */
function rig() {
  const clock = new VirtualClock();
  const controller = new AbortController();
  const abort = () => controller.abort();
  const lost = {
    internalSignal: controller.signal,
    ttlMs: 9_000,
    abort,
    stopRenewing: vi.fn(abort),
  };
  const store: { error: ConclaveError | null } = { error: null };
  const keys = new Set<string>();
  const watches = new Map<string, WatchSink>();
  const open = ({ key }: WatchSpec, sink: WatchSink) => {
    watches.set(textOf(key), sink);
    return { close: () => watches.delete(textOf(key)) };
  };
  const call = async (_: unknown, { key }: { key: Uint8Array }) => {
    if (store.error !== null) throw store.error;
    return { header: { revision: 1 }, deleted: Number(keys.delete(textOf(key))) };
  };
  const releases = new PendingReleases({
    runtime: { ...systemRuntime(), clock },
    namespace: NO_NAMESPACE,
    hub: { open },
    transport: { call },
    connection: { outage: null },
    limit: ClientContext.prototype.limit,
  } as unknown as ClientContext);
  const arrive = async (key: string) => {
    keys.add(key);
    watches.get(key)?.onEvents([]);
    await turn();
  };
  const pass = async (ms: number) => {
    await turn();
    clock.advance(ms);
    await turn();
  };
  return { releases, store, lost, keys, watches, arrive, pass };
}

test("a key is deleted whenever a late request creates it, for an hour", async () => {
  const { releases, lost, keys, watches, arrive, pass } = rig();
  releases.add(lost, "a", { again: true });
  for (const ms of [20_000, WATCHED_FOR_MS - 20_001]) {
    await pass(ms);
    await arrive("a");
    expect([keys.size, watches.size]).toEqual([0, 1]);
  }
  await pass(1);
  expect(watches.size).toBe(0);
});

test("a key is not watched if no request is in flight, or the only one has arrived", async () => {
  const { releases, lost, keys, watches, arrive } = rig();
  keys.add("certain").add("arrived");
  releases.add(lost, "certain", { again: false });
  for (const key of ["arrived", "late"])
    releases.add(lost, key, { again: true, inFlight: Promise.withResolvers().promise });
  await turn();
  expect([...watches.keys()]).toEqual(["late"]);
  await arrive("late");
  expect([keys.size, watches.size]).toEqual([0, 0]);
});

test.each([
  { outcome: "not-applied", watched: 0 },
  { outcome: "unknown", watched: 1 },
] as const)("after its only request failed as $outcome, $watched keys are watched", async (row) => {
  const { releases, lost, watches, pass } = rig();
  const request = Promise.withResolvers<void>();
  releases.add(lost, "a", { again: true, inFlight: request.promise });
  await pass(1);
  request.reject(new ConclaveError("UNAVAILABLE", row.outcome, "failed"));
  await pass(1);
  expect(watches.size).toBe(row.watched);
});

test("a key is deleted even if the response to its creation precedes its event", async () => {
  const { releases, lost, keys, watches, pass } = rig();
  const request = Promise.withResolvers<void>();
  releases.add(lost, "a", { again: true, inFlight: request.promise });
  await pass(1);
  keys.add("a");
  request.resolve();
  await pass(1);
  expect([keys.size, watches.size]).toEqual([0, 0]);
});

test("a key that cannot be watched is polled every five seconds", async () => {
  const { releases, lost, keys, watches, pass } = rig();
  releases.add(lost, "a", { again: true });
  await turn();
  watches.get("a")!.onFailed(new ConclaveError("PERMISSION_DENIED", "not-applied", "refused"));
  keys.add("a");
  await pass(4_999);
  expect(keys.size).toBe(1);
  await pass(1);
  expect(keys.size).toBe(0);
});

test("the watch ends with the session, and the key's owner is notified", async () => {
  const { releases, lost, watches } = rig();
  const onLost = vi.fn();
  releases.add(lost, "a", { again: true, onLost });
  await turn();
  lost.abort();
  await turn();
  expect([watches.size, onLost.mock.calls.length]).toEqual([0, 1]);
});

test("the oldest watch ends when too many keys are watched", async () => {
  const { releases, lost, watches } = rig();
  for (let key = 0; key <= WATCHED_KEYS_MAX; key += 1)
    releases.add(lost, `${key}`, { again: true });
  await turn();
  expect([watches.size, watches.has("0"), watches.has("1")]).toEqual([
    WATCHED_KEYS_MAX,
    false,
    true,
  ]);
});

test.each([
  { code: "UNAUTHENTICATED", limitMs: 3_000 },
  { code: "TOO_MANY_REQUESTS", limitMs: 60_000 },
  { code: "TIMEOUT", limitMs: 60_000 },
  { code: "UNKNOWN", limitMs: 60_000 },
] as const)(
  "a session stops renewing after a deletion has failed with $code for $limitMs ms",
  async (row) => {
    const { releases, store, lost, pass } = rig();
    store.error = new ConclaveError(row.code, "not-applied", "refused");
    releases.add(lost, "a", { again: false });
    for (let ms = 100; ms < row.limitMs; ms += 100) await pass(100);
    expect(lost.stopRenewing).not.toHaveBeenCalled();
    for (let ms = 0; ms <= 5_000; ms += 100) await pass(100);
    expect(lost.stopRenewing).toHaveBeenCalledExactlyOnceWith(store.error);
  },
);

test("a key whose creation was denied is not deleted, and does not end the session", async () => {
  const { releases, store, lost, pass } = rig();
  store.error = new ConclaveError("PERMISSION_DENIED", "not-applied", "denied");
  const inFlight = Promise.reject(store.error);
  releases.add(lost, "a", { again: true, inFlight });
  for (let round = 0; round < 10; round += 1) await pass(5_000);
  expect(lost.stopRenewing).not.toHaveBeenCalled();
});
