// @module-tag watch
// @module-tag network
// @module-tag needs/cpu

/** Mirrors on a link that is too slow for a page to arrive within the client's timeout. */
import { Client, type Mirror, op } from "@conclave/client";
import type { CallOptions } from "@conclave/rpc";
import { type Simulation, simulate } from "@conclave/testing";
import { KV } from "@conclave/wire";
import { expect, onTestFinished, test, vi } from "vitest";
import { type SlowLink, slowLink } from "../slow-link.ts";
import { startProxy } from "./http2-proxy.ts";
import { releasedClient } from "./released-sdks.ts";

const RELEASED = releasedClient();
const VALUE_BYTES = 1_000;

/** Its transport, like that of grpc-js, enforces each deadline and knows no members. */
class CustomClient extends Client {
  constructor(...[channel, ...rest]: ConstructorParameters<typeof Client>) {
    const plain = ({ renewTimeoutMs: _, failover: __, ...options }: CallOptions) => options;
    const caller: typeof channel = {
      unary: (path, request, options, done) => channel.unary(path, request, plain(options), done),
      stream: (path, options, handler) => channel.stream(path, plain(options), handler),
      close: () => channel.close(),
    };
    super(caller, ...rest);
  }
}

interface Scene {
  readonly sim: Simulation;
  /** The only client with a fast link. */
  readonly writer: Client;
  readonly link: SlowLink["down"];
  readonly warnings: () => string[];
}

function withKeys<Result>(count: number, body: (scene: Scene) => Promise<Result>, members = 1) {
  const { down: link } = slowLink((from) => from.startsWith("client") && from !== "client 1");
  const spy = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => spy.mockRestore());
  const warnings = () => spy.mock.calls.map(([message]) => String(message));
  return simulate({ members, seed: 1 }, async (sim) => {
    const writer = sim.client();
    for (let at = 0; at < count; at += 100) {
      const put = (_: unknown, more: number) =>
        op.put(`routes/${at + more}`, "0".padEnd(VALUE_BYTES));
      await writer
        .txn()
        .then(...Array.from({ length: 100 }, put))
        .commit();
    }
    return await body({ sim, writer, link, warnings });
  });
}

const open = (client: Client) => client.mirror("routes/", ({ text }) => text[0]);

/** Changes a key during an outage of the clients, and compacts that change away. */
async function forceReload({ sim, writer }: Scene, clients: readonly Client[]): Promise<void> {
  for (const client of clients) sim.partition(client, "all");
  await sim.sleep("15s");
  await writer.kv.put("routes/0", "1");
  await writer.kv.compact((await writer.kv.put("other", "")).revision);
  sim.heal();
}

async function secondsUntilCurrent(
  sim: Simulation,
  mirrors: readonly Mirror<string | undefined>[],
) {
  let seconds = 0;
  for (; seconds < 300 && mirrors.some((it) => it.get("routes/0") !== "1"); seconds += 1) {
    await sim.sleep("1s");
  }
  return seconds;
}

function rangesOf(client: Client): () => { readonly key?: unknown; readonly limit?: number }[] {
  const { calls } = vi.spyOn(client.context.transport, "call").mock;
  return () => calls.flatMap(([method, request]) => (method === KV.Range ? [Object(request)] : []));
}

test.for([
  { transport: "the built-in", type: Client, members: 1 },
  { transport: "the built-in", type: Client, members: 3 },
  { transport: "a custom", type: CustomClient, members: 1 },
])(
  "a fleet with $transport transport reloads from $members members within three times the time of its link",
  ({ type, members }) => {
    const body = async (scene: Scene) => {
      const clients = Array.from({ length: 3 }, () => scene.sim.clientOfType(type));
      const mirrors = await Promise.all(clients.map(open));
      await forceReload(scene, clients);
      scene.link.bytesPerSecond = (clients.length * 1_000 * VALUE_BYTES) / 30;
      expect(await secondsUntilCurrent(scene.sim, mirrors)).toBeLessThanOrEqual(3 * 30);
    };
    return withKeys(1_000, body, members);
  },
);

test("a first load takes as long as its link needs, and reads each page once", () =>
  withKeys(2_000, async ({ sim, link }) => {
    link.bytesPerSecond = 20_000;
    expect((await open(sim.client())).size).toBe(2_000);
    expect(link.sentBytes).toBeLessThan(1.1 * 2_000 * VALUE_BYTES);
  }));

test.for([
  { fault: "an outage", isCompacted: false, firstPages: 1 },
  { fault: "an outage with a compaction", isCompacted: true, firstPages: 2 },
])("after $fault, a reload has read its first page $firstPages times", (it) =>
  withKeys(2_000, async (scene) => {
    const { sim, writer, link } = scene;
    const client = sim.client();
    const mirror = await open(client);
    const ranges = rangesOf(client);
    await forceReload(scene, [client]);
    link.bytesPerSecond = 100_000;
    while (ranges().length < 2) await sim.sleep("1s");
    sim.partition(client, "all");
    await sim.sleep("30s");
    const { revision } = await writer.kv.delete("routes/1");
    if (it.isCompacted) await writer.kv.compact(revision);
    sim.heal();
    await secondsUntilCurrent(sim, [mirror]);
    await mirror.atLeast(revision);
    expect(mirror.size).toBe(1_999);
    expect(
      ranges().filter((it) => "limit" in it && !("revision" in it) && !("keysOnly" in it)),
    ).toHaveLength(it.firstPages);
  }),
);

test("on a fast link, a mirror makes the requests of the last release", () =>
  withKeys(2_500, async (scene) => {
    const clients = [Client, RELEASED].map((type) => scene.sim.clientOfType(type));
    const spies = clients.map(({ context }) => vi.spyOn(context.transport, "call"));
    const mirrors = await Promise.all(clients.map(open));
    await forceReload(scene, clients);
    await secondsUntilCurrent(scene.sim, mirrors);
    const [now, before] = spies.map(({ mock }) => mock.calls.map(([, request]) => request));
    expect(now).toEqual(before);
    await scene.sim.sleep("1m");
    expect(scene.warnings()).toEqual([]);
  }));

test.for([1, 3])(
  "a first load from %i members that send nothing fails as soon as in the last release",
  (members) => {
    const body = async ({ sim }: Scene) => {
      const clients = [Client, RELEASED].map((type) => sim.clientOfType(type));
      for (const client of clients) await client.kv.get("warm");
      for (const client of clients) sim.dropAcks(client);
      const failureOf = (client: Client) =>
        open(client).then(
          () => null,
          ({ code }) => ({ code, atMs: sim.nowMs }),
        );
      const [now, before] = await Promise.all(clients.map(failureOf));
      expect(now?.code).toBe(before!.code);
      expect(now?.atMs).toBeLessThanOrEqual(before!.atMs + 10); // Deadlines are rounded.
    };
    return withKeys(0, body, members);
  },
);

test("large events on a fast link do not prolong a first load that gets no response", () => {
  const body = async ({ sim, writer }: Scene) => {
    const hung = (sim.leader! + 1) % 3;
    let isHung = false;
    const choose = (path: string) => (isHung && path === KV.Range.path ? hung : sim.leader!);
    const client = sim.clientBehind(startProxy(sim, { choose }));
    await client.mirror("events/", () => null);
    isHung = true;
    sim.member(hung).pause(60_000);
    let code: unknown = null;
    open(client).catch((error) => (code = error.code));
    for (let seconds = 0; seconds < 6; seconds += 1) {
      await Promise.all([writer.kv.put("events/1", "x".repeat(50_000)), sim.sleep("1s")]);
    }
    expect(code).toMatch(/TIMEOUT|UNAVAILABLE/);
  };
  return withKeys(0, body, 3);
});

test.for([
  { size: "small", count: 100, bytes: 1_000 },
  { size: "large", count: 5, bytes: 100_000 },
])("first loads wait behind each other's $size responses", ({ count, bytes }) =>
  withKeys(0, async ({ sim, writer, link }) => {
    const keys = Array.from({ length: count }, (_, at) => `config/${at}`);
    await Promise.all(keys.map((key) => writer.kv.put(key, "x".repeat(bytes))));
    link.bytesPerSecond = (count * bytes) / 20;
    const client = sim.client();
    const values = await Promise.all(
      keys.map((key) => client.live(key, ({ text }) => text.length)),
    );
    expect(values.map(({ value }) => value)).toEqual(keys.map(() => bytes));
  }),
);

test("a load that an outage has delayed asks for a whole page afterwards", () =>
  withKeys(0, async ({ sim, writer }) => {
    await writer.kv.put("config", "1");
    const client = sim.client();
    await client.kv.get("warm");
    sim.partition(client, "all");
    const live = await client.live("config", ({ text }) => text, { fallback: "0" });
    const ranges = rangesOf(client);
    await sim.sleep("1m");
    sim.heal();
    await sim.sleep("30s");
    expect(live.value).toBe("1");
    expect(ranges().findLast(({ limit }) => limit)?.limit).toBe(1_000);
  }));

test("a first load fails if its link stops in the middle of a page", () =>
  withKeys(1_000, async ({ sim, link }) => {
    link.bytesPerSecond = 20_000;
    const opening = open(sim.client()).then(
      () => null,
      ({ code }) => code,
    );
    await sim.sleep("12s");
    link.bytesPerSecond = 1;
    const stoppedAtMs = sim.nowMs;
    expect(await opening).toMatch(/TIMEOUT|UNAVAILABLE/);
    expect(sim.nowMs - stoppedAtMs).toBeLessThanOrEqual(10_000);
  }));

test("a live value starts with its fallback after the client's timeout, and then gets its value", () =>
  withKeys(0, async ({ sim, writer, link }) => {
    await writer.kv.put("config", "x".repeat(200_000));
    link.bytesPerSecond = 20_000;
    const sinceMs = sim.nowMs;
    const live = await sim.client().live("config", ({ text }) => text.length, { fallback: 0 });
    expect([live.value, Math.round((sim.nowMs - sinceMs) / 1_000)]).toEqual([0, 5]);
    await sim.sleep("6s");
    expect(live.value).toBe(200_000);
  }));

test("a live value that waits behind a burst starts with its stored value, as in the last release", () =>
  withKeys(0, async ({ sim, writer, link }) => {
    await writer.kv.put("config", "1");
    link.bytesPerSecond = 100_000;
    for (const type of [RELEASED, Client]) {
      const [client, sinceMs] = [sim.clientOfType(type), sim.nowMs];
      const burst = Promise.all(Array.from({ length: 8_000 }, () => client.kv.get("config")));
      const live = await client.live("config", ({ text }) => text, { fallback: "0" });
      expect([live.value, sim.nowMs - sinceMs > 5_000]).toEqual(["1", true]);
      await burst;
    }
  }));

test("a mirror that stays stale on a connected client warns once, and says why", () =>
  withKeys(1_000, async (scene) => {
    const client = scene.sim.client();
    const mirror = await open(client);
    await forceReload(scene, [client]);
    scene.link.bytesPerSecond = 10_000;
    await secondsUntilCurrent(scene.sim, [mirror]);
    expect(scene.warnings()).toEqual([
      expect.stringMatching(
        /^the mirror of "routes\/" has been stale for 30 s.*still loading.*compacted/,
      ),
    ]);
  }));

test("a mirror does not warn about a long outage, which has its own warning", () =>
  withKeys(100, async ({ sim, warnings }) => {
    const client = sim.client();
    await open(client);
    sim.partition(client, "all");
    await sim.sleep("2m");
    sim.heal();
    await sim.sleep("1m");
    expect(warnings()).toEqual([]);
  }));

test.for([
  { events: "many small events", count: 1_000, bytes: 1_000, members: 1 },
  { events: "large events", count: 20, bytes: 50_000, members: 1 },
  { events: "large events", count: 20, bytes: 50_000, members: 3 },
  { events: "one huge event", count: 1, bytes: 1_000_000, members: 1 },
])("a mirror whose watch is a minute behind $events of $members members warns", (it) => {
  const body = async ({ sim, writer, link, warnings }: Scene) => {
    const mirror = await open(sim.client());
    link.bytesPerSecond = 10_000;
    for (let at = 0; at < it.count; at += 1) await writer.kv.put("routes/0", "x".repeat(it.bytes));
    await writer.kv.put("routes/0", "1");
    await sim.sleep("50s");
    const expected = [expect.stringMatching(/stale for 30 s.*lags behind.*link is too slow/)];
    expect(warnings()).toEqual(expected);
    expect(await secondsUntilCurrent(sim, [mirror])).toBeLessThan(100);
    expect(warnings()).toEqual(expected);
  };
  return withKeys(0, body, it.members);
});

test.for([
  { delayMs: 20_000, expected: [] },
  { delayMs: 45_000, expected: [expect.stringMatching(/lags behind.*server responds late/)] },
])("a mirror warns only if its events are over 30 s late: $delayMs ms", ({ delayMs, expected }) =>
  withKeys(0, async ({ sim, warnings }) => {
    const client = sim.client();
    const { hub, runtime } = client.context;
    const onEvents = hub.onEvents.bind(hub);
    vi.spyOn(hub, "onEvents").mockImplementation((...response) => {
      runtime.clock.setTimer(delayMs, () => onEvents(...response));
    });
    await open(client);
    for (let at = 0; at < 60; at += 1) {
      await Promise.all([client.kv.put("routes/0", "0"), sim.sleep("1s")]);
    }
    expect(warnings()).toEqual(expected);
  }),
);

const GOOD_DAYS: Readonly<Record<string, (scene: Scene, client: Client) => Promise<unknown>>> = {
  async "its keys are quiet in a busy cluster"({ sim }, client) {
    for (let at = 0; at < 100; at += 1) {
      await Promise.all([client.kv.put("other", ""), sim.sleep("1s")]);
    }
  },
  async "a burst fills its link for 20 s"({ writer, link }) {
    link.bytesPerSecond = 50_000;
    for (let at = 0; at < 20; at += 1) await writer.kv.put("routes/0", "x".repeat(50_000));
  },
  async "its events fill most of its link"({ sim, writer, link }) {
    link.bytesPerSecond = 60_000;
    for (let at = 0; at < 100; at += 1) {
      await Promise.all([writer.kv.put("routes/0", "x".repeat(50_000)), sim.sleep("1s")]);
    }
  },
  async "its process is paused"({ sim, writer }, client) {
    await client.kv.put("routes/0", "0");
    await Promise.all([sim.pause(client, "2m"), writer.kv.put("routes/0", "2"), sim.sleep("2m")]);
  },
};

test.for(Object.entries(GOOD_DAYS))("a mirror does not warn if %s", ([, day]) =>
  withKeys(0, async (scene) => {
    const client = scene.sim.client();
    const mirror = await open(client);
    await scene.sim.sleep("1m");
    await day(scene, client);
    await scene.writer.kv.put("routes/0", "1");
    await scene.sim.sleep("1m");
    expect([mirror.get("routes/0"), scene.warnings()]).toEqual(["1", []]);
  }),
);

test.for([
  { bytesPerSecond: 10_000, members: 1 },
  { bytesPerSecond: 10_000, members: 3 },
  { bytesPerSecond: 5_000, members: 1 },
  { bytesPerSecond: 5_000, members: 3 },
])(
  "a first load from $members members succeeds in TLS records at $bytesPerSecond bytes per second",
  ({ bytesPerSecond, members }) => {
    const body = async ({ sim, writer, link }: Scene) => {
      await writer.kv.put("config", "x".repeat(200_000));
      Object.assign(link, { bytesPerSecond, recordBytes: 16_384 });
      expect((await sim.client().live("config", ({ text }) => text.length)).value).toBe(200_000);
      expect(link.sentBytes).toBeLessThan(1.5 * 200_000);
    };
    return withKeys(0, body, members);
  },
);
