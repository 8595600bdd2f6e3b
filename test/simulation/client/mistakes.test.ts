// @module-tag locks
// @module-tag needs/cpu

/** Common mistakes cause an error or, in background work, a warning that names the cause. */
import { once } from "node:events";
import { type Client, ConclaveError } from "@conclave/client";
import { simulate } from "@conclave/testing";
import { of, Subject } from "rxjs";
import { afterEach, expect, test, vi } from "vitest";

afterEach(() => vi.restoreAllMocks());

function warningsOf(program: (client: Client) => unknown): Promise<unknown[]> {
  const warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  return simulate({ members: 1 }, async (sim) => {
    const client = sim.client();
    const running = program(client);
    await sim.sleep("5s");
    await client.close({ grace: "1s" });
    await running;
    return warn.mock.calls.map(([message]) => message);
  });
}

async function* generator() {}

const withStack = (line: string): unknown => expect.stringMatching(`^${line}\\n +at `);

test.each<[string, (client: Client) => Promise<unknown>]>([
  ['lock "a" returned a generator', (client) => client.locks.request("a", generator)],
  ['lock "a" returned an Observable', (client) => client.locks.request("a", () => of(1))],
  ['job "a" returned an Observable', (client) => client.once("a", () => of(1))],
  ['election "a" returned a generator', (client) => client.election("a").lead(generator as never)],
])("the call rejects because the callback of the %s", (text, program) =>
  simulate({ members: 1 }, (sim) => expect(program(sim.client())).rejects.toThrow(text)),
);

test.each<[string, (client: Client) => unknown]>([
  ["a shard", (client) => client.shards("a", { count: 1 }).run(generator)],
  [
    "a queue",
    async (client) => {
      await client.queue("a").add(1);
      client.queue("a").work(generator);
    },
  ],
])("the callback of %s fails if it returns a generator", async (_, program) => {
  expect(await warningsOf(program)).toContainEqual(expect.stringContaining("returned a generator"));
});

test("results that start no work cause no warning", async () => {
  const results = [null, [1].values(), new Subject(), { subscribe() {} }];
  const program = ({ locks }: Client) =>
    Promise.all(results.map((each) => locks.request("b", () => each)));
  expect(await warningsOf(program)).toEqual([]);
});

test.each([
  ["0 12 * * ? *", "UTC", /"0 12 \* \* \? \*".*AWS/],
  ["0 12 ? * 2 *", "UTC", /AWS/],
  ["0 12 * * *", "BST", /"BST".*Asia\/Dhaka/],
])("the pattern %s in %s is refused", (cron, timezone, message) =>
  simulate({ members: 1 }, async (sim) => {
    expect(() => sim.client().schedule("job", cron, () => {}, { timezone })).toThrow(message);
  }),
);

test.each([
  ["0 0 12 * * ?", "CET"],
  ["0 0 12 ? * MON", "JST"],
  ["0 12 * * ?", "Europe/London"],
])("the pattern %s in %s is accepted", async (cron, timezone) => {
  const program = (client: Client) => client.schedule("job", cron, () => {}, { timezone }).next();
  expect(await warningsOf(program)).toEqual([]);
});

test("the invalid pattern of one tenant ends only that tenant's callback", async () => {
  const working = new Set<string>();
  const program = (client: Client) =>
    client.shards("tenants", { ids: ["acme", "globex"] }).run((shard) => {
      const pattern = shard.id === "acme" ? "0 25 * * *" : "0 * * * *";
      client.schedule(shard.id, pattern, () => {}, { signal: shard.signal, timezone: "UTC" });
      working.add(shard.id);
      return shard.until();
    });
  expect(await warningsOf(program)).toEqual([expect.stringMatching(/"acme" of .* failed.*0 25/)]);
  expect([...working]).toEqual(["globex"]);
});

test("the warning about a failed callback names its shard", async () => {
  const program = (client: Client) =>
    client.shards("tenants", { ids: ["acme"] }).run(() => Promise.reject(new Error("broken")));
  expect(await warningsOf(program)).toEqual([
    withStack('the shard "acme" of "tenants" failed and will be retried: broken'),
  ]);
});

test("the warning about a shard that fails after it was stopped announces no retry", async () => {
  const program = (client: Client) =>
    client.shards("tenants", { ids: ["acme"] }).run(async (shard) => {
      await shard.until();
      throw new Error("broken");
    });
  expect(await warningsOf(program)).toEqual([
    withStack('the shard "acme" of "tenants" failed after it was told to stop: broken'),
  ]);
});

test.each([
  { failures: 1, warnings: [] },
  {
    failures: 9,
    warnings: [withStack('leading "billing" failed and will be retried: .*too slow.*')],
  },
])("a leader whose callback times out $failures times warns if it repeats", async (row) => {
  let terms = 0;
  const program = (client: Client) =>
    client.election("billing").lead(async (term) => {
      if (++terms <= row.failures) throw new ConclaveError("TIMEOUT", "unknown", "too slow");
      await term.until();
    });
  expect(await warningsOf(program)).toEqual(row.warnings);
});

type Fail = () => never;

const EVERY_SECOND = "* * * * * *";
const broken = () => Promise.reject(new Error("broken"));

test.each<[string, (client: Client, fail: Fail) => unknown]>([
  ["a leader", (client, fail) => client.election("a").lead(fail, { onError: "stand-again" })],
  ["shards", (client, fail) => client.shards("a", { count: 4 }).run(fail)],
  ["a schedule", (client, fail) => client.schedule("a", EVERY_SECOND, fail)],
  [
    "a health check",
    (client, health) =>
      client.services.register("a", { addr: "a:80" }, { health, healthInterval: "1s" }),
  ],
  [
    "the onError of shards",
    (client, onError) => client.shards("a", { count: 4 }).run(broken, { onError }),
  ],
  [
    "the onError of a schedule",
    (client, onError) => client.schedule("a", EVERY_SECOND, broken, { onError }),
  ],
  [
    "a queue's handler",
    async (client, fail) => {
      for (const value of [1, 2, 3, 4]) await client.queue("a").add(value);
      client.queue("a").work(fail);
    },
  ],
  [
    "once with retries",
    async (client, fail) => {
      const run = (name: string) => client.once(name, fail, { retries: 2, backoff: 10 });
      for (const name of ["a", "b"]) await expect(run(name)).rejects.toThrow("fetch failed");
    },
  ],
  [
    "the backoff of a queue's worker",
    async (client, backoff) => {
      for (const value of [1, 2, 3, 4]) await client.queue("a").add(value);
      client.queue("a").work(broken, { backoff });
    },
  ],
])("%s: each of two errors with one message is reported once, with its cause", async (_, start) => {
  let calls = 0;
  function readOrders(): never {
    throw new Error("fetch failed", { cause: new Error("refused") });
  }
  function sendInvoices(): never {
    throw new Error("fetch failed", { cause: new Error("refused") });
  }
  const fail = () => (++calls % 2 === 1 ? readOrders() : sendInvoices());
  const warnings = await warningsOf((client) => start(client, fail));
  expect(warnings.filter((each) => !String(each).includes("failed: broken"))).toEqual([
    expect.stringMatching(/fetch failed\n +at readOrders.*caused by: refused/s),
    expect.stringMatching(/fetch failed\n +at sendInvoices.*caused by: refused/s),
  ]);
  expect(calls).toBeGreaterThan(3);
});

test("a schedule that keeps failing is reported again after ten minutes", async () => {
  const warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  await simulate({ members: 1 }, async (sim) => {
    sim.client().schedule("a", "* * * * *", broken);
    await sim.sleep("15m");
  });
  expect(warn).toHaveBeenCalledTimes(2);
});

test.each<[string, Parameters<ReturnType<Client["queue"]>["work"]>]>([
  ["aborts its job", [(job) => Promise.reject(job.abort("no such address"))]],
  ["is stopped by a shutdown", [({ signal }) => once(signal, "abort").then(broken)]],
  ["has a worker with onError", [broken, { onError: () => process.emitWarning("called") }]],
])("a queue's handler that %s causes no warning", async (_, args) => {
  const program = async (client: Client) => {
    await client.queue("a").add(1);
    client.queue("a").work(...args);
  };
  expect(await warningsOf(program)).toEqual([]);
});
