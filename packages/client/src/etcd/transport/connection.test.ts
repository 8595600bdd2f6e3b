// @module-tag network
// @module-tag needs/node

import { Status, seededPrng, VirtualClock } from "@conclave/base";
import { Auth, KV } from "@conclave/wire";
import { expect, test, vi } from "vitest";
import { isCertificateFailure } from "../../support/runtime/retry.ts";
import { ScriptedCaller, untilCalled } from "../../testing/scripted-caller.ts";
import { withAuth } from "./auth-caller.ts";
import { Connection } from "./connection.ts";
import { Transport } from "./transport.ts";

const DEFAULTS = { timeoutMs: 5_000, retry: { retriesMax: 0, delayMinMs: 0, delayMaxMs: 0 } };
const RETRYING = { ...DEFAULTS, retry: { retriesMax: 3, delayMinMs: 100, delayMaxMs: 200 } };

function rig() {
  const [caller, clock, onOutage] = [new ScriptedCaller(), new VirtualClock(), vi.fn()];
  return { caller, clock, onOutage, runtime: { clock, prng: seededPrng(1), onOutage } };
}

test("with a custom transport, only a call that fails after the TTL causes the warning", async () => {
  const { caller, clock, onOutage, runtime } = rig();
  const transport = new Transport(caller, runtime, DEFAULTS);
  const connection = new Connection(transport, runtime, 10_000);
  const warningsAfterFailure = async (): Promise<number> => {
    const reading = transport.call(KV.Range, {}, "read");
    caller.takeUnary().fail(Status.UNAVAILABLE, "refused", false);
    await expect(reading).rejects.toThrow("refused");
    clock.advance(60_000);
    return onOutage.mock.calls.length;
  };
  for (const count of [0, 1, 1]) expect(await warningsAfterFailure()).toBe(count);
  expect(connection.state).toBe("disconnected");
});

test("with a custom transport, a call that times out before it is sent shows an outage", async () => {
  const { caller, runtime } = rig();
  const transport = new Transport(caller, runtime, { ...DEFAULTS, endpoints: ["a:1"] });
  const connection = new Connection(transport, runtime, 10_000);
  for (const wasSent of [true, false]) {
    const reading = transport.call(KV.Range, {}, "read");
    caller.takeUnary().fail(Status.DEADLINE_EXCEEDED, "context deadline exceeded", wasSent);
    await expect(reading).rejects.toMatchObject({ code: "TIMEOUT" });
    expect(connection.cause?.message).toBe(wasSent ? undefined : "no response from a:1");
  }
});

test("a certificate that is rejected during authentication is not taken for an outage", async () => {
  const { caller, runtime } = rig();
  const auth = { username: "alice", password: "secret" };
  const signedIn = withAuth(caller, auth, runtime, DEFAULTS, {}).caller;
  const reading = new Transport(signedIn, runtime, DEFAULTS).call(KV.Range, {}, "read");
  await untilCalled(caller);
  const call = caller.takeUnary();
  expect(call.path).toBe(Auth.Authenticate.path);
  call.fail(Status.UNAVAILABLE, "https://a:1: self-signed certificate", false, "certificate");
  expect(await reading.catch(isCertificateFailure)).toBe(true);
  signedIn.close();
});

test("a call that times out during a sign-in names a rejected certificate, but remains an outage", async () => {
  const { caller, runtime } = rig();
  const auth = { username: "alice", password: "secret" };
  const signedIn = withAuth(caller, auth, runtime, RETRYING, {}).caller;
  const limits = { timeoutMs: 50 };
  const reading = new Transport(signedIn, runtime, DEFAULTS).call(KV.Range, {}, "read", limits);
  await untilCalled(caller);
  const rejected = "https://a:1: self-signed certificate";
  caller.takeUnary().fail(Status.UNAVAILABLE, rejected, false, "certificate");
  runtime.clock.advance(limits.timeoutMs);
  const error = await reading.catch((error: unknown) => error);
  expect(error).toMatchObject({
    code: "TIMEOUT",
    message: expect.stringContaining("untrusted CA"),
  });
  expect(isCertificateFailure(error)).toBe(false);
  signedIn.close();
});

test("a sign-in that has waited for an election ends the outage", async () => {
  const { caller, runtime } = rig();
  const transport = new Transport(caller, runtime, RETRYING);
  const connection = new Connection(transport, runtime, 10_000);
  const signingIn = transport.call(Auth.Authenticate, {}, "read");
  caller.takeUnary().fail(Status.UNAVAILABLE, "etcdserver: no leader");
  expect(connection.state).toBe("disconnected");
  await vi.waitUntil(() => {
    runtime.clock.advance(RETRYING.retry.delayMaxMs);
    return caller.unaryCalls.length > 0;
  });
  caller.takeUnary().reply(Auth.Authenticate, { token: "token" });
  await signingIn;
  expect(connection.state).toBe("connected");
});
