// @module-tag limits
// @module-tag needs/node
// @module-tag slow
// @module-tag needs/servers

import { type Client, DeadlockError, op } from "@conclave/client";
import { describe, expect, test, vi } from "vitest";
import { clientsOf, idle } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";

/** The allowed growth in cost for ten times the size. Quadratic growth would be a factor of 100. */
const GROWTH_MAX = 20;

/** For clients with hundreds of concurrent requests, or with a stopped clock, on which no session is renewed. */
const PATIENT = { timeout: "1m", session: { ttl: "10m" } } as const;

const each = <Result>(count: number, make: (at: number) => Promise<Result>) =>
  Promise.all(Array.from({ length: count }, (_, at) => make(at)));

// These tests count work, not time, so a busy machine does not affect them.
describeEachServer(
  "SDK at ten times the size",
  (server) => {
    const clients = clientsOf(server);

    /** Adds entries to the queue of a name, as other clients would. */
    async function fillQueue({ kv, leases }: Client, name: string, count: number, value = "") {
      const { leaseId } = await leases.grant("10m");
      const keyOf = (at: number) => `${name}/${leaseId.toString(16)}-${at}`;
      await each(count, (at) => kv.put(keyOf(at), value, { leaseId }));
      return leaseId;
    }

    describe("locks", () => {
      test("a query reads each entry of a long queue once", async () => {
        const client = await clients.connect(PATIENT);
        const textsRead = async (count: number): Promise<number> => {
          await fillQueue(client, `hot${count}`, count);
          const decode = vi.spyOn(TextDecoder.prototype, "decode");
          try {
            const { pending } = await client.locks.query(`hot${count}/`);
            expect(pending.length).toBe(count - 1);
            expect(pending.at(-1)!.waitingOn.length).toBe(count - 1);
            return decode.mock.calls.length;
          } finally {
            decode.mockRestore();
          }
        };
        expect(await textsRead(500)).toBeLessThan(GROWTH_MAX * (await textsRead(50)));
      });

      test("a waiter for permits receives only its neighbours' events, however long the queue is", async () => {
        const observer = await clients.connect(PATIENT);
        const bytesOfWait = async (count: number): Promise<number> => {
          const name = `gpu${count}`;
          const claim = JSON.stringify({ permits: 1, of: 3 });
          const leaseId = await fillQueue(observer, name, count, claim);
          const { client, faults } = await clients.connectTimeless(PATIENT);
          await client.session.open();
          const before = faults.bytesReceived;
          const waiting = client.locks.acquire(name, { permits: 1, of: 3 });
          await eventually(async () => {
            expect(await observer.kv.count(`${name}/`)).toBe(count + 1);
          });
          const { items } = await observer.kv.getAll(`${name}/`, { sort: { by: "create" } });
          for (const { key } of items.slice(0, count)) await observer.kv.delete(key);
          await using _lock = await waiting;
          await observer.leases.revoke(leaseId);

          return faults.bytesReceived - before;
        };
        expect(await bytesOfWait(200)).toBeLessThan(3 * (await bytesOfWait(20)));
      });

      test("a waiter receives only its neighbours' events even if there are too many permits to watch individually", async () => {
        const observer = await clients.connect(PATIENT);
        const claim = { permits: 1, of: 20 };
        const bytesOfWait = async (count: number): Promise<number> => {
          const name = `cpu${count}`;
          const { leaseId } = await observer.leases.grant("10m");
          const keyOf = (at: number) => `${name}/${leaseId.toString(16)}-${at}p`;
          const write = (at: number) =>
            observer.kv.put(keyOf(at), JSON.stringify(claim), { leaseId });
          for (let at = 0; at < count; at += 1) await write(at);
          // On a real clock, a long wait makes it watch more entries.
          const { client, faults } = await clients.connectTimeless(PATIENT);
          await client.session.open();
          const before = faults.bytesReceived;
          let bytesBeforeWatch = Number.POSITIVE_INFINITY;
          faults.streamFaultOf = () => {
            bytesBeforeWatch = faults.bytesReceived;
            return undefined;
          };
          const waiting = client.locks.acquire(name, claim);
          // A watch that began later could find a short queue almost empty.
          await eventually(() => expect(faults.bytesReceived).toBeGreaterThan(bytesBeforeWatch));
          for (let at = 0; at < count; at += 1) {
            await observer.kv.delete(keyOf(at));
            if (at + claim.of < count) await write(at + claim.of); // As clients do when they acquire a permit.
          }
          await using _lock = await waiting;
          await observer.leases.revoke(leaseId);
          return faults.bytesReceived - before;
        };
        // A waiter that falls behind receives several events per message, and so fewer bytes.
        const short = Math.max(await bytesOfWait(40), await bytesOfWait(40), await bytesOfWait(40));
        expect(await bytesOfWait(160)).toBeLessThan(2 * short);
      });

      test("a reader that waited for a writer does not re-read the readers that waited with it", async () => {
        const observer = await clients.connect(PATIENT);
        const bytesOfTurn = async (count: number): Promise<number> => {
          const name = `page${count}`;
          const writer = await observer.locks.acquire(name);
          const leaseId = await fillQueue(observer, name, count, '{"mode":"shared"}');
          const { client, faults } = await clients.connectFaulty();
          await client.session.open();
          const { answers } = faults;
          const waiting = client.locks.acquire(name, { mode: "shared" });
          await eventually(() => expect(faults.answers).toBe(answers + 1)); // It has created its entry and read the queue.
          const before = faults.bytesReceived;
          await writer.release();
          await using _lock = await waiting;
          await observer.leases.revoke(leaseId);
          return faults.bytesReceived - before;
        };
        expect(await bytesOfTurn(200)).toBeLessThan(3 * (await bytesOfTurn(20)));
      });

      test.each([
        { who: "for one lock", nameAt: () => "ledger" },
        { who: "for each other's", nameAt: (at: number) => `account${at + 1}` },
      ])(
        "deadlock detection has a constant cost for each task that waits $who",
        async ({ nameAt }) => {
          const bytesOfSearch = async (count: number): Promise<number> => {
            const { client, faults, clock } = await clients.connectTimeless(PATIENT);
            const within = await each(count, (at) => client.locks.acquire(`account${at}`));
            const last = await client.locks.acquire(nameAt(count - 1));
            const waits = within.map((lock, at) =>
              client.locks.acquire(nameAt(at), { within: lock }),
            );
            // It ends when one of them detects a cycle.
            waits.push(client.locks.acquire("account0", { within: last }));
            const observer = await clients.connect(PATIENT);
            await eventually(async () => {
              expect((await observer.locks.query()).pending.length).toBe(count + 1);
            });
            await idle(client, faults);
            const before = faults.bytesReceived;
            const ended = Promise.race(waits).catch((error: unknown) => error);
            // All waits become due between two checks, so they share one search.
            clock.advance(1_000);
            await idle(client, faults);
            clock.advance(250);
            expect(await ended).toBeInstanceOf(DeadlockError);
            const spent = faults.bytesReceived - before;
            for (const wait of waits) wait.catch(() => {});
            await Promise.all([client.close(), observer.close()]);
            return spent;
          };
          expect(await bytesOfSearch(50)).toBeLessThan(GROWTH_MAX * (await bytesOfSearch(5)));
        },
      );
    });

    test("the cost per party of a barrier does not depend on the number of parties", async () => {
      const bytesOfRound = async (parties: number): Promise<number> => {
        const { client, faults } = await clients.connectFaulty();
        const enter = () => client.barrier(`start${parties}`, { parties }).enter();
        const phases = await each(parties, enter);
        expect(phases.filter(({ isLast }) => isLast).length).toBe(1);
        await Promise.all(phases.map((phase) => phase.leave()));
        return faults.bytesReceived;
      };
      expect(await bytesOfRound(100)).toBeLessThan(GROWTH_MAX * (await bytesOfRound(10)));
    });

    test("thousands of concurrent named count-downs of a latch take one write", async () => {
      const { client, faults } = await clients.connectFaulty();
      const count = 2_000;
      const latch = client.latch("warm", { count });
      const countDown = (at: number) => latch.countDown({ by: `cache${at}` });
      const left = await each(count - 1, countDown);
      expect(new Set(left).size).toBe(count - 1);
      expect(await each(count - 1, countDown)).toEqual(left.fill(1));
      expect(faults.calls.get("/etcdserverpb.KV/Txn")).toBeLessThan(5);
      expect(await countDown(count)).toBe(0);
    });

    test("a mirror of small values loads ten times the keys with only a few more requests", async () => {
      const writer = await clients.connect(PATIENT);
      const fill = (from: number, to: number) =>
        each((to - from) / 100, (page) => {
          const keys = Array.from({ length: 100 }, (_, at) => `m/${from + 100 * page + at}`);
          return writer
            .txn()
            .then(...keys.map((key) => op.put(key, "small")))
            .commit();
        });
      const requestsOf = async (count: number): Promise<number> => {
        const { client, faults } = await clients.connectFaulty();
        await using mirror = await client.mirror("m/");
        expect(mirror.size).toBe(count);
        return faults.calls.get("/etcdserverpb.KV/Range")!;
      };
      await fill(0, 1_000);
      const few = await requestsOf(1_000);
      await fill(1_000, 10_000);
      expect(await requestsOf(10_000)).toBeLessThanOrEqual(few + 1);
    });
  },
  { sizes: [1] },
);
