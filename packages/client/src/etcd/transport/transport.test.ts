// @module-tag network
// @module-tag needs/node

import { Status, type StatusCode, seededPrng, VirtualClock } from "@conclave/base";
import type { Cause } from "@conclave/rpc";
import { Auth, KV, Lease } from "@conclave/wire";
import { expect, test, vi } from "vitest";
import { ScriptedCaller } from "../../testing/scripted-caller.ts";
import { memberProbes } from "./member-probe.ts";
import { Transport } from "./transport.ts";

interface Failure {
  readonly code: StatusCode;
  readonly mayHaveReached: boolean;
  readonly message?: string;
  readonly cause?: Cause;
}
const refusedToConnect: Failure = { code: Status.UNAVAILABLE, mayHaveReached: false };
const broke: Failure = { code: Status.UNAVAILABLE, mayHaveReached: true };
const ranOutOfTime: Failure = { code: Status.DEADLINE_EXCEEDED, mayHaveReached: true };

/** A call that fails, is retried once, and fails again. */
async function errorAfter(call: (transport: Transport) => Promise<unknown>, ...script: Failure[]) {
  const caller = new ScriptedCaller();
  const retry = { retriesMax: script.length - 1, delayMinMs: 0, delayMaxMs: 0 };
  const clock = new VirtualClock();
  const runtime = { clock, prng: seededPrng(1) };
  const transport = new Transport(caller, runtime, { timeoutMs: 5_000, retry });
  const failing = call(transport).then(
    () => undefined,
    (error: unknown) => error,
  );
  for (const { code, mayHaveReached, message = `code ${code}`, cause } of script) {
    await expect
      .poll(() => {
        clock.advance(0);
        return caller.unaryCalls.length;
      })
      .toBe(1);
    caller.takeUnary().fail(code, message, mayHaveReached, cause);
  }
  return failing;
}

const revoke = (transport: Transport) =>
  transport.call(Lease.LeaseRevoke, { ID: 1n }, "idempotent");
const read = (transport: Transport) => transport.call(KV.Range, {}, "read");

test("a retried call has an unknown outcome if any attempt had one, even if the last was not applied", async () => {
  const error = await errorAfter(revoke, broke, refusedToConnect);
  expect(error).toMatchObject({ code: "UNAVAILABLE", outcome: "unknown" });
});

test("a retried call is not applied if no attempt reached the server", async () => {
  const error = await errorAfter(revoke, refusedToConnect, refusedToConnect);
  expect(error).toMatchObject({ code: "UNAVAILABLE", outcome: "not-applied" });
});

test("a call that times out during retries reports the earlier error", async () => {
  const error = await errorAfter(read, refusedToConnect, ranOutOfTime);
  expect(error).toMatchObject({
    code: "TIMEOUT",
    outcome: "not-applied",
    message: "KV/Range: code 4; before that, KV/Range: code 14",
    cause: expect.objectContaining({ code: "UNAVAILABLE" }),
  });
});

test("a read that the server has cancelled is retried", async () => {
  const error = await errorAfter(read, { ...broke, code: Status.CANCELLED }, ranOutOfTime);
  expect(error).toMatchObject({ code: "TIMEOUT" });
});

test.each([
  { by: "the server at its deadline", afterMs: 5_000, code: "TIMEOUT" },
  { by: "the server before its deadline", afterMs: 4_999, code: "UNAVAILABLE" },
  { by: "its signal", afterMs: 5_000, isAborted: true, code: "CANCELLED" },
  { by: "a closed channel", afterMs: 0, isSent: false, code: "CANCELLED" },
])(
  "a write that is cancelled by $by fails with $code, and is not repeated",
  async ({ afterMs, code, isAborted = false, isSent = true }) => {
    const caller = new ScriptedCaller();
    const clock = new VirtualClock();
    const retry = { retriesMax: 3, delayMinMs: 0, delayMaxMs: 0 };
    const runtime = { clock, prng: seededPrng(1) };
    const transport = new Transport(caller, runtime, { timeoutMs: 5_000, retry });
    const controller = new AbortController();
    const failing = transport.call(KV.Put, {}, "once", { signal: controller.signal });
    clock.advance(afterMs);
    if (isAborted) controller.abort();
    caller.takeUnary().fail(Status.CANCELLED, "cancelled", isSent);
    const outcome = isSent ? "unknown" : "not-applied";
    await expect(failing).rejects.toMatchObject({ code, outcome });
    expect(caller.unaryCalls).toEqual([]);
  },
);

test("a stream that the server has cancelled ends with an outage", () => {
  const caller = new ScriptedCaller();
  const retry = { retriesMax: 0, delayMinMs: 0, delayMaxMs: 0 };
  const runtime = { clock: new VirtualClock(), prng: seededPrng(1) };
  const transport = new Transport(caller, runtime, { timeoutMs: 5_000, retry });
  const onEnd = vi.fn();
  transport.stream(Lease.LeaseKeepAlive, { onMessage: () => {}, onEnd });
  caller.lastStream.end(Status.CANCELLED);
  expect(onEnd.mock.calls).toMatchObject([[{ code: "UNAVAILABLE" }]]);
});

test("a probe that the server has cancelled at its deadline counts as unanswered", () => {
  const caller = new ScriptedCaller();
  const clock = new VirtualClock();
  const onResult = vi.fn();
  memberProbes(caller, clock).probe("member:2379", onResult);
  clock.advance(5_000);
  caller.takeUnary().fail(Status.CANCELLED);
  expect(onResult.mock.calls).toMatchObject([[{ isHealthy: false, failure: { waitedMs: 5_000 } }]]);
});

test.each(["unresponsive", "rerouted"] as const)(
  "a timeout names the missing leader although the channel has then moved the call (%s)",
  async (cause) => {
    const leaderless = { ...broke, message: "etcdserver: no leader" };
    const error = await errorAfter(read, leaderless, { ...broke, cause }, ranOutOfTime);
    expect(error).toMatchObject({ code: "TIMEOUT", message: expect.stringContaining("no leader") });
  },
);

test.each([
  { why: "with a timeout of its own until then", timeoutMs: 600_000, attempts: 20 },
  { why: "otherwise a few times", timeoutMs: undefined, attempts: 3 },
])("a call that no member accepts is retried $why", async ({ timeoutMs, attempts }) => {
  const caller = new ScriptedCaller();
  const clock = new VirtualClock();
  const retry = { retriesMax: 2, delayMinMs: 10, delayMaxMs: 1000, isUntilTimeout: true };
  const transport = new Transport(
    caller,
    { clock, prng: seededPrng(1) },
    { timeoutMs: 60_000, retry },
  );
  const failing = transport.call(KV.Range, {}, "read", { timeoutMs }).catch((error) => error.code);
  for (let attempt = 0; attempt < attempts; attempt += 1) {
    await expect
      .poll(() => {
        clock.advance(1000);
        return caller.unaryCalls.length;
      })
      .toBe(1);
    caller.takeUnary().fail(Status.UNAVAILABLE, "nobody listens", false);
  }
  if (timeoutMs !== undefined) clock.advance(timeoutMs);
  await expect(failing).resolves.toBe("UNAVAILABLE");
});

test("a timeout error names the method, the endpoint and the duration", async () => {
  const caller = new ScriptedCaller();
  const retry = { retriesMax: 0, delayMinMs: 0, delayMaxMs: 0 };
  const runtime = { clock: new VirtualClock(), prng: seededPrng(1) };
  const endpoints = ["http://a:1", "http://b:1"];
  const transport = new Transport(caller, runtime, { timeoutMs: 5_000, retry, endpoints });
  const failing = read(transport);
  caller.takeUnary().fail(Status.DEADLINE_EXCEEDED, "context deadline exceeded");
  await expect(failing).rejects.toMatchObject({
    code: "TIMEOUT",
    message: "KV/Range: no response from http://a:1, http://b:1 within 5000 ms",
  });
});

function transportWithOneRetry() {
  const caller = new ScriptedCaller();
  const clock = new VirtualClock();
  const retry = { retriesMax: 1, delayMinMs: 0, delayMaxMs: 0 };
  const runtime = { clock, prng: seededPrng(1) };
  return { caller, clock, transport: new Transport(caller, runtime, { timeoutMs: 5_000, retry }) };
}

test("a write rejected by GOAWAY is resent immediately, without counting as a retry", async () => {
  const { caller, transport } = transportWithOneRetry();
  const writing = transport.call(KV.Put, {}, "once");
  for (let turn = 0; turn < 30; turn += 1) {
    caller.takeUnary().fail(Status.UNAVAILABLE, "", false, "goaway");
  }
  caller.takeUnary().reply(KV.Put, { header: { revision: 7 } });
  expect((await writing).header?.revision).toBe(7);
});

test("a read leaves an unresponsive member only once, because it may be what blocks members", async () => {
  const { caller, clock, transport } = transportWithOneRetry();
  void read(transport);
  const first = caller.takeUnary();
  expect(first.options.failover?.kind).toBe("repeatable");
  first.fail(Status.UNAVAILABLE, "", true, "unresponsive");
  await expect
    .poll(() => {
      clock.advance(0);
      return caller.unaryCalls[0]?.options.failover?.kind === "repeatable";
    })
    .toBe(false);
});

test.each([
  { what: "a plain write", method: KV.Put, effect: "once", limits: {}, isReroutable: false },
  {
    what: "a marked write",
    method: KV.Put,
    effect: "once",
    limits: { isReroutable: true },
    isReroutable: true,
  },
  {
    what: "an idempotent write",
    method: KV.Put,
    effect: "idempotent",
    limits: {},
    isReroutable: true,
  },
  {
    what: "a password change",
    method: Auth.UserChangePassword,
    effect: "idempotent",
    limits: {},
    isReroutable: false,
  },
] as const)(
  "$what may leave a slow member: $isReroutable",
  ({ method, effect, limits, isReroutable }) => {
    const { caller, transport } = transportWithOneRetry();
    void transport.call(method as typeof KV.Put, {}, effect, limits);
    expect(caller.takeUnary().options.failover?.kind).toBe(isReroutable ? "repeatable" : "patient");
  },
);
