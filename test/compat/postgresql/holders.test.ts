// @module-tag fencing
// @module-tag locks
// @module-tag needs/cores
// @module-tag ci

import { randomBytes } from "node:crypto";
import { connect, type Fence } from "@conclave/client";
import { presentFence, StaleFenceError } from "@conclave/client/fencing";
import { startTestServer, type TestServer } from "@conclave/testing";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { missingOf, postgresql } from "../../support/tools.ts";
import { Database, failureOf, STALE } from "./database.ts";

const missing = missingOf([postgresql]);
type Holder = { readonly fence: Fence };

describe.skipIf(missing !== "")(`presentFence${missing}`, () => {
  const database = new Database();
  let server: TestServer;
  beforeAll(async () => {
    server = await startTestServer();
  });
  afterAll(() => server.close());

  async function setUp(namespace = "shop/") {
    const client = await connect(server.endpoint, {
      namespace,
      timeout: "30s",
      session: { ttl: "2m" },
    });
    onTestFinished(() => client.close());
    const db = await database.connect();
    const present = (holder: Holder) => presentFence(holder, (query) => db.query(query));
    /** Presents the fences of two successive holders, and then the first one again. */
    async function expectRefusal(holders: readonly Holder[], resource: unknown): Promise<void> {
      const [previous, next] = holders as [Holder, Holder];
      await present(previous);
      await present(next);
      const error = await failureOf(present(previous));
      expect(error).toBeInstanceOf(StaleFenceError);
      const [fence, highest] = [previous.fence.revision, next.fence.revision];
      expect(error).toMatchObject({ resource, fence, highest, cause: STALE });
    }
    const held = (names: string | string[]) => client.locks.request(names, async (lock) => lock);
    return { client, present, expectRefusal, held };
  }

  const twice = async (hold: () => Promise<Holder>) => [await hold(), await hold()];

  test.each([
    ["plain text", "order/42"],
    ["quotes and placeholders", `'); $1 ? "\\ %s \n\u0001 é 漢 😀`],
    ["more bytes than an index entry", randomBytes(4_000).toString("hex")],
  ])("refuses the previous holder of a lock whose name has %s", async (_, name) => {
    const { expectRefusal, held } = await setUp();
    await expectRefusal(await twice(() => held(name)), `shop/${name}`);
  });

  test("a name with NUL is stored in hexadecimal", async () => {
    const { expectRefusal, held } = await setUp("");
    await expectRefusal(await twice(() => held("a\0")), "\\x6100");
  });

  test("a name that looks like such a name is kept apart from it", async () => {
    const { present, held } = await setUp("");
    const earlier = await held("b\0");
    await present(await held("\\x6200"));
    await present(earlier);
  });

  test("refuses a lock of several names after a later holder of any of them", async () => {
    const { expectRefusal, held } = await setUp();
    await expectRefusal([await held(["b", "a"]), await held(["c", "b"])], "shop/b");
  });

  test("keeps namespaces apart", async () => {
    const [shop, other] = [await setUp(), await setUp("other/")];
    const earlier = await shop.held("same");
    await other.present(await other.held("same"));
    await shop.present(earlier);
  });

  test("refuses a previous term", async () => {
    const { client, expectRefusal } = await setUp();
    const lead = async () => {
      await using term = await client.election("billing").campaign();
      return term;
    };
    await expectRefusal(await twice(lead), "shop/billing");
  });

  test("refuses the previous owner of a shard", async () => {
    const { client, expectRefusal } = await setUp();
    const owners: Holder[] = [];
    const stop = new AbortController();
    await client.shards("feeds", { count: 1 }).run(
      async (shard) => {
        if (owners.push(shard) === 1) throw new Error("starts again with a new fence");
        stop.abort();
      },
      { signal: stop.signal, settle: "50ms", onError: () => {} },
    );
    await expectRefusal(owners, "shop/conclave.shards/feeds/owner/0");
  });

  test("refuses the previous attempt of a one-time job", async () => {
    const { client, expectRefusal } = await setUp();
    const runs: Holder[] = [];
    const job = async (run: Holder) => {
      if (runs.push(run) === 1) throw new Error("fails once");
    };
    await client.once("import", job, { retries: 1 });
    await expectRefusal(runs, "shop/conclave.jobs/lock/once/import");
  });

  test("refuses the previous attempt of a queue's job, but not another job", async () => {
    const { client, expectRefusal, present } = await setUp();
    const queue = client.queue<string>("mails");
    const jobs: Holder[] = [];
    await queue.addAll(["other", "fails once"]);
    await using _worker = queue.work(
      async (job) => {
        if (jobs.push(job) === 2) throw new Error(job.value);
      },
      { retries: 1, onError: () => {} },
    );
    await expect.poll(() => jobs.length, { timeout: 30_000 }).toBe(3);
    await expectRefusal(jobs.slice(1), expect.stringContaining("shop/conclave.queue/mails/fence/"));
    await present(jobs[0]!);
  });

  test("refuses a previous timed lock, and a token that the server has not confirmed", async () => {
    const { client, expectRefusal, present } = await setUp();
    const previous = await client.locks.acquireFor("seat", "5m");
    await previous.release();
    const { token } = await client.locks.acquireFor("seat", "5m");
    const unconfirmed = client.locks.fromToken("seat", token);
    await expect(present(unconfirmed)).rejects.toThrow("use await locks.resume(name, token)");
    await unconfirmed.verify();
    await present(unconfirmed);
    await (await database.connect()).query("DELETE FROM conclave_fencing.fences");
    await expectRefusal([previous, (await client.locks.resume("seat", token))!], "shop/seat");
  });

  test("refuses a shared lock, a semaphore and a fence that was only observed", async () => {
    const { client, present } = await setUp();
    await using shared = await client.locks.acquire("readers", { mode: "shared" });
    await using permit = await client.locks.acquire("pool", { permits: 1, of: 3 });
    for (const holder of [shared, permit]) {
      await expect(present(holder)).rejects.toThrow(
        /a shared lock or a semaphore.*Use an exclusive lock/,
      );
    }
    await using term = await client.election("observed").campaign();
    const leader = (await client.election("observed").leader())!;
    expect(leader.fence).toStrictEqual(term.fence);
    await expect(present(leader)).rejects.toThrow("that this process has acquired");
  });
});
