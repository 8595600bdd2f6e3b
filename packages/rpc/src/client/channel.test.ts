// @module-tag network
// @module-tag needs/node

import { inspect } from "node:util";
import { Status, seededPrng, VirtualClock } from "@conclave/base";
import { describe, expect, test } from "vitest";
import type { CallOptions, CallStatus } from "../grpc/call.ts";
import { clockTurn } from "../http2/turn.ts";
import { memoryDial } from "../in-memory.ts";
import { createRpcServer, type RpcServer } from "../server/server.ts";
import { chat } from "../testing/raw-peer.ts";
import { Channel, type ChannelOptions, CONNECT_BACKOFF } from "./channel.ts";
import { parseTarget } from "./dial.ts";
import { backoffMs } from "./routing/backoff.ts";

/** A channel and the servers a, b and c, which respond with their names. */
class Cluster {
  readonly clock = new VirtualClock();
  readonly up = new Map<string, RpcServer>();
  readonly channel: Channel;
  readonly dials: { readonly endpoint: string; readonly atMs: number }[] = [];

  constructor(up: readonly string[], options: Partial<ChannelOptions> = {}) {
    const atTurnEnd = clockTurn(this.clock);
    const dial = memoryDial((endpoint) => this.up.get(endpoint) ?? null, atTurnEnd);
    for (const name of up) this.start(name);
    this.channel = new Channel({
      endpoints: ["a:1", "b:1", "c:1"],
      clock: this.clock,
      atTurnEnd,
      prng: seededPrng(3),
      dial: (target, result) => {
        this.dials.push({ endpoint: target.endpoint, atMs: this.clock.nowMs() });
        return dial(target, result);
      },
      ...options,
    });
  }

  start(name: string): void {
    const server = createRpcServer({ clock: this.clock, atTurnEnd: clockTurn(this.clock) });
    server.unary("/t.S/Who", (call) => call.reply(Buffer.from(name))).stream("/t.S/Chat", chat);
    this.up.set(`${name}:1`, server);
  }

  kill(name: string): void {
    this.up.get(`${name}:1`)!.close();
    this.up.delete(`${name}:1`);
    this.clock.advance(0);
  }

  who(options: CallOptions = {}): { name: string | null; status: CallStatus | null } {
    const seen: { name: string | null; status: CallStatus | null } = { name: null, status: null };
    this.channel.unary("/t.S/Who", Buffer.alloc(0), options, (status, response) => {
      seen.status = status;
      seen.name = response === null ? null : Buffer.from(response).toString();
    });
    this.clock.advance(0);
    return seen;
  }

  names(count: number, options: CallOptions = {}): string {
    return Array.from({ length: count }, () => this.who(options).name ?? "-").join("");
  }
}

describe("balancing", () => {
  test("calls are balanced round-robin over the connected endpoints", () => {
    const cluster = new Cluster(["a", "b", "c"]);
    cluster.who();
    expect([...cluster.names(6)].sort().join("")).toBe("aabbcc");
  });

  test("when an endpoint fails the others serve, and it is used again once it recovers", () => {
    const cluster = new Cluster(["a", "b", "c"]);
    cluster.who();
    cluster.kill("b");
    expect([...cluster.names(6)].sort().join("")).toBe("aaaccc");
    cluster.start("b");
    cluster.clock.advance(10_000);
    expect(cluster.names(6)).toContain("b");
  });

  test("a call goes to its preferred endpoint, unless that is avoided, unknown or down", () => {
    const cluster = new Cluster(["a", "b", "c"]);
    cluster.who();
    const preferredEndpoint = "b:1";
    expect(cluster.names(3, { preferredEndpoint })).toBe("bbb");
    expect(cluster.names(3, { preferredEndpoint, avoidEndpoint: "b:1" })).toMatch(/^[ac]{3}$/);
    expect(cluster.names(3, { preferredEndpoint: "x:1" })).toMatch(/^[abc]{3}$/);
    cluster.kill("b");
    expect(cluster.names(3, { preferredEndpoint })).toMatch(/^[ac]{3}$/);
  });

  test("a call may be pinned to an endpoint, or avoid one", () => {
    const cluster = new Cluster(["a", "b", "c"]);
    cluster.who();
    expect(cluster.names(3, { endpoint: "b:1" })).toBe("bbb");
    expect(cluster.names(9, { avoidEndpoint: "b:1" })).not.toContain("b");
    cluster.kill("a");
    cluster.kill("c");
    expect(cluster.names(1, { avoidEndpoint: "b:1" })).toBe("b"); // better than no endpoint
    expect(cluster.who({ endpoint: "a:1" }).status).toMatchObject({ code: Status.UNAVAILABLE });
    expect(cluster.who({ endpoint: "x:1" }).status?.message).toBe("no endpoint x:1");
  });

  test("setEndpoints keeps the connections to remaining endpoints, and drains the others", () => {
    const cluster = new Cluster(["a", "b", "c"], { endpoints: ["a:1"] });
    const seen: string[] = [];
    const stream = cluster.channel.stream(
      "/t.S/Chat",
      {},
      {
        onMessage: (text) => seen.push(Buffer.from(text).toString()),
        onEnd: ({ code }) => seen.push(`end ${code}`),
      },
    );
    cluster.clock.advance(0);
    cluster.channel.setEndpoints(["b:1"]);
    cluster.clock.advance(0);
    expect(cluster.names(2)).toBe("bb");
    stream.send(Buffer.from("still here"));
    stream.halfClose();
    cluster.clock.advance(2_000);
    expect(seen).toEqual(["still here", "end 0"]);
    expect(cluster.up.get("a:1")!.connectionCount).toBe(0);
  });
});

describe("connecting", () => {
  test("without a server, a call fails immediately and lists the error of each endpoint", () => {
    const cluster = new Cluster([]);
    const { status } = cluster.who();
    expect(status).toMatchObject({
      code: Status.UNAVAILABLE,
      message: "a:1: connection refused; b:1: connection refused; c:1: connection refused",
      mayHaveReachedServer: false,
    });
  });

  test("waitForReady waits until a server comes up, or the deadline", () => {
    const cluster = new Cluster([]);
    const [waits, expires] = [
      cluster.who({ waitForReady: true }),
      cluster.who({ waitForReady: true, timeoutMs: 500 }),
    ];
    cluster.clock.advance(2_000);
    expect(waits.status).toBeNull();
    expect(expires.status).toMatchObject({ code: Status.DEADLINE_EXCEEDED });
    cluster.start("c");
    cluster.clock.advance(10_000);
    expect(waits.name).toBe("c");
  });

  test("attempts back off, with jitter, up to the maximum delay", () => {
    const cluster = new Cluster([], { endpoints: ["a:1"] });
    cluster.who();
    cluster.clock.advance(60_000);
    const gaps = cluster.dials.slice(1).map(({ atMs }, at) => atMs - cluster.dials[at]!.atMs);
    expect(gaps[0]).toBeGreaterThanOrEqual(80);
    expect(gaps[0]).toBeLessThanOrEqual(120);
    expect(gaps[3]).toBeGreaterThan(gaps[0]!);
    const last = gaps.slice(-5);
    for (const gap of last) {
      expect(gap).toBeGreaterThanOrEqual(4_000);
      expect(gap).toBeLessThanOrEqual(6_000);
    }
    expect(new Set(last).size).toBeGreaterThan(1);
  });

  test("urgent calls skip the backoff, but dial at most once per initial delay", () => {
    const cluster = new Cluster([], { endpoints: ["a:1"] });
    cluster.who();
    cluster.clock.advance(60_000);
    const before = cluster.dials.length;
    for (let ms = 0; ms < 1_000; ms += 10) {
      cluster.who({ isUrgent: true });
      cluster.clock.advance(10);
    }
    expect(cluster.dials.length - before).toBeLessThanOrEqual(10);
    cluster.start("a");
    cluster.clock.advance(100);
    expect(cluster.names(2, { isUrgent: true })).toBe("-a");
  });

  test.each([
    { endpoints: ["a:1"], accepted: 5 },
    { endpoints: ["a:1", "b:1"], accepted: 1 },
  ])(
    "a hung server of $endpoints gets at most $accepted concurrent connections",
    ({ endpoints, accepted }) => {
      let dials = 0;
      const { channel, clock } = new Cluster([], {
        endpoints,
        dial: ({ endpoint }, result) => {
          if (endpoint === "a:1") dials += 1;
          clock.setTimer(0, () => result.onReached?.());
          return () => {};
        },
      });
      channel.connect();
      for (let ms = 0; ms < 4_000; ms += 10) {
        channel.unary("/t.S/Who", Buffer.alloc(0), { isUrgent: true }, () => {});
        clock.advance(10);
      }
      expect(dials).toBe(accepted);
    },
  );

  test("a connection keeps serving if its replacement is refused", () => {
    const cluster = new Cluster(["a"], { endpoints: ["a:1"] });
    cluster.who();
    cluster.up.clear();
    cluster.clock.advance(1_000);
    cluster.who({ isUrgent: true, avoidEndpoint: "a:1" });
    expect([cluster.names(2), cluster.dials.length]).toEqual(["aa", 2]);
  });

  test("the backoff grows by its factor, with jitter in both directions", () => {
    const none = { ...CONNECT_BACKOFF, jitter: 0 };
    const prng = seededPrng(1);
    expect([1, 2, 3, 50].map((n) => backoffMs(none, n, prng))).toEqual([
      100, 160, 256.00000000000006, 5_000,
    ]);
  });

  test("a hanging attempt is abandoned after connectTimeoutMs", () => {
    let given = 0;
    const cluster = new Cluster([], {
      endpoints: ["a:1"],
      connectTimeoutMs: 300,
      dial: () => () => {
        given += 1;
      },
    });
    const seen = cluster.who();
    cluster.clock.advance(299);
    expect(seen.status).toBeNull();
    cluster.clock.advance(1);
    expect(seen.status?.message).toBe("a:1: not connected within 300 ms");
    expect(given).toBe(1);
  });

  test("a long-lived connection is replaced immediately, and a short-lived one after a backoff", () => {
    const cluster = new Cluster(["a"], { endpoints: ["a:1"] });
    cluster.who();
    cluster.clock.advance(1_000);
    cluster.kill("a");
    cluster.start("a");
    expect(cluster.dials.map(({ atMs }) => atMs)).toEqual([0, 1_000]);
    cluster.kill("a");
    cluster.clock.advance(0);
    const dialled = cluster.dials.length;
    cluster.clock.advance(10);
    expect(cluster.dials.length).toBe(dialled);
  });

  test("calls in progress finish on a draining server, and new ones go elsewhere", async () => {
    const cluster = new Cluster(["a", "b"], { endpoints: ["a:1", "b:1"] });
    const seen: string[] = [];
    const stream = cluster.channel.stream(
      "/t.S/Chat",
      { endpoint: "a:1" },
      {
        onMessage: (text) => seen.push(Buffer.from(text).toString()),
        onEnd: ({ code }) => seen.push(`end ${code}`),
      },
    );
    cluster.clock.advance(0);
    const drained = cluster.up.get("a:1")!.drain();
    cluster.clock.advance(0);
    expect(cluster.names(4)).toBe("bbbb");
    stream.send(Buffer.from("last"));
    stream.halfClose();
    cluster.clock.advance(2_000);
    expect(seen).toEqual(["last", "end 0"]);
    await drained;
  });

  test("endpoints report their state", () => {
    const cluster = new Cluster(["a"], { endpoints: ["a:1", "b:1"] });
    expect(cluster.channel.endpoints.map(({ state }) => state)).toEqual(["idle", "idle"]);
    cluster.who();
    expect(cluster.channel.endpoints).toEqual([
      { endpoint: "a:1", state: "ready", failure: null },
      { endpoint: "b:1", state: "down", failure: "connection refused" },
    ]);
  });
});

test.each([
  { what: "filled and half-closed", message: "hello" },
  { what: "only half-closed", message: null },
])(
  "a stream that was $what before there was a connection ends once, and cleanly",
  ({ message }) => {
    const { channel, clock } = new Cluster(["a"], { endpoints: ["a:1"] });
    const seen: string[] = [];
    const stream = channel.stream(
      "/t.S/Chat",
      {},
      {
        onMessage: (bytes) => seen.push(Buffer.from(bytes).toString()),
        onEnd: ({ code }) => seen.push(`status ${code}`),
      },
    );
    if (message !== null) stream.send(Buffer.from(message));
    stream.halfClose();
    clock.advance(100);
    expect(seen.at(-1)).toBe("status 0");
    if (message !== null) expect(seen.join(" ")).toContain(message);
  },
);

describe("endpoints", () => {
  test.each([
    ["localhost:2379", { kind: "tcp", host: "localhost", port: 2379 }, null],
    ["http://h:1", { kind: "tcp", host: "h", port: 1 }, false],
    ["https://h", { kind: "tcp", host: "h", port: 443 }, true],
    ["[::1]:2379", { kind: "tcp", host: "::1", port: 2379 }, null],
    ["dns:///h:1", { kind: "tcp", host: "h", port: 1 }, null],
    ["unix:/run/x.sock", { kind: "unix", path: "/run/x.sock" }, null],
    ["unix:///run/x.sock", { kind: "unix", path: "/run/x.sock" }, null],
    ["unixs:x.sock", { kind: "unix", path: "x.sock" }, true],
  ])("%s", (endpoint, address, tls) => {
    expect(parseTarget(endpoint)).toMatchObject({ endpoint, address, tls });
  });

  test.each(["", "host", "h:1/path", "h:99999", "ftp://h:1", "http://u@h:1"])(
    "%j is rejected",
    (text) => {
      expect(() => parseTarget(text)).toThrow(TypeError);
    },
  );
});

test("a password in an endpoint is omitted from the error", () => {
  expect(() => parseTarget("http://ada:secret@h:1")).toThrow(
    /^not an endpoint: "http:\/\/…@h:1"; expected http/,
  );
});

test.each(["http://:secret@a:1", ":secret@a:1", "dns:///:se@cret@a:1"])(
  "the password in %s appears in no endpoint and no failure",
  (endpoint) => {
    const cluster = new Cluster([], { endpoints: [endpoint] });
    expect(cluster.who().status?.message).toMatch(/^(\w+:\/+)?a:1: connection refused$/);
    expect(JSON.stringify(cluster.channel.endpoints)).not.toContain("cret");
  },
);

test.each(["ada:secret@h:1", "http://ada:secret@h:99999"])("%s is rejected without it", (text) => {
  expect(() => parseTarget(text)).toThrow(
    expect.toSatisfy((error) => !inspect(error).includes("secret")),
  );
});

test("the same seed gives the same run, to the last timer", () => {
  const run = (): string => {
    const cluster = new Cluster(["a", "b"]);
    const names = cluster.names(5);
    cluster.kill("a");
    cluster.clock.advance(7_000);
    cluster.start("c");
    cluster.clock.advance(7_000);
    return JSON.stringify([names, cluster.names(7), cluster.dials]);
  };
  expect(run()).toBe(run());
});

test("an overdue call ends with its grace, because the rest of that turn may block again", () => {
  const timers = new VirtualClock();
  let blockedMs = 0;
  const clock = { nowMs: () => timers.nowMs() + blockedMs, setTimer: timers.setTimer.bind(timers) };
  const cluster = new Cluster(["a"], { endpoints: ["a:1"], clock });
  expect(cluster.who().name).toBe("a");
  const codes: number[] = [];
  cluster.channel.unary("/t.S/Who", Buffer.alloc(0), { timeoutMs: 80 }, ({ code }) =>
    codes.push(code),
  );
  blockedMs = 400;
  timers.advance(80); // Turns end only on the cluster's clock.
  expect(codes).toEqual([]);
  timers.advance(50);
  expect(codes).toEqual([Status.DEADLINE_EXCEEDED]);
});
