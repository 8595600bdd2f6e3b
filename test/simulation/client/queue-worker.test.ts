// @module-tag shutdown
// @module-tag jobs
// @module-tag needs/cpu

import { compare, connect, type Job, op } from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { expect, test } from "vitest";
import { aborted } from "../../support/client-support.ts";
import { eventually } from "../../support/eventually.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";

const ONE_MEMBER = { members: 1, seed: 1 };
const never = (): Promise<never> => new Promise(() => {});

test.each([
  { what: "the session has expired", options: {}, afterMs: 10_000, code: "SESSION_LOST" },
  { what: "its timeout has passed", options: { timeout: 500 }, afterMs: 600, code: "TIMEOUT" },
])("a job's signals abort when read after $what, although no timer ran", async (row) => {
  await simulate(ONE_MEMBER, async (sim) => {
    for (const name of ["lost", "signal"] as const) {
      const client = sim.client();
      const started = Promise.withResolvers<AbortSignal>();
      const handler = (job: Job<number>) => {
        started.resolve(job[name]);
        return never();
      };
      await client.queue<number>(name).add(1);
      client.queue<number>(name).work(handler, row.options);
      const signal = await started.promise;
      await sim.pause(client);
      expect(signal.aborted).toBe(false);
      await sim.advance(row.afterMs);
      expect(signal.aborted).toBe(true);
      expect(signal.reason.code).toBe(row.code);
    }
  });
});

test("a worker leaves no key and no lock behind, at whichever step of its start it is closed", async () => {
  await simulate(ONE_MEMBER, async (sim) => {
    const [client, observer] = [sim.client(), sim.client()];
    await client.session.open();
    sim.delay(client, "20ms");
    for (let closeAtMs = 0; closeAtMs < 400; closeAtMs += 15) {
      const worker = client.queue("mails").work(() => {});
      await sim.sleep(closeAtMs);
      await worker.close();
      await sim.sleep("500ms");
      const { items } = await observer.kv.getAll("conclave.queue/mails/");
      expect(
        items.map(({ keyText }) => keyText).filter((key) => /worker|turn|keeper/.test(key)),
      ).toEqual([]);
    }
    const startMs = sim.nowMs;
    await client.close({ grace: "8s" });
    expect(sim.nowMs - startMs).toBeLessThan(1_000);
  });
});

test("a grace period stops new claims, and a job that fails in it keeps its retries", async () => {
  await simulate(ONE_MEMBER, async (sim) => {
    const [leaving, staying] = [sim.client(), sim.client()];
    const tasks = staying.queue<string>("tasks");
    await tasks.addAll(["first", "second"]);
    const runs: string[] = [];
    const errors: unknown[] = [];
    const options = { retries: 0, onError: (error: unknown) => errors.push(error) };
    const worker = leaving.queue<string>("tasks").work(async ({ value, signal }) => {
      runs.push(value);
      await aborted(signal);
      // A worker that starts during the grace period claims nothing.
      leaving.queue<string>("tasks").work(({ value }) => runs.push(value), options);
      await sim.sleep("1s", leaving);
      throw new Error("interrupted");
    }, options);
    await sim.sleep("1s");
    await leaving.close({ grace: "5s" });
    await worker.close();
    expect({ runs, errors }).toEqual({ runs: ["first"], errors: [] });
    expect(await tasks.counts()).toEqual({ waiting: 1, delayed: 1, running: 0, dead: 0 });
  });
});

test.each(["job.kv", "job.guard", "transact"])(
  "a second commit of job.done through %s is refused",
  async (way) => {
    await simulate(ONE_MEMBER, async (sim) => {
      const client = sim.client();
      const commit = async (job: Job<number>): Promise<unknown> => {
        const writes = [op.put("paid", ""), job.done];
        if (way === "job.kv") return job.kv.commit(writes);
        if (way === "job.guard")
          return client
            .txn()
            .if(job.guard)
            .then(...writes)
            .commit();
        return client.transact((tx) => {
          tx.require(job);
          tx.put("paid", "");
          tx.add(job.done);
        });
      };
      const second = Promise.withResolvers<unknown>();
      await client.queue<number>("payments").add(1);
      client.queue<number>("payments").work(async (job) => {
        await commit(job);
        const repeated = await commit(job).catch((error: unknown) => error);
        await job.report("other writes still work");
        second.resolve(repeated);
      });
      const refusal = way === "job.guard" ? { succeeded: false } : { code: "LOCK_LOST" };
      expect(await second.promise).toMatchObject(refusal);
      expect((await client.kv.get("paid"))?.version).toBe(1);
    });
  },
);

test("job.guard leaves 125 of a transaction's 128 comparisons to the handler", async () => {
  await simulate(ONE_MEMBER, async (sim) => {
    const client = sim.client();
    const others = Array.from({ length: 125 }, (_, at) => compare({ key: `${at}` }).absent());
    const result = Promise.withResolvers<unknown>();
    await client.queue<number>("payments").add(1);
    client.queue<number>("payments").work(async (job) => {
      const txn = client.txn().if(job.guard, ...others);
      await txn.then(job.done).commit().then(result.resolve, result.resolve);
    });
    expect(await result.promise).toMatchObject({ succeeded: true });
  });
});

test("a worker reports a denied permission to onError, and works once it is granted", async () => {
  await using deployment = await ProcessCluster.start({ kind: "conclave" });
  const connectAs = (username: string) =>
    connect(deployment.endpoints, { auth: { username, password: "secret" } });
  await using anonymous = await connect(deployment.endpoints);
  for (const name of ["root", "mailer"]) {
    await anonymous.users.add(name, "secret");
    await anonymous.users.addRole(name);
    await anonymous.users.grantRole(name, name);
  }
  await anonymous.users.enableAuth();
  await using root = await connectAs("root");
  await using mailer = await connectAs("mailer");
  await root.queue("mails").add("ada");
  const seen: unknown[] = [];
  const denied = Promise.withResolvers<unknown>();
  await using _ = mailer
    .queue("mails")
    .work(({ value }) => seen.push(value), { onError: denied.resolve });
  expect(await denied.promise).toMatchObject({ code: "PERMISSION_DENIED" });
  await root.users.grantPermission("mailer", "readwrite", "conclave.queue/mails/");
  await eventually(() => expect(seen).toEqual(["ada"]), 20_000);
}, 60_000);

test("retries counts the attempts after the first, and keep: 0 frees an id at once", async () => {
  await simulate(ONE_MEMBER, async (sim) => {
    const client = sim.client();
    const fail = () => Promise.reject(new Error("failed"));
    const tasks = client.queue("tasks", { keep: 0 });
    await tasks.addAll(["fails", "works"], (id) => ({ id: String(id) }));
    tasks.work(({ id }) => id === "fails" && fail(), { retries: 1, backoff: 0 });
    await sim.sleep("2s");
    expect(await tasks.dead.list()).toMatchObject([{ id: "fails", attempts: 2 }]);
    expect(await tasks.add("again", { id: "works" })).toBe(true);
    expect(() => tasks.work(fail, { retries: -1 })).toThrow("retries");
  });
});

/** Runs a worker for a second, and returns the values of its jobs in the order in which they started. */
async function drain(sim: Simulation, name: string): Promise<unknown[]> {
  const values: unknown[] = [];
  const queue = sim.client().queue(name);
  await using _ = queue.work(({ value }) => values.push(value));
  await sim.sleep("1s");
  return values;
}

test("jobs start in the order of the calls, although each call used its own Queue object", async () => {
  await simulate(ONE_MEMBER, async (sim) => {
    const client = sim.client();
    const values = [1, 2, 3, 4, 5, 6];
    await Promise.all(values.map((value) => client.queue("mails").add(value)));
    expect(await drain(sim, "mails")).toEqual(values);
  });
});

test("jobs that transactions added start in the order of their commits", async () => {
  await simulate(ONE_MEMBER, async (sim) => {
    const values = [1, 2, 3, 4, 5, 6];
    for (const value of values) {
      const client = sim.client();
      await client.txn().then(client.queue("mails").op(value)).commit();
    }
    expect(await drain(sim, "mails")).toEqual(values);
  });
});

test("an op that is committed again while its job runs adds a second job, and the counts stay exact", async () => {
  await simulate(ONE_MEMBER, async (sim) => {
    const client = sim.client();
    const mails = client.queue<string>("mails");
    const ids = new Set<string>();
    const worker = mails.work(({ id }) => ids.add(id) && sim.sleep("2s"));
    const add = mails.op("ada");
    for (const _ of [1, 2]) {
      await client.txn().then(add).commit();
      await sim.sleep("1s");
    }
    await sim.sleep("4s");
    await worker.close();
    expect(await mails.counts()).toEqual({ waiting: 0, delayed: 0, running: 0, dead: 0 });
    expect(ids.size).toBe(2);
  });
});

test("concurrent retries of one dead letter queue it once, and do not fail other writes", async () => {
  await simulate(ONE_MEMBER, async (sim) => {
    const mails = sim.client().queue<string>("mails");
    await mails.add("ada");
    const worker = mails.work((job) => Promise.reject(job.abort("no such address")));
    await sim.sleep("1s");
    await worker.close();
    const letters = await mails.dead.list();
    const retried = await Promise.all([1, 2, 3].map(() => mails.dead.retry(letters)));
    expect(retried.toSorted()).toEqual([0, 0, 1]);
    expect(await drain(sim, "mails")).toEqual(["ada"]);
  });
});
