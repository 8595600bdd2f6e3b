// @module-tag locks
// @module-tag needs/cpu

/** Common mistakes cause a warning that names the cause, and do not end the process. */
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

test.each<[string, (client: Client) => unknown]>([
  ['lock "a" returned a generator', (client) => client.locks.request("a", generator)],
  ['lock "a" returned an Observable', (client) => client.locks.request("a", () => of(1))],
  ['job "a" returned an Observable', (client) => client.once("a", () => of(1)).catch(() => {})],
  ['election "a" returned a generator', (client) => client.election("a").lead(generator as never)],
  ['shards "a" returned a generator', (client) => client.shards("a", { count: 1 }).run(generator)],
  [
    'queue "a" returned a generator',
    async (client) => {
      await client.queue("a").add(1);
      client.queue("a").work(generator);
    },
  ],
])("a warning says that the callback of the %s", async (text, program) => {
  expect(await warningsOf(program)).toContainEqual(expect.stringContaining(text));
});

test("results that start no work cause no warning", async () => {
  const results = [null, [1].values(), new Subject(), { subscribe() {} }];
  const program = ({ locks }: Client) =>
    Promise.all(results.map((each) => locks.request("b", () => each)));
  expect(await warningsOf(program)).toEqual([]);
});

test.each([
  ["0 12 * * ? *", "UTC", [/"0 12 \* \* \? \*".*AWS/]],
  ["0 12 ? * 2 *", "UTC", [/AWS/]],
  ["0 12 * * *", "BST", [/"BST".*Asia\/Dhaka/]],
  ["0 0 12 * * ?", "CET", []],
  ["0 0 12 ? * MON", "JST", []],
  ["0 12 * * ?", "Europe/London", []],
])("the pattern %s in %s causes the warnings %s", async (cron, timezone, expected) => {
  const program = (client: Client) => client.schedule("job", cron, () => {}, { timezone }).next();
  expect(await warningsOf(program)).toEqual(expected.map((each) => expect.stringMatching(each)));
});

test("an invalid pattern goes to onError", async () => {
  const onError = vi.fn();
  await warningsOf((client) => client.schedule("job", "0 25 * * *", () => {}, { onError }));
  expect(onError.mock.calls).toEqual([
    [expect.any(TypeError), { name: "job", moment: expect.any(Date) }],
  ]);
});

test("the invalid pattern of a shard causes a warning if there is no onError", async () => {
  const program = (client: Client) =>
    client.shards("tenants", { ids: ["acme"] }).run((shard) => {
      client.schedule(shard.id, "0 25 * * *", () => {}, { signal: shard.signal });
      return shard.until();
    });
  expect(await warningsOf(program)).toEqual([expect.stringMatching(/"acme" will not run.*0 25/)]);
});

test("the warning about a failed callback names its shard", async () => {
  const program = (client: Client) =>
    client.shards("tenants", { ids: ["acme"] }).run(() => Promise.reject(new Error("broken")));
  expect(await warningsOf(program)).toEqual([
    'the shard "acme" of "tenants" failed and will be retried: broken',
  ]);
});

test("the warning about a shard that fails after it was stopped announces no retry", async () => {
  const program = (client: Client) =>
    client.shards("tenants", { ids: ["acme"] }).run(async (shard) => {
      await shard.until();
      throw new Error("broken");
    });
  expect(await warningsOf(program)).toEqual([
    'the shard "acme" of "tenants" failed after it was told to stop: broken',
  ]);
});

test.each([
  { failures: 1, warnings: [] },
  { failures: 9, warnings: ['leading "billing" failed and will be retried: too slow'] },
])("a leader whose callback times out $failures times warns if it repeats", async (row) => {
  let terms = 0;
  const program = (client: Client) =>
    client.election("billing").lead(async (term) => {
      if (++terms <= row.failures) throw new ConclaveError("TIMEOUT", "unknown", "too slow");
      await term.until();
    });
  expect(await warningsOf(program)).toEqual(row.warnings);
});
