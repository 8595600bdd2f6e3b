// @module-tag auth
// @module-tag limits
// @module-tag needs/processes

import { mkdtemp, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import {
  type Client,
  type ConnectOptions,
  compare,
  connect,
  type Job,
  type Op,
  op,
  type UserLimits,
} from "@conclave/client";
import { type ServerOptions, startServer } from "@conclave/server";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { dataPlace } from "../../support/data-place.ts";
import { eventually } from "../../support/eventually.ts";
import { freePorts } from "../../support/free-ports.ts";

const VALUE = "x".repeat(100_000);
const ANY_PORT = ["http://127.0.0.1:0"];
const base64 = (text: string) => Buffer.from(text).toString("base64");

async function temporaryDirectory(): Promise<string> {
  const directory = await mkdtemp(join(await dataPlace(), "limits-"));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  return directory;
}

async function member(options: ServerOptions = {}) {
  const server = await startServer({
    dataDirectory: { inMemory: true },
    listenClientUrls: ANY_PORT,
    listenPeerUrls: ANY_PORT,
    bcryptCost: 4,
    ...options,
  });
  onTestFinished(() => server.close());
  const url = server.clientUrls[0]!;
  /** Passwords are the names. */
  const as = async (username: string, more: ConnectOptions = {}) => {
    const client = await connect(url, {
      auth: { username, password: username },
      ...(username !== "root" && { namespace: `${username}/` }),
      timeout: "30s",
      ...more,
    });
    onTestFinished(() => client.close());
    return client;
  };
  /** Calls the HTTP gateway as `bank`. */
  const post = async (path: string, body: object) => {
    const headers = { authorization: `Basic ${base64("bank:bank")}` };
    const response = await fetch(`${url}/v3/${path}`, {
      method: "POST",
      headers,
      body: JSON.stringify(body),
    });
    return { status: response.status, text: await response.text() };
  };
  return { server, url, as, post };
}

/** Adds the users `bank`, which has these limits, and `shop`, which has none. */
async function addUsers(url: string, limits: Partial<UserLimits> | null): Promise<void> {
  await using client = await connect(url, { timeout: "30s" });
  const { users } = client;
  for (const name of ["root", "bank", "shop"]) {
    await users.add(name, name);
    await users.addRole(name);
    await users.grantPermission(name, "readwrite", { prefix: `${name}/` });
    await users.grantRole(name, name);
  }
  if (limits !== null) await eventually(() => users.setLimits("bank", limits), 30_000);
  await users.enableAuth();
}

async function tenants(limits: Partial<UserLimits> | null, options: ServerOptions = {}) {
  const started = await member(options);
  await addUsers(started.url, limits);
  const { as } = started;
  return { ...started, root: await as("root"), bank: await as("bank"), shop: await as("shop") };
}

/** Repeats `write` until it is refused. @returns the error */
async function fill(write: (count: number) => Promise<unknown>): Promise<unknown> {
  for (let count = 0; count < 1_000; count += 1) {
    const refusal = await write(count).then(
      () => null,
      (error: unknown) => error,
    );
    if (refusal !== null) return refusal;
  }
  throw new Error("no write was refused");
}

const fillStore = (root: Client) => fill((count) => root.kv.put(`filler/${count}`, VALUE));
const IS_OUTCOME = compare({ key: "k" }).version.ne(-103);

const refusal = (code: string, text: string) => ({
  code,
  outcome: "not-applied",
  message: expect.stringContaining(text),
});
const STORAGE = 'storage limit exceeded: user "bank" stores';

test("a user at its storage limit is refused, can delete and release, and affects nobody else", async () => {
  const { bank, shop, root, post, url } = await tenants(
    { storedBytes: 1e6 },
    { quotaBackendBytes: 4e6 },
  );
  const held = await bank.locks.acquire("held");
  expect(await fill((count) => bank.kv.put(`k${count}`, VALUE))).toMatchObject(
    refusal("NO_SPACE", STORAGE),
  );
  const refused = { status: 400, text: expect.stringContaining("storage limit exceeded") };
  expect(await post("kv/put", { key: base64("bank/a"), value: base64(VALUE) })).toEqual(refused);
  const campaign = await post("election/campaign", {
    name: base64("bank/e"),
    value: base64(VALUE + VALUE + VALUE),
  });
  expect(campaign.text).toContain("storage limit exceeded");

  await shop.kv.put("k", VALUE);
  await shop.locks.request("job", async () => {});
  await bank.kv.put("k0", VALUE.toUpperCase());
  await held.release();
  await bank.kv.delete("k1");
  await bank.kv.put("again", VALUE);

  const usage = await bank.users.usageOf("bank");
  expect(usage).toEqual(expect.objectContaining({ storedBytes: expect.closeTo(900_000, -4) }));
  const headers = { authorization: `Basic ${base64("root:root")}` };
  const metrics = await (await fetch(`${url}/metrics`, { headers })).text();
  expect(metrics).toContain(
    `conclave_user_usage{user="bank",resource="stored_bytes"} ${usage?.storedBytes}\n`,
  );
  expect(metrics).toContain(
    'conclave_user_refusals_total{user="bank",resource="stored_bytes"} 3\n',
  );
  expect(await root.users.usageOf("shop")).toBeNull();
});

test("only root sets limits, none applies to root, and a user sees only its own", async () => {
  const { bank, shop, root } = await tenants({ leases: 1 });
  const denied = { code: "PERMISSION_DENIED" };
  await expect(bank.users.setLimits("bank", { leases: null })).rejects.toMatchObject(denied);
  await expect(shop.users.usageOf("bank")).rejects.toMatchObject(denied);
  await expect(root.users.setLimits("root", { leases: 1 })).rejects.toThrow("has the role root");
  await expect(root.users.setLimits("bank", { leases: 0 })).rejects.toThrow(RangeError);
});

test("concurrent writes to one member do not exceed the storage limit", async () => {
  const { bank } = await tenants({ storedBytes: 1e6 });
  const writes = Array.from({ length: 50 }, (_, count) => bank.kv.put(`k${count}`, VALUE));
  const results = await Promise.allSettled(writes);
  expect(results.filter(({ status }) => status === "fulfilled")).toHaveLength(9);
});

test("a deleted value makes room only once, however many operations delete it", async () => {
  const { bank } = await tenants({ storedBytes: 1e6 });
  await fill((count) => bank.kv.put(`k${count}`, VALUE));
  const keys = Array.from({ length: 10 }, (_, count) => `new${count}`);
  const move = (key: string) => [op.delete("k0"), op.put(key, VALUE)];
  const commit = (ops: readonly Op<unknown>[]) =>
    bank
      .txn()
      .then(...ops)
      .commit();
  await expect(commit(keys.flatMap(move))).rejects.toThrow(STORAGE);
  await Promise.allSettled(keys.map((key) => commit(move(key))));
  // The limit and its reserve, which starts again from the first usage above the limit.
  expect((await bank.users.usageOf("bank"))?.storedBytes).toBeLessThanOrEqual(1.2e6);
});

test.each([
  { when: "at its limit", storedBytes: 200_000 },
  { when: "far over a lowered limit", storedBytes: 1_000 },
])("a new worker drains the queue of a user that is $when", async ({ storedBytes }) => {
  const { bank, root, as } = await tenants({ storedBytes: 200_000 });
  const queue = bank.queue<string>("mail");
  const error = await fill((count) => queue.add("x".repeat(2_000), { id: `id${count}` }));
  expect(error).toMatchObject(refusal("NO_SPACE", STORAGE));
  await root.users.setLimits("bank", { storedBytes });
  const { waiting } = await queue.counts();
  const errors: unknown[] = [];
  const done = new Set<unknown>();
  await using _worker = (await as("bank"))
    .queue<string>("mail")
    .work((job) => void done.add(job.id), { onError: (failure) => void errors.push(failure) });
  await eventually(
    async () => expect(await queue.counts()).toMatchObject({ waiting: 0, running: 0 }),
    30_000,
  );
  expect([done.size, errors]).toEqual([waiting, []]);
});

test("a user that overwrites one key is stopped before its history fills the store, until a compaction", async () => {
  const options = { quotaBackendBytes: 4e6, autoCompactionRetention: "0" };
  const { bank, shop, root } = await tenants({ storedBytes: 500_000 }, options);
  // The history of shop exceeds its limit too, but is not what fills the store.
  await root.users.setLimits("shop", { storedBytes: 150_000 });
  for (let count = 0; count < 3; count += 1) await shop.kv.put("k", VALUE);
  const error = await fill(() => bank.kv.put("k", VALUE));
  expect(error).toMatchObject(refusal("NO_SPACE", "bytes of history"));
  expect((await root.users.usageOf("bank"))?.historyBytes).toBeGreaterThan(3e6);
  await shop.locks.request("job", async () => {});
  await bank.locks.request("job", async () => {});
  await shop.kv.put("k", VALUE);
  const { revision } = await shop.kv.put("k", VALUE);
  await root.kv.compact(revision);
  await eventually(() => bank.kv.put("k", VALUE), 30_000);
});

test("registrations beside a lock stay on the client's session if it may have only one lease", async () => {
  using warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  const { bank } = await tenants({ leases: 1 });
  const first = await bank.services.register("web", { addr: "a:1" }, { drain: 0 });
  await bank.locks.request("job", () => first.update({ weight: 2 }));
  await bank.services.register("web", { addr: "a:2" }, { drain: 0 });
  const leaseId = await bank.session.open();
  expect((await bank.kv.getAll("web/")).items).toMatchObject([{ leaseId }, { leaseId }]);
  expect(warn).toHaveBeenCalledWith(expect.stringContaining("gets no lease of its own"), {
    code: "CONCLAVE_REGISTRATION",
  });
});

test("the lease limit counts the leases granted through all members", async () => {
  const peerUrls = (await freePorts(3)).map((port) => `http://127.0.0.1:${port}`);
  const initialCluster = peerUrls.map((url, at) => `m${at}=${url}`).join();
  const members = await Promise.all(
    peerUrls.map((url, at) =>
      member({
        name: `m${at}`,
        listenPeerUrls: [url],
        initialAdvertisePeerUrls: [url],
        initialCluster,
        electionTimeoutMs: 3_000,
      }),
    ),
  );
  await Promise.all(members.map(({ server }) => server.ready));
  await addUsers(members[0]!.url, { leases: 2 });
  const [a, b, c] = await Promise.all(members.map(({ as }) => as("bank")));
  const first = await a!.leases.grant("10m");
  await b!.leases.grant("10m");
  // A linearizable read: the member has applied both grants.
  expect((await c!.users.usageOf("bank"))?.leases).toBe(2);
  const exceeded = 'lease limit exceeded: user "bank" may have 2 leases';
  await expect(c!.leases.grant("10m")).rejects.toMatchObject(
    refusal("FAILED_PRECONDITION", exceeded),
  );
  await expect(c!.locks.acquire("job")).rejects.toThrow(exceeded);
  expect((await members[2]!.post("lock/lock", { name: base64("bank/job") })).text).toContain(
    "lease limit exceeded",
  );
  await c!.leases.revoke(first.leaseId);
  await c!.leases.grant("10m");
});

test("the watch limit counts all streams of a user, and a refused waiter leaves the lock's queue", async () => {
  const { bank, shop, root, as, post } = await tenants({ watches: 2 });
  const watchCount = async () => (await root.users.usageOf("bank"))?.watches;
  const stop = new AbortController();
  for (const client of [bank, await as("bank")]) {
    const events = client.watch("k", { signal: stop.signal })[Symbol.asyncIterator]();
    events.next().catch(() => {});
  }
  await eventually(async () => expect(await watchCount()).toBe(2), 30_000);
  const exceeded = refusal("FAILED_PRECONDITION", 'watch limit exceeded: user "bank" may have 2');
  await expect(bank.watch("other")[Symbol.asyncIterator]().next()).rejects.toMatchObject(exceeded);
  await using _mirror = await shop.mirror({ prefix: "k" });

  await using _held = await root.locks.acquire("bank/job");
  const queued = async () => (await bank.kv.getAll({ prefix: "job/" })).items.length;
  expect((await post("lock/lock", { name: base64("bank/job") })).text).toContain(
    "watch limit exceeded",
  );
  expect(await queued()).toBe(1);
  await expect(bank.locks.acquire("job")).rejects.toMatchObject(exceeded);
  await eventually(async () => expect(await queued()).toBe(1), 30_000);
  stop.abort();
  await eventually(async () => expect(await watchCount()).toBe(0), 30_000);
});

test("retained locks give up their watches when a waiter of their client needs one", async () => {
  const { bank, root } = await tenants({ watches: 4 });
  for (const name of ["a", "b"]) await bank.locks.request(name, { retain: "10m" }, () => {});
  await eventually(async () => expect((await root.users.usageOf("bank"))?.watches).toBe(4), 30_000);
  const held = await root.locks.acquire("bank/job");
  const waiting = bank.locks.request("job", () => "granted");
  const heldNames = async () => (await bank.locks.query()).held.map(({ name }) => name);
  await eventually(async () => expect(await heldNames()).toEqual(["job"]), 30_000);
  await held.release();
  expect(await waiting).toBe("granted");
  await bank.locks.request("a", { retain: "10m" }, () => {});
  await eventually(async () => expect(await heldNames()).toEqual([]), 30_000);
});

test("the rate limit refuses a burst, but no delete, release or renewal, and the SDK retries", async () => {
  const { bank, shop, root, as, post } = await tenants(null);
  const impatient = await as("bank", { retry: { retries: 0 } });
  const lease = await impatient.leases.grant("10m");
  const lock = await impatient.locks.acquire("job");
  await root.users.setLimits("bank", { requestsPerSecond: 1 });
  const burst = <Result>(call: () => Promise<Result>) =>
    Promise.all(Array.from({ length: 60 }, call));
  const exceeded = refusal(
    "TOO_MANY_REQUESTS",
    'request rate limit exceeded: user "bank" may send 1',
  );
  await expect(burst(() => impatient.kv.put("k", "v"))).rejects.toMatchObject(exceeded);
  const responses = await burst(() => post("kv/range", { key: base64("bank/k") }));
  expect(responses.map(({ status }) => status)).toContain(429);
  await burst(() => shop.kv.put("k", "v"));
  await burst(() => impatient.kv.delete("k"));
  await burst(() => impatient.leases.keepAliveOnce(lease.leaseId));
  await lock.release();
  await impatient.leases.revoke(lease.leaseId);
  expect((await root.kv.getAll({ prefix: "bank/job/" })).items).toEqual([]);
  await root.users.setLimits("bank", { requestsPerSecond: 5 });
  await Promise.all(Array.from({ length: 7 }, () => bank.kv.put("k", "v", { timeout: "30s" })));
});

test("limits and usage survive a restart", async () => {
  const options = { dataDirectory: join(await temporaryDirectory(), "data") };
  const { server, bank, shop, root } = await tenants({ storedBytes: 150_000, leases: 1 }, options);
  await bank.kv.put("k", VALUE);
  await bank.leases.grant("10m");
  for (const closable of [bank, shop, root, server]) await closable.close();
  const again = await (await member(options)).as("bank");
  await expect(again.kv.put("other", VALUE)).rejects.toThrow(STORAGE);
  await expect(again.leases.grant("10m")).rejects.toThrow("lease limit exceeded");
});

test("without limits, the log names the prefix and the user that filled the store", async () => {
  const log = join(await temporaryDirectory(), "log");
  const options = { quotaBackendBytes: 1e6, logOutputs: [log], logFormat: "json" } as const;
  const { bank, shop } = await tenants(null, options);
  await shop.kv.put("k", VALUE);
  expect(await fill((count) => bank.kv.put(`k${count}`, VALUE))).toMatchObject({
    code: "NO_SPACE",
  });
  await eventually(async () => {
    const lines = (await readFile(log, "utf8"))
      .split("\n")
      .filter((line) => line.includes("among the largest"));
    expect(lines.map((line) => JSON.parse(line))).toMatchObject([
      { prefix: "bank/", users: "bank", storedBytes: expect.closeTo(800_000, -4) },
      { prefix: "shop/", users: "shop" },
    ]);
  }, 30_000);
});

type Recipe = (client: Client, body: () => Promise<void>) => Promise<unknown>;

/** Each runs `body` once, and resolves when the outcome is recorded and everything is released. */
const RECIPES: Readonly<Record<string, Recipe>> = {
  lock: (client, body) => client.locks.request("work", body),
  async term(client, body) {
    await using _term = await client.election("work").campaign();
    await body();
  },
  async once(client, body) {
    const run = () => client.once("work", () => body().then(() => VALUE), { keep: "1h" });
    expect([await run(), await run()]).toEqual([VALUE, VALUE]);
  },
  async schedule(client, body) {
    await using schedule = client.schedule("work", "0 0 1 1 *", body);
    await schedule.runNow();
  },
  async job(client, body) {
    const queue = client.queue<string>("work");
    await queue.add("", { id: "1" });
    await using _worker = queue.work(body, { onError() {} });
    await eventually(async () => {
      expect(await queue.counts()).toEqual({ waiting: 0, delayed: 0, running: 0, dead: 0 });
    }, 30_000);
    expect(await client.kv.count("conclave.queue/work/id/")).toBe(1);
  },
  async phase(client, body) {
    await using _phase = await client.barrier("work", { parties: 1 }).enter();
    await body();
  },
  async hold(client, body) {
    const gate = client.barrier("work");
    await gate.hold();
    await body();
    await gate.release();
    await gate.wait({ timeout: "10s" });
  },
  async registration(client, body) {
    await using _instance = await client.services.register(
      "work",
      { addr: "10.0.0.5:80" },
      { drain: 0 },
    );
    await body();
  },
  async shard(client, body) {
    const stop = new AbortController();
    const work = () => body().then(() => stop.abort());
    await client.shards("work", { count: 1 }).run(work, { signal: stop.signal });
  },
};

describe.each(Object.entries(RECIPES))("a %s that has started", (_name, recipe) => {
  async function expectFinished(bank: Client, reachLimit: () => Promise<unknown>) {
    const leaseId = await bank.session.open();
    let runs = 0;
    await recipe(bank, async () => {
      runs += 1;
      await reachLimit();
    });
    expect(runs).toBe(1);
    await eventually(async () => {
      expect((await bank.leases.timeToLive(leaseId, { keys: true }))?.keys).toEqual([]);
    }, 30_000);
  }

  test("finishes and releases after the user's data has filled the limit and its reserve", async () => {
    const { bank } = await tenants({ storedBytes: 100_000 });
    const { leaseId } = await bank.leases.grant("1h");
    await expectFinished(bank, async () => {
      for (const size of [20_000, 2_000, 200, 0])
        await fill((count) => bank.kv.put(`${size}/${count}`, "x".repeat(size), { leaseId }));
    });
  });

  test.each([{ leases: 1 }, { watches: 1 }, { requestsPerSecond: 5 }])(
    "finishes and releases at the limit %o",
    async (limit) => {
      const { bank, root } = await tenants({ leases: 100 });
      await expectFinished(bank, () => root.users.setLimits("bank", limit));
    },
  );

  test("finishes and releases while the store is full", async () => {
    const { bank, root } = await tenants(null, { quotaBackendBytes: 1e6 });
    await expectFinished(bank, () => fillStore(root));
    await expect(bank.kv.put("k", "")).rejects.toMatchObject({ code: "NO_SPACE" });
  });

  test("finishes and releases once a full store without a reserve has space again", async () => {
    const { bank, root } = await tenants(null, { quotaBackendBytes: 1e6 });
    const makeSpace = async (): Promise<void> => {
      const { revision } = await root.kv.deleteAll("filler/");
      await root.kv.compact(revision);
      for (const alarm of await root.admin.alarms()) await root.admin.disarm(alarm);
    };
    let freed: Promise<void> = Promise.resolve();
    await expectFinished(bank, async () => {
      await fillStore(root);
      for (const size of [1_000_000, 20_000, 500, 0])
        await fill(() =>
          root
            .txn()
            .if(IS_OUTCOME)
            .then(op.put("filler/k", "x".repeat(size)))
            .commit(),
        );
      freed = sleep(300).then(makeSpace);
    });
    await freed;
  });
});

test.each([{ storedBytes: 1 }, { leases: 1 }, { watches: 1 }, { requestsPerSecond: 5 }])(
  "a rate limiter that is in use keeps counting at the limit %o",
  async (limit) => {
    const { bank, root } = await tenants({ leases: 100 });
    const logins = bank.limiter("logins", { rate: 3, per: "1h", exact: true, timeout: "30s" });
    const take = async () => (await logins.take("ada")).allowed;
    expect(await take()).toBe(true);
    await root.users.setLimits("bank", limit);
    expect([await take(), await take(), await take()]).toEqual([true, true, false]);
  },
);

test("in a full store, running jobs record their outcomes, and no other work starts", async () => {
  const { bank, root } = await tenants(null, { quotaBackendBytes: 1e6 });
  const queue = bank.queue<string>("mail");
  for (const value of ["commit", "transact", "fail", "next"]) await queue.add(value, { id: value });
  const started: string[] = [];
  const full = Promise.withResolvers<void>();
  const handler = async (job: Job<string>): Promise<void> => {
    started.push(job.value);
    await full.promise;
    if (job.value === "fail") throw new Error("no");
    if (job.value === "commit") await job.kv.commit([op.put("result/commit", VALUE), job.done]);
    else {
      await bank.transact(async (tx) => {
        tx.require(job);
        tx.put("result/transact", VALUE);
        tx.add(job.done);
      });
    }
  };
  await using _worker = queue.work(handler, { concurrency: 3, retries: 0, onError() {} });
  await eventually(async () => expect(started).toHaveLength(3), 30_000);
  await fillStore(root);
  full.resolve();
  await eventually(async () => {
    expect(await queue.counts()).toEqual({ waiting: 1, delayed: 0, running: 0, dead: 1 });
  }, 30_000);
  expect(await bank.kv.count("result/")).toBe(2);
  await expect(bank.once("charge", () => expect.unreachable())).rejects.toMatchObject({
    code: "NO_SPACE",
  });
  expect(started).toHaveLength(3);
});

test("a once does not start at the storage limit", async () => {
  const { bank, root } = await tenants({ storedBytes: 1e6 });
  await bank.kv.put("data", VALUE);
  await root.users.setLimits("bank", { storedBytes: 1_000 });
  await expect(bank.once("charge", () => expect.unreachable())).rejects.toThrow(STORAGE);
});

test("forgetting or repeating a once frees the lease of its record", async () => {
  const { bank, root } = await tenants({ leases: 10 });
  const failing = () => Promise.reject(new Error("no"));
  await expect(bank.once("charge", failing, { keep: "1d" })).rejects.toThrow("no");
  await bank.once("charge", () => 1, { keep: "1d" });
  await bank.forgetOnce("charge");
  await eventually(async () => expect((await root.users.usageOf("bank"))?.leases).toBe(1), 10_000);
});

test("records that were stored at the lease limit expire after their keep", async () => {
  const { bank } = await tenants({ leases: 1 });
  const queue = bank.queue<string>("mail", { keep: "1s" });
  await using _worker = queue.work(() => {});
  await queue.add("", { id: "1" });
  expect(await bank.once("job", () => "first", { keep: "1s" })).toBe("first");
  await eventually(
    async () => expect(await bank.once("job", () => "second")).toBe("second"),
    30_000,
  );
  await eventually(async () => expect(await queue.add("", { id: "1" })).toBe(true), 30_000);
});

test("a queue that filled while its jobs were failing drains when they succeed", async () => {
  const { bank } = await tenants({ storedBytes: 30_000 });
  const queue = bank.queue<string>("mail");
  await fill(() => queue.add(""));
  const { waiting } = await queue.counts();
  let done = 0;
  const handler = ({ attempt }: { attempt: number }): void => {
    if (attempt === 1) throw new Error("x".repeat(2_000));
    done += 1;
  };
  await using _worker = queue.work(handler, { concurrency: 10, retries: 1, backoff: "1s" });
  await eventually(async () => expect(done).toBe(waiting), 30_000);
});
