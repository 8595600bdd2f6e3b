// @module-tag cli
// @module-tag barriers
// @module-tag needs/processes
// @module-tag ci

import { hostname } from "node:os";
import { connect } from "@conclave/client";
import { Redlock } from "@conclave/client/redlock";
import { expect, onTestFinished, test, vi } from "vitest";
import { startServer } from "../../lifecycle/server.ts";
import { runConclave } from "../../testing/run-conclave.ts";
import { IN_MEMORY } from "../../testing/running-member.ts";

vi.setConfig({ testTimeout: 60_000 });

const PROCESS = `${hostname()} (pid ${process.pid})`;

const reportOnFree = (name: string, inUrl: string): string => `nobody holds "${name}"
if it is an election, its candidates may be backing off after failed terms:
  the console lists the terms and their processes at /ui/elections?name=${inUrl}
`;

async function start() {
  const server = await startServer({ ...IN_MEMORY, bcryptCost: 4 });
  onTestFinished(() => server.close());
  const client = await connect(server.clientUrls, { namespace: "app/", session: { ttl: "1m" } });
  onTestFinished(() => client.close());
  const conclave = (...words: readonly string[]) =>
    runConclave("--endpoints", server.clientUrls[0]!, "--namespace", "app/", ...words);
  return { client, conclave, why: async (name: string) => (await conclave("why", name)).output };
}

test("why lists the parties of a cyclic barrier, and deleting one's key breaks it", async () => {
  const { client, conclave, why } = await start();
  const barrier = client.barrier("load", { parties: 3 });
  const phases = await Promise.all(["a", "b", "c"].map((by) => barrier.enter({ step: 1, by })));
  expect(await why("load")).toContain("no party has arrived\n3 still inside");
  await Promise.all(phases.map((phase) => phase.leave()));
  const waits = [{ by: "europe", step: 2 }, {}].map((each) =>
    barrier.arriveAndWait(each).catch(({ code }) => code),
  );
  await vi.waitUntil(async () => (await barrier.waiting()) === 2, 30_000);
  const output = await why("load");
  expect(output).toContain("generation 2: 2 of 3 parties have arrived, 1 missing\n");
  expect(output).toContain(`  europe on ${PROCESS}, key `);
  expect(output).not.toMatch(/nobody|is held|rounds/);
  await conclave("del", /key (.*)/.exec(output)![1]!);
  expect(await Promise.all(waits)).toEqual(["BARRIER_BROKEN", "BARRIER_BROKEN"]);
});

test("why asks once for a lease that many readers share", async () => {
  const { client, why } = await start();
  const read = () => client.locks.acquire("prices", { mode: "shared" });
  await Promise.all(Array.from({ length: 30 }, read));
  const lookups = vi.spyOn(Object.getPrototypeOf(client.leases), "timeToLive");
  onTestFinished(() => lookups.mockRestore());
  expect((await why("prices")).match(/lease \w+ expires in/g)).toHaveLength(30);
  expect(lookups).toHaveBeenCalledTimes(1);
});

test("why lists the holders on many leases to a user with a rate limit", async () => {
  const { client, conclave } = await start();
  const holdersCount = 120;
  const hold = async (): Promise<void> => {
    const { leaseId } = await client.leases.grant("5m");
    await client.kv.put(`prices/${leaseId.toString(16)}`, '{"mode":"shared"}', { leaseId });
  };
  await Promise.all(Array.from({ length: holdersCount }, hold));
  const { users } = client;
  for (const name of ["root", "app"]) {
    await users.add(name, name);
    await users.addRole(name);
    await users.grantPermission(name, "readwrite", { prefix: "" });
    await users.grantRole(name, name);
  }
  await users.setLimits("app", { requestsPerSecond: 10 });
  await users.enableAuth();
  const { code, output, errors } = await conclave("--user", "app:app", "why", "prices");
  expect({ code, errors }).toEqual({ code: 0, errors: "" });
  expect(output.match(/lease \w+ expires in/g)).toHaveLength(holdersCount);
});

test("why lists every name of a large latch, and the latches of a run", async () => {
  const { client, why } = await start();
  const names = Array.from({ length: 999 }, (_, at) => `part-${at}`);
  await Promise.all(
    names.map((by) => client.latch("run/load", { count: 1_000 }).countDown({ by })),
  );
  const [head, ...listed] = (await why("run/load")).split(/\n */).slice(0, -2);
  expect(head).toBe('"run/load" is a latch: 999 of 1000 have counted down, 1 missing');
  expect(listed.sort()).toEqual(names.sort());
  expect(await why("run")).toBe(`${head}\nno ordinary lock or election has this name\n`);
  expect(await why("run/")).toContain(`nobody holds "run/"\nwithout the final slash:\n${head}\n`);
  expect(await why("other/")).toBe(reportOnFree("other/", "app%2Fother%2F"));
  await client.latch("run/load").countDown({ by: "last" });
  expect(await why("run/load")).toContain("so it is open");
});

test("why calls a key a held barrier only while the history shows that", async () => {
  const { client, conclave, why } = await start();
  await client.barrier("tied").hold({ session: "shared" });
  await client.barrier("gate").hold();
  const waiting = client.barrier("gate").wait();
  await client.kv.put("trace", "0123456789abcdef");
  const { revision } = await client.kv.put("stock", '{"count":3,"left":1,"by":[],"sku":7}');
  expect(await why("tied")).toContain(`the barrier "tied" is held by ${PROCESS}\n  lease `);
  expect(await why("gate")).toContain('the barrier "gate" is held\n');
  expect(await why("trace")).toContain("if it is a barrier");
  expect(await why("stock")).toBe(reportOnFree("stock", "app%2Fstock"));
  expect(await conclave("unlock", "gate")).toMatchObject({
    code: 1,
    errors: expect.stringContaining("is in use"),
  });
  await client.kv.compact(revision);
  expect(await why("gate")).toContain("if it is a barrier");
  await conclave("del", "gate");
  await waiting;
});

test("a key that only resembles a barrier does not hide the report on a free lock", async () => {
  const { client, conclave, why } = await start();
  await client.kv.put("folder", "");
  await client.kv.put("folder/setting", "1");
  expect(await why("folder")).toMatch(
    /^nobody holds "folder"\nthe key "folder\/setting" has no lease.*\n.*if it is a barrier/,
  );
  expect((await conclave("unlock", "folder")).errors).toBe('conclave: nobody holds "folder"\n');
});

test("why finds the holder of a Redlock by either name, also after an extension", async () => {
  const { client, conclave, why } = await start();
  const redlock = new Redlock([client], { retryCount: 0 });
  const lock = await redlock.acquire(["account:7"], 60_000);
  const held = `is held through the Redlock adapter by ${PROCESS}`;
  expect(await why("account:7")).toContain(held);
  await lock.extend(60_000);
  expect(await why("redlock/=account%3A7")).toContain(held);
  await conclave("del", /key +(.*)/.exec(await why("account:7"))![1]!);
  await (await redlock.acquire(["account:7"], 60_000)).release();
});

test("why needs no more than the permission to read the keys below a name", async () => {
  const { client, conclave } = await start();
  await client.locks.tryFor("order", "1m");
  for (const name of ["root", "reader"]) {
    await client.users.addRole(name);
    await client.users.add(name, "password");
    await client.users.grantRole(name, name);
  }
  await client.users.grantPermission("reader", "read", { prefix: "order/" });
  await client.users.enableAuth();
  const { output } = await conclave("why", "order", "--user", "reader:password");
  expect(output).toContain('"order" is held by');
});

test("no list or message prints the control characters of a name or a label", async () => {
  const { client, conclave } = await start();
  const text = "x\x1b[2J\x9b\u202e\r";
  const lock = await client.locks.acquire(`order/${text}`, { label: text });
  await client.kv.put(`order/${text}`, "value");
  await client.latch("warm", { count: 2 }).countDown({ by: text });
  await client.once("job", () => ({ at: text, host: text }));
  for (const words of [
    ["why", "order"],
    ["why", "warm"],
    ["locks"],
    ["locks", "--json"],
    ["unlock", "order"],
    ["shards", text],
    ["lock", "--no-wait", "order", "--", "true"],
    ["run-once", "job", "--", "true"],
    ["unlock", `order/${text}`],
  ]) {
    const { output, errors } = await conclave(...words);
    expect(output + errors, words[0]).toContain("x\\u001b[2J\\u009b\\u202e");
    expect((output + errors).replaceAll("\n", "")).not.toMatch(/[\p{Cc}\p{Bidi_Control}]/u);
  }
  await expect(lock.verify()).rejects.toMatchObject({ code: "LOCK_LOST" });
});

test("the advice for a bad endpoint suits the command line", async () => {
  const { code, errors } = await runConclave("why", "a", "--endpoints", "127.0.0.1:1/path");
  expect([code, errors]).toEqual([2, expect.stringMatching(/not an endpoint.*unix:path\n$/)]);
});
