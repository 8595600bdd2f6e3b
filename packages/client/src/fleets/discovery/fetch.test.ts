// @module-tag discovery
// @module-tag needs/node
// @module-tag slow

import { getEventListeners, once } from "node:events";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { seededPrng, VirtualClock } from "@conclave/base";
import { expect, onTestFinished, test } from "vitest";
import { Balancer } from "./balancer.ts";
import type { Endpoint } from "./endpoint.ts";
import { type FetchOptions, fetchFrom } from "./fetch.ts";

/** An instance that responds only when the test tells it to. */
async function instance(weight: number) {
  const server = createServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  const addr = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const endpoint: Endpoint = { key: addr, addr, weight, zone: null, status: "up", meta: null };
  const requested = once(server, "request").then(([, response]) => response as ServerResponse);
  return { endpoint, requested, server };
}

function balancerOf(clock: VirtualClock, endpoints: readonly Endpoint[]): Balancer {
  const balancer = new Balancer(
    { clock, prng: seededPrng(1) },
    { balance: "p2c", zone: null, zoneMin: 1 },
  );
  balancer.apply({ puts: new Map(endpoints.map((each) => [each.key, each])), deletes: new Set() });
  return balancer;
}

/** Sends a request, and waits until the first of two instances has it. */
async function pendingFetch(options: FetchOptions, onResponse = () => {}) {
  const clock = new VirtualClock();
  const [first, second] = await Promise.all([instance(1), instance(0)]);
  const endpoints = [first.endpoint, second.endpoint];
  const balancer = balancerOf(clock, endpoints);
  const result = fetchFrom("web", balancer, clock, "/", options).then(
    (response) => {
      onResponse();
      return response.text();
    },
    (error: unknown) => error,
  );
  const ejected = () => endpoints.map((endpoint) => balancer.isEjected(endpoint));
  return { clock, result, ejected, first: await first.requested, second: second.requested };
}

test("a GET to an instance that hangs goes to another after half the timeout, and ejects the first", async () => {
  const { clock, result, ejected, first, second } = await pendingFetch({ timeout: 1_000 });
  const cancelled = once(first, "close");
  await clock.advance(500);
  (await second).end("second");
  expect([await result, ejected()]).toEqual(["second", [true, false]]);
  await cancelled;
});

test.each([200, 503])(
  "a slow instance may still win against a second one that responds with %i",
  async (status) => {
    const { clock, result, ejected, first, second } = await pendingFetch({ timeout: 1_000 });
    await clock.advance(500);
    const other = await second;
    if (status === 503) {
      other.writeHead(503).end();
      await expect.poll(ejected, { timeout: 15_000, interval: 5 }).toEqual([false, true]);
    }
    await clock.advance(499);
    first.end("first");
    expect([await result, ejected()]).toEqual(["first", [false, status === 503]]);
  },
);

test("a POST that times out is not repeated, and ejects the instance", async () => {
  const { clock, result, ejected } = await pendingFetch({ method: "POST", timeout: 1_000 });
  await clock.advance(1_000);
  expect(await result).toMatchObject({ code: "TIMEOUT", outcome: "unknown" });
  expect(ejected()).toEqual([true, false]);
});

test.each([
  { reason: "TimeoutError", isEjected: true },
  { reason: "AbortError", isEjected: false },
])(
  "a signal that aborts with $reason ejects the instance: $isEjected",
  async ({ reason, isEjected }) => {
    const controller = new AbortController();
    const { result, ejected } = await pendingFetch({ signal: controller.signal });
    controller.abort(new DOMException("ended", reason));
    expect(await result).toMatchObject({ code: "CANCELLED" });
    expect(ejected()).toEqual([isEjected, false]);
  },
);

function collectGarbage(): void {
  setFlagsFromString("--expose-gc");
  runInNewContext("gc")();
}

test("the caller's signal ends a body that is being read, also after a garbage collection", async () => {
  const controller = new AbortController();
  const reason = new Error("enough");
  const abort = () => {
    collectGarbage();
    controller.abort(reason);
  };
  const { result, first } = await pendingFetch(
    { signal: controller.signal },
    () => void setImmediate(abort),
  );
  first.write("a part");
  await Promise.all([once(first, "close"), expect(result).rejects.toBe(reason)]);
});

test("a timeout signal that only the request refers to ends its body", async () => {
  const { result, first } = await pendingFetch(
    { signal: AbortSignal.timeout(2_000) },
    () => void setImmediate(collectGarbage),
  );
  first.write("a part");
  await expect(result).rejects.toMatchObject({ name: "TimeoutError" });
});

test("a finished request leaves no listener on the caller's signal", async () => {
  const { signal } = new AbortController();
  const { result, first } = await pendingFetch({ signal });
  first.end("all");
  expect(await result).toBe("all");
  // A lock takes a listener as proof that its loss was noticed.
  expect(getEventListeners(signal, "abort")).toEqual([]);
});

/** An instance with an idle connection. It then resets that one, or also new ones. */
async function resetting(which: "reused" | "all") {
  const { endpoint, server } = await instance(1);
  let idle: Socket | undefined;
  let resets = 0;
  server.on("request", ({ socket }, response) => {
    if (idle === undefined) {
      idle = socket;
      response.end();
    } else if (which === "all" || socket === idle) {
      resets += 1;
      socket.resetAndDestroy();
    } else response.end("ok");
  });
  const clock = new VirtualClock();
  const balancer = balancerOf(clock, [endpoint]);
  const send = async (method = "GET") =>
    (await fetchFrom("web", balancer, clock, "/", { method })).text();
  await send();
  await new Promise(setImmediate); // The connection returns to the pool.
  return { send, resets: () => resets, isEjected: () => balancer.isEjected(endpoint) };
}

test("a GET is repeated until it has a new connection, and ejects no instance", async () => {
  const { send, resets, isEjected } = await resetting("reused");
  expect([await send(), resets(), isEjected()]).toEqual(["ok", 1, false]);
});

test.each([
  { method: "GET", count: 2 },
  { method: "POST", count: 1 },
])(
  "a $method that is always reset fails after $count of those resets",
  async ({ method, count }) => {
    const { send, resets } = await resetting("all");
    await expect(send(method)).rejects.toMatchObject({ code: "UNAVAILABLE" });
    expect(resets()).toBe(count);
  },
);
