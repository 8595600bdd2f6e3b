// @module-tag jobs
// @module-tag shutdown
// @module-tag needs/node
// @module-tag needs/servers

import { setTimeout as sleep } from "node:timers/promises";
import { nextChance, seededPrng } from "@conclave/base";
import { testSeed } from "@conclave/base/testing";
import { type Client, compare, type Job, LockLostError, op, type Queue } from "@conclave/client";
import { expect, test } from "vitest";
import { clientsOf, idle } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";

interface Mail {
  readonly to: string;
}

const NONE = { waiting: 0, delayed: 0, running: 0, dead: 0 };

describeEachServer(
  "SDK queues",
  (server) => {
    const clients = clientsOf(server);

    const mailsOf = (client: Client) => client.queue<Mail>("mails");

    test("run every job, and count the remaining ones", async () => {
      const client = await clients.connect();
      const mails = mailsOf(client);
      expect(await mails.add({ to: "ada" })).toBe(true);
      expect(await mails.addAll([{ to: "bob" }, { to: "eve" }])).toBe(2);
      expect(await mails.counts()).toEqual({ ...NONE, waiting: 3 });
      const seen: string[] = [];
      await using _ = mails.work((job) => {
        expect(job.attempt).toBe(1);
        seen.push(job.value.to);
      });
      await eventually(async () => expect(await mails.counts()).toEqual(NONE));
      expect(seen).toEqual(["ada", "bob", "eve"]);
    });

    test("run jobs by priority, and in insertion order within a priority", async () => {
      const [a, b] = [mailsOf(await clients.connect()), mailsOf(await clients.connect())];
      const added: string[] = [];
      for (let count = 0; count < 10; count += 1) {
        const to = `${count % 2}-${count}`;
        await (count % 3 === 0 ? a : b).add({ to }, { priority: count % 2 === 0 ? 1 : 9 });
        added.push(to);
      }
      const seen: string[] = [];
      await using _ = a.work((job) => void seen.push(job.value.to));
      await eventually(() => expect(seen.length).toBe(10));
      expect(seen).toEqual([...added].sort((x, y) => Number(x[0]) - Number(y[0])));
    });

    test("add a job with the same id only once, including while its id is retained", async () => {
      const client = await clients.connect();
      const mails = mailsOf(client);
      const all = await Promise.all([1, 2, 3].map(() => mails.add({ to: "ada" }, { id: "a/1" })));
      expect(all.filter(Boolean).length).toBe(1);
      let runs = 0;
      await using _ = mails.work((job) => {
        expect(job.id).toBe("a/1");
        runs += 1;
      });
      await eventually(async () => expect(await mails.counts()).toEqual(NONE));
      expect(await mails.add({ to: "ada" }, { id: "a/1" })).toBe(false);
      expect(runs).toBe(1);

      const forgetful = client.queue<Mail>("forgetful", { keep: 0 });
      await using __ = forgetful.work(() => {});
      expect(await forgetful.add({ to: "ada" }, { id: "1" })).toBe(true);
      await eventually(async () => expect(await forgetful.counts()).toEqual(NONE));
      expect(await forgetful.add({ to: "ada" }, { id: "1" })).toBe(true);
    });

    test("keep one counter per client, however often it opens the queue", async () => {
      const client = await clients.connect();
      await Promise.all(Array.from({ length: 50 }, () => mailsOf(client).add({ to: "ada" })));
      for (let count = 0; count < 5; count += 1) await mailsOf(client).add({ to: "bob" });
      expect(await client.kv.count("conclave.queue/mails/count/")).toBe(1);
      expect((await mailsOf(client).counts()).waiting).toBe(55);
    });

    test("stay within the server's limits with hundreds of concurrent jobs of all priorities and sizes", async () => {
      const mails = mailsOf(await clients.connect());
      const all = Array.from({ length: 250 }, (_, at) => ({
        to: "x".repeat((at % 7) * 1_000) + at,
      }));
      const settings = ({ to }: Mail) => ({ id: to, priority: 1 + (to.length % 9) });
      expect(await mails.addAll([...all, ...all], settings)).toBe(250);
      expect(await mails.addAll(all)).toBe(250);
      const large = { to: "y".repeat(2 ** 20 - 100) };
      expect(await mails.addAll([large, large])).toBe(2);
      const seen = new Map<string, number>();
      const work = (job: Job<Mail>) => {
        seen.set(job.value.to, (seen.get(job.value.to) ?? 0) + 1);
        const isLarge = job.value.to.length > 10_000;
        if (job.attempt === 1 && (isLarge || job.value.to.endsWith("9"))) {
          throw new Error("\0".repeat(5_000)); // The worst case for JSON escaping.
        }
      };
      await using _ = mails.work(work, { concurrency: 300, backoff: 0 });
      await eventually(async () => expect(await mails.counts()).toEqual(NONE), 50_000);
      expect(seen.size).toBe(251);
      expect(seen.get(all[9]!.to)).toBe(4);
    }, 70_000);

    test("hold a job back for its delay", async () => {
      const mails = mailsOf(await clients.connect());
      const startMs = Date.now();
      await mails.add({ to: "ada" }, { delay: 700 });
      expect(await mails.counts()).toEqual({ ...NONE, delayed: 1 });
      let seenAfterMs = 0;
      await using _ = mails.work(() => {
        seenAfterMs = Date.now() - startMs;
      });
      await eventually(() => expect(seenAfterMs).toBeGreaterThan(0));
      expect(seenAfterMs).toBeGreaterThanOrEqual(700);
    });

    test("retry a failing job, then keep it as a dead letter, which can be retried and deleted", async () => {
      const client = await clients.connect();
      const mails = mailsOf(client);
      await mails.addAll([{ to: "bad" }, { to: "good" }, { to: "lost" }], ({ to }) => ({ id: to }));
      const attempts: string[] = [];
      let isMended = false;
      await using _ = mails.work(
        (job) => {
          attempts.push(`${job.value.to} ${job.attempt}`);
          if (job.value.to === "lost") throw job.abort("no such address");
          if (job.value.to === "bad" && !isMended)
            throw new Error(`broken ${job.lastError === null}`);
        },
        {
          retries: 2,
          backoff: (attempt, error) => {
            expect((error as Error).message).toContain("broken");
            return attempt;
          },
        },
      );
      await eventually(async () => expect(await mails.counts()).toEqual({ ...NONE, dead: 2 }));
      expect(attempts.sort()).toEqual(["bad 1", "bad 2", "bad 3", "good 1", "lost 1"]);
      const letters = await mails.dead.list();
      expect(letters.map(({ id, attempts }) => [id, attempts])).toEqual([
        ["lost", 1],
        ["bad", 3],
      ]);
      expect(letters[0]?.error).toContain("no such address");
      expect(letters[1]?.error).toContain("broken false");
      expect((await mails.dead.list({ limit: 1, after: letters[0]!.key }))[0]?.id).toBe("bad");
      isMended = true;
      expect(await mails.dead.retry([letters[1]!])).toBe(1);
      expect(await mails.dead.delete([letters[0]!])).toBe(1);
      expect(await mails.dead.delete([letters[0]!])).toBe(0);
      await eventually(async () => expect(await mails.counts()).toEqual(NONE));
      expect(attempts.at(-1)).toBe("bad 1");
      expect(await mails.add({ to: "lost" }, { id: "lost" })).toBe(true);
    });

    test("retry a job whose handler times out, and reject further writes of the first attempt", async () => {
      const client = await clients.connect();
      const mails = mailsOf(client);
      await mails.addAll([{ to: "hangs" }, { to: "fine" }]);
      const seen: string[] = [];
      const first = Promise.withResolvers<Job<Mail>>();
      await using _ = mails.work(
        async (job) => {
          seen.push(`${job.value.to} ${job.attempt}`);
          if (job.value.to === "fine") return;
          if (job.attempt > 1) throw job.abort(job.lastError ?? "");
          expect(job.lost.aborted).toBe(false);
          first.resolve(job);
          await new Promise(() => {}); // Ignores its signal.
        },
        { timeout: 500, backoff: 0 },
      );
      const late = await first.promise;
      await eventually(async () => expect(await mails.counts()).toEqual({ ...NONE, dead: 1 }));
      expect(seen).toEqual(["hangs 1", "fine 1", "hangs 2"]);
      expect((await mails.dead.list())[0]?.error).toContain("took longer than 500 ms");
      expect([late.signal, late.lost].map(({ reason }) => reason.code)).toEqual([
        "TIMEOUT",
        "TIMEOUT",
      ]);
      await expect(late.kv.commit([op.put("a", ""), late.done])).rejects.toThrow("500 ms");
      const own = client.txn().if(late.guard).then(op.put("a", ""));
      expect((await own.commit()).succeeded).toBe(false);
    });

    test("retry and delete dead letters by id, and reject invalid ids", async () => {
      const mails = mailsOf(await clients.connect());
      const names = ["ada", "bob", "eve"];
      await mails.addAll(
        names.map((to) => ({ to })),
        ({ to }) => ({ id: to }),
      );
      await mails.add({ to: "later" }, { id: "later", delay: "1h" });
      const worker = mails.work((job) => {
        throw job.abort("no such address");
      });
      await eventually(async () => expect((await mails.counts()).dead).toBe(3));
      await worker.close();
      const [ada] = await mails.dead.list();
      expect(await mails.dead.retry([ada!.key, "ada", "bob", "later", "?"])).toBe(2);
      expect(await mails.dead.delete(["ada", "eve"])).toBe(1);
      expect(await mails.counts()).toEqual({ ...NONE, waiting: 2, delayed: 1 });
      for (const wrong of ["eve", ada, null, [{ id: "eve" }], [""], [undefined]]) {
        await expect(mails.dead.retry(wrong as never)).rejects.toThrow(TypeError);
        await expect(mails.dead.delete(wrong as never)).rejects.toThrow("dead letter");
      }
    });

    test("let handlers listen to the signals of any number of jobs", async () => {
      const mails = mailsOf(await clients.connect());
      const signals = new Set<AbortSignal>();
      await mails.addAll(Array.from({ length: 20 }, () => ({ to: "ada" })));
      await using _ = mails.work(({ signal, lost }) => void signals.add(signal).add(lost));
      await eventually(() => expect(signals.size).toBe(40));
    });

    test("remove a waiting job in any state, and allow its id to be added again", async () => {
      const client = await clients.connect();
      const mails = mailsOf(client);
      await mails.addAll([{ to: "ada" }, { to: "bob" }], ({ to }) => ({ id: to }));
      await mails.add({ to: "later" }, { id: "later", delay: "1h" });
      await client
        .txn()
        .then(mails.op({ to: "inbox" }, { id: "inbox" }))
        .commit();
      expect(await mails.counts()).toEqual({ ...NONE, waiting: 3, delayed: 1 });
      for (const id of ["ada", "later", "inbox"]) expect(await mails.remove(id)).toBe(true);
      for (const id of ["ada", "later", "inbox", "?"]) expect(await mails.remove(id)).toBe(false);
      expect(await mails.counts()).toEqual({ ...NONE, waiting: 1 });
      expect(await mails.add({ to: "ada again" }, { id: "ada" })).toBe(true);
      const seen: string[] = [];
      await using _ = mails.work(async (job) => {
        seen.push(job.value.to);
        expect(await mails.remove(job.id)).toBe(false); // It is running.
        if (job.id === "bob") throw job.abort("no such address");
      });
      await eventually(async () => expect(await mails.counts()).toEqual({ ...NONE, dead: 1 }));
      expect(seen).toEqual(["bob", "ada again"]);
      expect(await mails.remove("ada")).toBe(false); // Its id is retained.
      expect(await mails.remove("bob")).toBe(true);
      expect(await mails.counts()).toEqual(NONE);
      await expect(mails.remove("")).rejects.toThrow("id");
    });

    test("add a job if and only if its transaction commits", async () => {
      const client = await clients.connect();
      const mails = mailsOf(client);
      const free = compare("user/ada").absent();
      const join = () =>
        client
          .txn()
          .if(free)
          .then(op.put("user/ada", "1"), mails.op({ to: "ada" }))
          .commit();
      expect((await join()).succeeded).toBe(true);
      expect((await join()).succeeded).toBe(false);
      await client.transact((tx) => {
        tx.put("user/bob", "1");
        tx.add(mails.op({ to: "bob" }, { delay: 300 }));
      });
      expect((await mails.counts()).waiting).toBe(2);
      const seen: string[] = [];
      await using _ = mails.work((job) => void seen.push(job.value.to));
      await eventually(async () => expect(await mails.counts()).toEqual(NONE));
      expect(seen).toEqual(["ada", "bob"]);
    });

    test("finish a job together with its writes, even if its handler fails afterwards", async () => {
      const client = await clients.connect();
      const mails = mailsOf(client);
      let runs = 0;
      await using _ = mails.work(
        async (job) => {
          runs += 1;
          if (job.value.to === "ada") await job.kv.commit([op.put("sent/ada", "1"), job.done]);
          else {
            await client.transact((tx) => {
              tx.require(job);
              tx.put("sent/bob", "1");
              tx.add(job.done);
            });
          }
          throw new Error("after the fact");
        },
        { backoff: 1 },
      );
      await mails.addAll([{ to: "ada" }, { to: "bob" }]);
      await eventually(async () => expect(await mails.counts()).toEqual(NONE));
      expect(runs).toBe(2);
      expect((await client.kv.getAll("sent/")).count).toBe(2);
    });

    test("reassign the job of a lost worker, and reject further writes of that worker", async () => {
      const first = await clients.connect();
      const second = await clients.connect();
      const mails = mailsOf(first);
      await mails.add({ to: "ada" });
      const started = Promise.withResolvers<Job<Mail>>();
      const end = Promise.withResolvers<void>();
      const worker = mails.work(async (job) => {
        started.resolve(job);
        await end.promise;
      });
      const job = await started.promise;
      await job.report({ percent: 10 });
      expect(await mails.running()).toMatchObject([
        { attempt: 1, worker: { pid: process.pid }, progress: { percent: 10 } },
      ]);
      const again = Promise.withResolvers<Job<Mail>>();
      await using _ = mailsOf(second).work((job) => again.resolve(job));
      await second.leases.revoke(await first.session.open());
      const other = await again.promise;
      expect(other.attempt).toBe(2);
      expect(other.lastError).toContain("worker");
      expect(other.fence > job.fence).toBe(true);
      await expect(job.kv.put("state", "late")).rejects.toBeInstanceOf(LockLostError);
      end.resolve();
      await worker.close();
      await eventually(async () => expect(await mailsOf(second).counts()).toEqual(NONE));
    });

    test("run and count each job once when responses are lost", async () => {
      const prng = seededPrng(testSeed());
      const rigs = [await clients.connectFaulty(), await clients.connectFaulty()];
      for (const { faults } of rigs) {
        faults.faultOf = (path) => {
          if (!path.endsWith("/Txn")) return undefined;
          if (nextChance(prng, 0.1)) return "drop-answer";
          return nextChance(prng, 0.05) ? "drop-request" : undefined;
        };
      }
      const [adder, other] = rigs.map(({ client }) => client.queue<number>("numbers")) as [
        Queue<number>,
        Queue<number>,
      ];
      const seen: string[] = [];
      await using _ = other.work((job) => void seen.push(`${job.value} ${job.attempt}`), {
        concurrency: 5,
      });
      for (let value = 0; value < 30; value += 3) {
        await Promise.all([0, 1, 2].map((more) => adder.add(value + more)));
      }
      await eventually(async () => expect(await other.counts()).toEqual(NONE), 20_000);
      const expected = Array.from({ length: 30 }, (_, value) => `${value} 1`);
      expect(seen.sort()).toEqual(expected.sort());
    }, 40_000);

    test("wake one idle worker for a new job, and the next in line to watch, but no others", async () => {
      // The clock is stopped, so that no worker polls.
      const connect = () => clients.connectTimeless({ session: { ttl: "10m" } });
      const rigs = await Promise.all([1, 2, 3, 4, 5].map(connect));
      const adder = await clients.connect();
      const runs: number[] = [];
      const workers = rigs.map(({ client }) => mailsOf(client).work(() => void runs.push(1)));
      const callsOf = () =>
        rigs.map(({ faults }) => [...faults.calls.values()].reduce((sum, calls) => sum + calls, 0));
      const quiet = async () => {
        for (let before = "", now = callsOf().join(); before !== now; now = callsOf().join()) {
          before = now;
          await sleep(300);
          await Promise.all(rigs.map(({ client, faults }) => idle(client, faults)));
        }
      };
      await eventually(async () => {
        expect(await adder.kv.count("conclave.queue/mails/turn/")).toBe(5);
      });
      await quiet();
      const before = callsOf();
      await mailsOf(adder).add({ to: "ada" });
      await eventually(() => expect(runs.length).toBe(1));
      await quiet();
      const woken = callsOf().filter((calls, at) => calls !== before[at]);
      expect(woken.length).toBeLessThanOrEqual(2);
      await Promise.all(workers.map((worker) => worker.close()));
    });

    test("do not let a late request restore the key of a worker that has left", async () => {
      const { client, faults } = await clients.connectFaulty();
      const workers = () => client.kv.count("conclave.queue/mails/worker/");
      await client.session.open();
      faults.failNext("/etcdserverpb.KV/Txn", "hold-request");
      const worker = mailsOf(client).work(() => {});
      await eventually(async () => expect(await workers()).toBe(1));
      await worker.close();
      expect(await faults.sendHeld()).toBe(1);
      expect(await workers()).toBe(0);
    });

    test("are deleted only when they have no jobs and no workers, and can be used again", async () => {
      const client = await clients.connect();
      const mails = mailsOf(client);
      const refusal = (text: string) => ({
        code: "FAILED_PRECONDITION",
        message: expect.stringContaining(text),
      });
      expect(await mails.delete()).toBe(false);
      await mails.addAll([{ to: "ada" }, { to: "nobody" }], ({ to }) => ({ id: to }));
      await expect(mails.delete()).rejects.toMatchObject(refusal("(waiting: 2)"));
      const worker = mails.work((job) => {
        if (job.id === "nobody") throw job.abort("no such address");
      });
      await eventually(async () => expect(await mails.counts()).toEqual({ ...NONE, dead: 1 }));
      await expect(mails.delete()).rejects.toMatchObject(refusal("(dead: 1, workers: 1)"));
      await worker.close();
      await mails.dead.delete(["nobody"]);
      const [expiry] = (await client.kv.getAll("conclave.queue/mails/expiry/")).items;
      expect(expiry?.keyText).toMatch(/\/expiry\/\d{15}\/[0-9a-f]+$/);
      await client.queue("mails/2").add(1);
      expect(await mails.delete()).toBe(true);
      expect(await client.kv.count("conclave.queue/mails/")).toBe(0);
      expect(await client.leases.timeToLive(expiry!.leaseId)).toBe(null);
      expect((await client.queue("mails/2").counts()).waiting).toBe(1);
      expect(await mails.add({ to: "ada" }, { id: "ada" })).toBe(true);
      expect(await mails.counts()).toEqual({ ...NONE, waiting: 1 });
      await using _ = mails.work(() => {});
      await eventually(async () => expect(await mails.counts()).toEqual(NONE));
    });

    test("are paused and resumed", async () => {
      const mails = mailsOf(await clients.connect());
      const seen: string[] = [];
      await using _ = mails.work((job) => void seen.push(job.value.to));
      await mails.pause();
      await mails.add({ to: "ada" });
      await sleep(300);
      expect(seen).toEqual([]);
      await mails.resume();
      await eventually(() => expect(seen).toEqual(["ada"]));
    });

    test("shut down in order: running jobs finish, others stay queued, and a grace period signals the handlers", async () => {
      const client = await clients.connect();
      const other = mailsOf(await clients.connect());
      await other.addAll([{ to: "ada" }, { to: "bob" }]);
      const told: string[] = [];
      const running = Promise.withResolvers<void>();
      mailsOf(client).work(async (job) => {
        running.resolve();
        await new Promise<void>((resolve) =>
          job.signal.addEventListener("abort", () => resolve(), { once: true }),
        );
        told.push(`${job.value.to} ${job.lost.aborted}`);
        throw new Error("half-way");
      });
      await running.promise;
      await client.close({ grace: "5s" });
      expect(told).toEqual(["ada false"]);
      const seen: string[] = [];
      await using _ = other.work((job) => void seen.push(`${job.value.to} ${job.attempt}`));
      await eventually(() => expect(seen.sort()).toEqual(["ada 2", "bob 1"]));
    });

    test("keep unreadable jobs as dead letters, and continue with the others", async () => {
      const client = await clients.connect();
      const mails = mailsOf(client);
      const strange = "conclave.queue/mails/in/strange";
      await client.kv.put(strange, "no job");
      await client.kv.put("conclave.queue/mails/later/000000000000001/odd", "{}\n?");
      await mails.add({ to: "ada" });
      const seen: string[] = [];
      await using _ = mails.work((job) => void seen.push(job.value.to));
      await eventually(async () => expect((await mails.dead.list()).length).toBe(2));
      await eventually(() => expect(seen).toEqual(["ada"]));
      const letters = await mails.dead.list();
      const texts = letters.map(({ bytes }) => Buffer.from(bytes).toString());
      expect(texts.sort()).toEqual(["no job", "{}\n?"]);
    });

    test("explain invalid arguments", async () => {
      const client = await clients.connect();
      const mails = mailsOf(client);
      await expect(mails.add({ to: "ada" }, { priority: 0 })).rejects.toThrow("priority");
      await expect(mails.add({ to: "ada" }, { delay: -1 })).rejects.toThrow("delay");
      await expect(mails.add({ to: "ada" }, { id: "\ud800" })).rejects.toThrow("well-formed");
      await expect(mails.add(undefined as unknown as Mail)).rejects.toThrow(TypeError);
      for (const lost of [Number.NaN, new Map([[1, 2]]), new Set([1]), new Uint8Array(1)]) {
        const adding = client.queue<unknown>("any").add({ part: [lost] });
        await expect(adding).rejects.toThrow("JSON");
      }
      const large = mails.add({ to: "x".repeat(2 ** 20) });
      await expect(large).rejects.toMatchObject({ code: "TOO_LARGE", outcome: "not-applied" });
      expect(() => mails.work("no function" as never)).toThrow("handler");
      expect(() => mails.work(() => {}, { concurrency: 0 })).toThrow("concurrency");
      expect(() => mails.work(() => {}, { backoff: "soon" as never })).toThrow("backoff");
      expect(() => mails.work(() => {}, { timeout: 0 })).toThrow("timeout");
      expect(() => client.queue("")).toThrow("name");
      const typed = client.queue("typed", {
        codec: {
          encode: (value: number) => String(value),
          decode: (bytes) => {
            const value = Number(new TextDecoder().decode(bytes));
            if (value > 9) throw new RangeError("too much");
            return value;
          },
        },
      });
      await typed.addAll([1, 10, 2]);
      const seen: number[] = [];
      await using _ = typed.work((job) => void seen.push(job.value));
      await eventually(async () => expect(await typed.counts()).toEqual({ ...NONE, dead: 1 }));
      expect(seen).toEqual([1, 2]);
      expect((await typed.dead.list())[0]).toMatchObject({ value: undefined, attempts: 1 });
    });
  },
  { sizes: [1] },
);
