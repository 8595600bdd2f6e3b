// @module-tag network
// @module-tag needs/node

import { Status, seededPrng, VirtualClock } from "@conclave/base";
import { describe, expect, test, vi } from "vitest";
import type { CallStatus, ClientStream, Prober } from "../grpc/call.ts";
import { clockTurn } from "../http2/turn.ts";
import { memoryDial } from "../in-memory.ts";
import { createRpcServer, type RpcServer } from "../server/server.ts";
import { chat } from "../testing/raw-peer.ts";
import { Channel } from "./channel.ts";

/** A channel to servers that answer calls and probes after a per-server delay. */
class Rig {
  readonly clock = new VirtualClock();
  readonly channel: Channel;
  readonly delaysMs: Record<string, number> = {};
  readonly probed: string[] = [];
  readonly dialed: string[] = [];
  readonly #servers = new Map<string, RpcServer>();
  readonly #stopped = new Set<string>();
  intervalMs = 0;

  constructor(endpoints = ["a:1", "b:1", "c:1"]) {
    const { clock } = this;
    const atTurnEnd = clockTurn(clock);
    const serverAt = (endpoint: string) => {
      this.dialed.push(endpoint);
      if (this.#stopped.has(endpoint)) return null;
      const server = createRpcServer({ clock, atTurnEnd })
        .unary("/t.S/Who", (call) => this.#after(endpoint, () => call.reply(Buffer.alloc(0))))
        .stream("/t.S/Chat", chat);
      this.#servers.set(endpoint, server);
      return server;
    };
    const dial = memoryDial(serverAt, atTurnEnd);
    this.channel = new Channel({ endpoints, clock, atTurnEnd, prng: seededPrng(3), dial });
    this.channel.connect();
    clock.advance(0);
  }

  readonly #probe: Prober = (endpoint, onResult) => {
    this.probed.push(endpoint);
    this.#after(endpoint, () => onResult({ isHealthy: true, intervalMs: this.intervalMs }));
  };

  #after(endpoint: string, callback: () => void): void {
    this.clock.setTimer(this.delaysMs[endpoint] ?? 1, callback);
  }

  /** Calls until the call ends. The first call goes to `a:1`. */
  call(kind: "repeatable" | "patient", requestBytes = 0): CallStatus & { readonly tookMs: number } {
    const sinceMs = this.clock.nowMs();
    const ends: CallStatus[] = [];
    const options = { failover: { kind, probe: this.#probe } };
    this.channel.unary("/t.S/Who", Buffer.alloc(requestBytes), options, (end) => ends.push(end));
    while (ends[0] === undefined) this.clock.advance(1);
    return { ...ends[0], tookMs: this.clock.nowMs() - sinceMs };
  }

  subscribe(isSubscribed: () => boolean): ClientStream {
    const failover = { kind: "repeatable", probe: this.#probe, isSubscribed } as const;
    return this.channel.stream("/t.S/Chat", { failover }, { onMessage: () => {}, onEnd: () => {} });
  }

  /** Starts a call that prefers an endpoint. @returns the endpoint that it is sent to */
  sendPreferring(preferredEndpoint: string): string | null {
    const options = {
      preferredEndpoint,
      failover: { kind: "patient", probe: this.#probe },
    } as const;
    const stream = this.channel.stream("/t.S/Chat", options, {
      onMessage: () => {},
      onEnd: () => {},
    });
    this.channel.unary("/t.S/Who", Buffer.alloc(0), options, () => {});
    return stream.endpoint;
  }

  /** Stops a server, and returns the function that starts it again. */
  stop(endpoint: string): () => void {
    this.#stopped.add(endpoint);
    this.#servers.get(endpoint)!.close();
    return () => this.#stopped.delete(endpoint);
  }

  endpointsOfCalls(): (string | null)[] {
    return [...new Set([1, 2, 3].map(() => this.call("patient").endpoint))].sort();
  }
}

test("a preferred endpoint is avoided while its probe is overdue, even if no other one answers", () => {
  const rig = new Rig();
  Object.assign(rig.delaysMs, { "a:1": 2_000, "b:1": 2_000, "c:1": 2_000 });
  const endpoints = () => new Set([1, 2, 3].map(() => rig.sendPreferring("a:1")));
  expect(endpoints().size).toBe(1);
  rig.clock.advance(450);
  expect(endpoints()).not.toContain("a:1");
  Object.assign(rig.delaysMs, { "a:1": 1, "b:1": 1, "c:1": 1 });
  rig.clock.advance(5_000);
  expect(endpoints()).toEqual(new Set(["a:1"]));
});

test.each([
  { kind: "repeatable", requestBytes: 0, code: Status.UNAVAILABLE, tookMs: 751 },
  { kind: "repeatable", requestBytes: 160 * 1024, code: Status.UNAVAILABLE, tookMs: 2_251 },
  { kind: "patient", requestBytes: 0, code: Status.OK, tookMs: 5_000 },
] as const)(
  "a $kind call of $requestBytes bytes to a silent endpoint ends after $tookMs ms, and later calls avoid it",
  ({ kind, requestBytes, code, tookMs }) => {
    const rig = new Rig();
    rig.delaysMs["a:1"] = 5_000;
    expect(rig.call(kind, requestBytes)).toMatchObject({
      code,
      tookMs,
      mayHaveReachedServer: true,
    });
    expect(rig.endpointsOfCalls()).toEqual(["b:1", "c:1"]);
  },
);

test("the probes of one tick count as one round, although time passes between them", () => {
  const rig = new Rig();
  const nowMs = rig.clock.nowMs.bind(rig.clock);
  vi.spyOn(rig.clock, "nowMs").mockImplementation(() => nowMs() + rig.probed.length / 1_000);
  rig.delaysMs["a:1"] = 5_000;
  expect(rig.call("repeatable").tookMs).toBeGreaterThan(750);
});

test("a suspect endpoint gets calls again once it answers a probe quickly", () => {
  const rig = new Rig();
  rig.delaysMs["a:1"] = 1_000;
  rig.call("repeatable");
  rig.subscribe(() => true);
  rig.clock.advance(10_000);
  expect(rig.endpointsOfCalls()).toEqual(["b:1", "c:1"]);
  rig.delaysMs["a:1"] = 1;
  rig.clock.advance(5_000);
  expect(rig.endpointsOfCalls()).toEqual(["a:1", "b:1", "c:1"]);
});

test("no call is ended when all endpoints are slow, even if they differ", () => {
  const rig = new Rig();
  Object.assign(rig.delaysMs, { "a:1": 3_000, "b:1": 1_500, "c:1": 2_000 });
  for (let turn = 0; turn < 9; turn += 1) expect(rig.call("repeatable").code).toBe(Status.OK);
});

test("a single endpoint is probed only while a call is late, with growing pauses", () => {
  const rig = new Rig(["a:1"]);
  rig.subscribe(() => true);
  rig.clock.advance(60_000);
  expect(rig.probed).toEqual([]);
  rig.delaysMs["a:1"] = 5_000;
  expect(rig.call("repeatable").code).toBe(Status.OK);
  expect(rig.probed.length).toBeLessThanOrEqual(6 * 4); // bursts that look for a proxy
  rig.probed.length = 0;
  rig.clock.advance(10_000);
  expect(rig.call("repeatable").code).toBe(Status.OK);
  expect(rig.probed).toHaveLength(1);
});

test("quick calls and a stream without subscriptions cause no probe", () => {
  const rig = new Rig();
  rig.subscribe(() => false);
  for (let turn = 0; turn < 1_000; turn += 1) rig.call("patient");
  rig.clock.advance(60_000);
  expect(rig.probed).toEqual([]);
});

test.each([
  { intervalMs: 0, probes: 75 },
  { intervalMs: 6_000, probes: 10 },
  { intervalMs: Number.POSITIVE_INFINITY, probes: 6 },
])(
  "a subscription costs $probes probes per minute when the server asks for an interval of $intervalMs ms",
  ({ intervalMs, probes }) => {
    const rig = new Rig();
    rig.intervalMs = intervalMs;
    rig.subscribe(() => true);
    rig.clock.advance(60_000);
    expect(rig.probed).toEqual(Array(probes).fill("a:1"));
  },
);

test.each([160, 300, 700, 2_000])(
  "a cluster that takes %i ms to respond gets no more probes than a fast one, until it recovers",
  (delayMs) => {
    const rig = new Rig();
    const probesIn12s = (ms: number): number => {
      Object.assign(rig.delaysMs, { "a:1": ms, "b:1": ms, "c:1": ms });
      rig.clock.advance(15_000);
      rig.probed.length = 0;
      rig.clock.advance(12_000);
      return rig.probed.length;
    };
    rig.subscribe(() => true);
    const slow = probesIn12s(delayMs);
    expect(slow).toBeGreaterThan(0);
    expect(slow).toBeLessThanOrEqual(15);
    expect(probesIn12s(1)).toBe(15);
  },
);

test("a slow routine probe of a busy server causes no other probes, but a hung server is still left", () => {
  const rig = new Rig();
  rig.intervalMs = 6_800;
  rig.subscribe(() => true);
  rig.clock.advance(1_000);
  rig.delaysMs["a:1"] = 1_400;
  rig.clock.advance(29_000);
  expect(rig.probed).toEqual(Array(5).fill("a:1"));
  rig.delaysMs["a:1"] = 60_000;
  rig.clock.advance(6_800 + 1_500 + 450);
  expect(rig.endpointsOfCalls()).toEqual(["b:1", "c:1"]);
});

test("a call to a busy server that hangs does not wait for an unanswered routine probe", () => {
  const rig = new Rig();
  rig.intervalMs = 10_000;
  rig.subscribe(() => true);
  rig.clock.advance(1_000);
  rig.delaysMs["a:1"] = 60_000;
  rig.clock.advance(9_200);
  expect(rig.probed).toEqual(["a:1", "a:1"]);
  const ends = [1, 2, 3].map(() => rig.call("repeatable"));
  expect(ends.map(({ code }) => code)).toContain(Status.UNAVAILABLE);
  expect(Math.max(...ends.map(({ tookMs }) => tookMs))).toBeLessThan(800);
});

describe("a lost connection to a server that asks for 8 s between probes", () => {
  function afterProbes(intervalMs: number = 8_000): Rig {
    const rig = new Rig();
    rig.intervalMs = intervalMs;
    rig.subscribe(() => true);
    rig.clock.advance(1_000);
    rig.dialed.length = 0;
    return rig;
  }

  test("is reopened after 4 to 12 s, whereas one to an idle server is reopened immediately", () => {
    const [busy, idle] = [afterProbes(), afterProbes(0)];
    for (const rig of [busy, idle]) {
      rig.stop("b:1")();
      rig.clock.advance(3_999);
    }
    expect([busy.dialed, idle.dialed]).toEqual([[], ["b:1"]]);
    busy.clock.advance(8_001);
    expect(busy.dialed).toEqual(["b:1"]);
  });

  test("is reopened immediately when the last connection is lost", () => {
    const rig = afterProbes();
    rig.stop("b:1")();
    rig.stop("c:1")();
    rig.clock.advance(100);
    rig.stop("a:1");
    rig.clock.advance(1);
    expect(rig.endpointsOfCalls()).toEqual(["b:1", "c:1"]);
  });

  /** Only `a:1` is connected, although the other servers are running again. */
  function afterTwoRestarts(): Rig {
    const rig = afterProbes();
    rig.stop("b:1")();
    rig.stop("c:1")();
    rig.clock.advance(100);
    return rig;
  }

  test("stays postponed while the last connection responds", () => {
    const rig = afterTwoRestarts();
    expect(rig.endpointsOfCalls()).toEqual(["a:1"]);
    rig.clock.advance(1_000);
    expect(rig.dialed).toEqual([]);
  });

  test("is reopened when the last connection hangs, so that its calls can be rerouted", () => {
    const rig = afterTwoRestarts();
    rig.delaysMs["a:1"] = 60_000;
    const { code, tookMs } = rig.call("repeatable");
    expect(code).toBe(Status.UNAVAILABLE);
    expect(tookMs).toBeLessThan(1_000);
    expect(rig.endpointsOfCalls()).toEqual(["b:1", "c:1"]);
  });

  test("is reopened when a call waits for room on the last connection", () => {
    const rig = afterTwoRestarts();
    while (rig.subscribe(() => false).endpoint !== null);
    expect(rig.call("repeatable")).toMatchObject({ code: Status.OK, tookMs: 151 });
  });

  test("is reopened when the member of the last connection has no leader", () => {
    const rig = afterTwoRestarts();
    rig.channel.members.report("a:1", { kind: "leaderless", failure: { message: "no leader" } });
    rig.clock.advance(1);
    expect(rig.dialed).toEqual(["b:1", "c:1"]);
  });

  test("is reopened for a call that requires it, but no faster than the backoff allows", () => {
    const rig = afterProbes();
    rig.stop("b:1");
    rig.stop("c:1");
    for (let ms = 0; ms < 1_000; ms += 10) {
      rig.clock.advance(10);
      rig.channel.unary("/t.S/Who", Buffer.alloc(0), { endpoint: "b:1" }, () => {});
    }
    const count = rig.dialed.filter((endpoint) => endpoint === "b:1").length;
    expect([4, 5]).toContain(count);
  });
});
