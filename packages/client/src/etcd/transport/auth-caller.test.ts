// @module-tag auth
// @module-tag network
// @module-tag needs/node

import { Status, seededPrng, VirtualClock } from "@conclave/base";
import type { CallStatus, ClientStreamHandler } from "@conclave/rpc";
import { Auth, KV, Watch } from "@conclave/wire";
import { expect, test } from "vitest";
import { ScriptedCaller, untilCalled } from "../../testing/scripted-caller.ts";
import { AuthCaller, PASSWORD_SIGN_INS_MAX, withAuth } from "./auth-caller.ts";
import { TokenRefresher } from "./tokens.ts";

/** A caller whose token is `"first"`, and `"second"` after the next refresh. */
async function signedIn() {
  const tokens = ["first", "second"];
  const clock = new VirtualClock();
  const inner = new ScriptedCaller();
  const runtime = { clock, prng: seededPrng(1) };
  const fetch = async () => tokens.shift() ?? "";
  const keeper = new TokenRefresher(
    fetch,
    runtime,
    () => 240_000,
    () => caller.reopenStreams(),
  );
  const caller = new AuthCaller(inner, keeper, clock);
  await keeper.replace("");
  const ends: CallStatus[] = [];
  const handler: ClientStreamHandler = {
    onMessage: () => {},
    onEnd: (status) => ends.push(status),
  };
  const tokenOfLast = () => inner.lastStream.options.metadata?.token;
  return {
    inner,
    keeper,
    caller,
    ends,
    handler,
    tokenOfLast,
    [Symbol.dispose]: () => caller.close(),
  };
}

test.each([
  { last: "accepted", code: Status.OK },
  { last: "rejected", code: Status.UNAUTHENTICATED },
])(
  "a call signs in again while new tokens are rejected, until the last is $last",
  async ({ code }) => {
    const inner = new ScriptedCaller();
    const runtime = { clock: new VirtualClock(), prng: seededPrng(1) };
    const defaults = { timeoutMs: 5_000, retry: { retriesMax: 0, delayMinMs: 1, delayMaxMs: 1 } };
    const { caller } = withAuth(inner, { username: "a", password: "b" }, runtime, defaults, {});
    const codes: number[] = [];
    caller.unary(KV.Put.path, new Uint8Array(0), {}, (status) => codes.push(status.code));
    for (let signIns = 1; signIns <= PASSWORD_SIGN_INS_MAX; signIns += 1) {
      expect(codes).toEqual([]);
      await untilCalled(inner);
      inner.takeUnary().reply(Auth.Authenticate, { token: `token.${signIns}` });
      await untilCalled(inner);
      const put = inner.takeUnary();
      expect(put.options.metadata?.token).toBe(`token.${signIns}`);
      if (signIns === PASSWORD_SIGN_INS_MAX && code === Status.OK) put.reply(KV.Put, {});
      else put.fail(Status.UNAUTHENTICATED, "etcdserver: invalid auth token");
    }
    expect(codes).toEqual([code]);
    caller.close();
  },
);

// Servers check the token that a stream was opened with. A watch should not have to be rejected first (failure mode 23).
test("when the token changes, streams end and are reopened with the new token", async () => {
  using client = await signedIn();
  const { caller, handler, tokenOfLast } = client;
  caller.stream(Watch.Watch.path, {}, handler);
  expect(tokenOfLast()).toBe("first");
  await client.keeper.replace("first");
  expect(client.inner.lastStream.cancelled).toBe(true);
  expect(client.ends).toMatchObject([{ code: Status.UNAVAILABLE }]);
  caller.stream(Watch.Watch.path, {}, handler);
  expect(tokenOfLast()).toBe("second");
});

test("a stream that continues with its old token is notified of the new one, and stays open", async () => {
  using client = await signedIn();
  let told = 0;
  const onNewToken = () => {
    told += 1;
  };
  client.caller.stream(Watch.Watch.path, {}, { ...client.handler, onNewToken });
  await client.keeper.replace("first");
  expect(told).toBe(1);
  expect(client.inner.lastStream.cancelled).toBe(false);
  expect(client.ends).toEqual([]);
});
