// @module-tag shards
// @module-tag compatibility
// @module-tag shutdown
// @module-tag needs/node

/** The stored format of shard groups. Keys, values and hashes are literal, and later SDKs must keep reading and writing them. */
import { readFileSync } from "node:fs";
import { shardOf } from "@conclave/client";
import { simulate } from "@conclave/testing";
import { expect, test } from "vitest";

const FEEDS = "conclave.shards/eu%2Ffeeds/";
const REGISTRATION =
  '{"count":null,"weight":2,"capacity":5,"rejoinDelayMs":30000,"isNamed":true,"isLeaving":false,"host":"node-1","pid":7,"meta":{"port":80},"failing":[["c","refused"]],"age":16,"since":"2025-12-31T00:00:00.000Z","settleMs":10000,"trialSize":0,"stage":"proven"}';

test("a stored group is read", () =>
  simulate({ members: 1, seed: 1 }, async (sim) => {
    const client = sim.client();
    const { kv } = client;
    const { leaseId } = await client.leases.grant("1h");
    await kv.put(`${FEEDS}group/config`, '{"count":null}');
    await kv.put(`${FEEDS}group/ids`, '{"ids":["a/1","b","c"]}');
    await kv.put(`${FEEDS}group/worker/w%2F0/1a-0123456789abcdef`, REGISTRATION, { leaseId });
    await kv.put(
      `${FEEDS}group/assignment/w1`,
      '{"count":null,"rejoinDelayMs":9000,"shards":["b"]}',
    );
    await kv.put(`${FEEDS}group/drain/w2`, "");
    await kv.put(`${FEEDS}owner/a%2F1`, "w/0", { leaseId });
    expect(await client.shards("eu/feeds").status()).toMatchObject({
      total: 3,
      workers: [
        { name: "w/0", state: "active", shards: ["a/1"], host: "node-1", meta: { port: 80 } },
        { name: "w1", state: "away" },
        { name: "w2", state: "drained" },
      ],
      unowned: ["b", "c"],
      failing: [{ id: "c", worker: "w/0", error: "refused" }],
    });
  }));

test("a worker stores the documented keys", () =>
  simulate({ members: 1, seed: 1 }, async (sim) => {
    const client = sim.client();
    const options = {
      name: "w/0",
      weight: 2,
      capacity: 5,
      rejoinDelay: 30_000,
      meta: { port: 80 },
    };
    void client.shards("eu/feeds", { count: 1 }).run((shard) => shard.until(), options);
    await sim.advance("1s");
    const own = { count: 1, host: "simulation", pid: 1, failing: [] };
    const report = { age: 0, since: "TIME", settleMs: 10_000, trialSize: 0, stage: "new" };
    const stored = (await client.kv.getAll(FEEDS)).items.map(({ keyText, text, leaseId }) => [
      keyText.slice(FEEDS.length).replace(/\/[0-9a-f]+-[0-9a-f]{16}.*$/, "/ENTRY"),
      text.replace(/2026-[^"]*Z/, "TIME"),
      leaseId !== 0n,
    ]);
    expect(stored).toEqual([
      [
        "group/assignment/w%2F0",
        '{"count":1,"rejoinDelayMs":30000,"shards":["0"],"registration":3,"age":0}',
        false,
      ],
      ["group/config", '{"count":1}', false],
      ["group/plan", '{"settleFactor":1}', false],
      [
        "group/worker/w%2F0/ENTRY",
        JSON.stringify({ ...JSON.parse(REGISTRATION), ...own, ...report }),
        true,
      ],
      ["owner/0", "w/0", true],
      ["planner/ENTRY", "w/0", true],
    ]);
  }));

test.each([
  ["", "e3b0c442", "2", "610"],
  ["acme", "822b33ad", "45", "357"],
  ["user/42", "ff936730", "48", "288"],
  ["日本", "cf2abf0c", "12", "132"],
])("the key %j belongs to its documented shards", (key, digest, of64, of1000) => {
  expect([shardOf(key, 64), shardOf(Buffer.from(key), 1_000)]).toEqual([of64, of1000]);
  const page = readFileSync(new URL("../../../docs/inside/shard-keys.md", import.meta.url), "utf8");
  expect(page).toContain(`| \`"${key}"\` | \`${digest}\` | ${of64} | ${of1000} |`);
});

test("a stored change of the ids is applied by the next one", () =>
  simulate({ members: 1, seed: 1 }, async (sim) => {
    const client = sim.client();
    const feeds = client.shards("eu/feeds");
    await feeds.setIds(["a", "b"]);
    await client.kv.put(`${FEEDS}change/0123456789abcdef`, '{"add":["c"],"remove":["a"]}');
    await feeds.addIds(["d"]);
    expect((await client.kv.get(`${FEEDS}group/ids`))?.text).toBe('{"ids":["b","c","d"]}');
  }));

test("the stages are read, and a stored ping is answered", () =>
  simulate({ members: 1, seed: 1 }, async (sim) => {
    const client = sim.client();
    const { kv } = client;
    const { leaseId } = await client.leases.grant("1h");
    await kv.put(`${FEEDS}group/config`, '{"count":null}');
    await kv.put(`${FEEDS}group/ids`, '{"ids":["1","2","3","4","5","6"]}');
    await kv.put(`${FEEDS}group/plan`, '{"settleFactor":4}');
    for (const stage of ["new", "proven", "failing", "stalled"]) {
      const value = JSON.stringify({ ...JSON.parse(REGISTRATION), stage, trialSize: 1 });
      await kv.put(`${FEEDS}group/worker/${stage}/1a-0123456789abcdef`, value, { leaseId });
    }
    const { workers } = await client.shards("eu/feeds").status();
    expect(Object.fromEntries(workers.map((w) => [w.name, w.shortfall?.reason]))).toEqual({
      new: "trial",
      failing: "failing",
      stalled: "stalled",
    });

    await client.leases.revoke(leaseId);
    void client.shards("eu/feeds").run((shard) => shard.until(), { name: "w", settle: 0 });
    await sim.advance("5s");
    const registration = async () => (await kv.getAll(`${FEEDS}group/worker/`)).items[0]!;
    const { modRevision } = await registration();
    const assignment = `{"count":null,"rejoinDelayMs":0,"shards":[],"ping":${modRevision}}`;
    await kv.put(`${FEEDS}group/assignment/w`, assignment);
    await sim.advance(100);
    expect((await registration()).modRevision).toBeGreaterThan(modRevision);
  }));

test.each([
  { stop: "group/stop/2", plan: { settleFactor: 1, cause: "deploy" } },
  {
    stop: "group/stop/9",
    plan: { settleFactor: 4, cause: "crash", since: expect.stringMatching(/^2026-01-01T00:00:00/) },
  },
])("with the key $stop, a new planner takes a departure for a $plan.cause", ({ stop, plan }) =>
  simulate({ members: 1, seed: 1 }, async (sim) => {
    const client = sim.client();
    const assignment = '{"count":1,"rejoinDelayMs":0,"shards":["0"],"registration":2,"age":1}';
    await client.kv.put(`${FEEDS}group/assignment/gone`, assignment);
    await client.kv.put(FEEDS + stop, "");
    void client.shards("eu/feeds", { count: 1 }).run((shard) => shard.until());
    await sim.advance("1s");
    const stored = (await client.kv.get(`${FEEDS}group/plan`))?.json();
    expect(stored).toEqual({ ...plan, until: expect.stringMatching(/^2026-01-01T/) });
    expect(await client.kv.count(`${FEEDS}group/stop/`)).toBe(0);
  }),
);

test("a graceful stop stores the documented keys", () =>
  simulate({ members: 1, seed: 1 }, async (sim) => {
    const [old, young] = [sim.client(), sim.client()];
    for (const client of [old, young]) {
      void client.shards("eu/feeds", { count: 1 }).run((shard) => shard.until());
      await sim.advance("5s");
      await sim.advance(client === old ? "1m" : 0);
    }
    await sim.run(() => old.close({ grace: "10s" }));
    await sim.advance("1s");
    const stops = sim.history.changes.filter(({ key }) => key.includes("stop/"));
    expect(stops[0]).toMatchObject({ key: `${FEEDS}group/stop/3`, value: "" });
    expect(await young.kv.count(`${FEEDS}group/stop/`)).toBe(0);
    expect((await young.kv.get(`${FEEDS}group/plan`))?.text).toMatch(
      /^{"settleFactor":1,"cause":"deploy","until":"2026-01-01T\d\d:01:40\.\d{3}Z"}$/,
    );
  }));

test("a worker stores its age, and reports an outage", () =>
  simulate({ members: 1, seed: 1 }, async (sim) => {
    void sim
      .client()
      .shards("eu/feeds", { count: 1 })
      .run((shard) => shard.until());
    const { kv } = sim.client();
    const registration = async () => (await kv.getAll(`${FEEDS}group/worker/`)).items[0]!.text;
    await sim.advance("41s");
    expect(await registration()).toContain('"age":4,');
    sim.kill(0);
    await sim.advance("12s");
    await sim.restart(0);
    await sim.advance("10s");
    expect(await registration()).toMatch(
      /"stage":"proven","outageSince":"2026-01-01T00:00:\d\d\.\d{3}Z"}$/,
    );
    await sim.advance("20s");
    expect(await registration()).toMatch(/"stage":"proven"}$/);
  }));

test.each([
  { cause: "crash", settleFactor: 4, until: "2026-01-01T00:00:40.000Z" },
  { cause: "crash", settleFactor: 16, until: "2026-01-01T00:00:40.000Z" },
  { cause: "deploy", settleFactor: 1, until: "2026-01-01T00:00:40.000Z" },
])(
  "the stored ages and a stored $cause with the factor $settleFactor decide when a worker settles",
  (plan) =>
    simulate({ members: 1, seed: 1 }, async (sim) => {
      const client = sim.client();
      const { kv } = client;
      const { leaseId } = await client.leases.grant("1h");
      await kv.put(`${FEEDS}group/config`, '{"count":null}');
      await kv.put(`${FEEDS}group/ids`, '{"ids":["1","2"]}');
      await kv.put(
        `${FEEDS}group/plan`,
        `{"settleFactor":${plan.settleFactor},"cause":"${plan.cause}","until":"2026-01-01T00:05:00.000Z"}`,
      );
      for (const [name, report] of Object.entries({
        old: '"age":16,"since":"2025-12-31T00:00:00.000Z","settleMs":10000',
        young: '"age":0.25,"since":"2026-01-01T00:00:00.000Z","settleMs":10000',
      })) {
        const value = REGISTRATION.replace(/"age".*"settleMs":10000/, report);
        await kv.put(`${FEEDS}group/worker/${name}/1a-0123456789abcdefc`, value, { leaseId });
      }
      expect((await client.shards("eu/feeds").status()).workers).toMatchObject([
        { name: "old", shortfall: null },
        { name: "young", shortfall: { reason: plan.cause, until: new Date(plan.until) } },
      ]);
    }),
);
