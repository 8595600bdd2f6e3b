// @module-tag locks
// @module-tag needs/node
// @module-tag slow
// @module-tag needs/servers

import { type Client, DeadlockError, type Lock, type LockOptions } from "@conclave/client";
import { describe, expect, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";

describeEachServer(
  "SDK lock queries and deadlocks",
  (server) => {
    const clients = clientsOf(server);

    async function queued(
      client: Client,
      name: string,
      options: LockOptions = {},
      names: string | readonly string[] = name,
    ): Promise<{ lock: Promise<Lock> }> {
      const before = await client.kv.count(`${name}/`);
      const lock = client.locks.acquire(names, options);
      lock.catch(() => {});
      await eventually(async () => expect(await client.kv.count(`${name}/`)).toBe(before + 1));
      return { lock };
    }

    describe("query", () => {
      test("lists holders and waiters with position, owner and fence, at one revision", async () => {
        const [a, b] = [await clients.connect(), await clients.connect()];
        const lock = await a.locks.acquire("order/42", { label: "pay" });
        const { lock: second } = await queued(b, "order/42", { label: "ship" });
        const reader = await b.locks.acquire("order/7", { mode: "shared" });
        const { held, pending, isTruncated, revision } = await b.locks.query("order/");
        expect(isTruncated).toBe(false);
        expect(revision).toBeGreaterThanOrEqual(reader.fence.revision);
        expect(held).toMatchObject([
          {
            name: "order/42",
            mode: "exclusive",
            key: lock.key,
            owner: { pid: process.pid, label: "pay" },
          },
          { name: "order/7", mode: "shared", key: reader.key },
        ]);
        expect(held[0]!.fence.revision).toBe(lock.fence.revision);
        expect(held[0]!.since!.getTime()).toBeGreaterThan(Date.now() - 60_000);
        expect(pending).toMatchObject([
          { name: "order/42", position: 1, waitingOn: [lock.key], owner: { label: "ship" } },
        ]);
        await lock.release();
        await (await second).release();
        await reader.release();
        expect(await b.locks.query("order/")).toMatchObject({ held: [], pending: [] });
      });

      test("lists foreign entries as exclusive, and skips keys that are not entries", async () => {
        const { kv, leases, locks, election } = await clients.connect().then((client) => ({
          kv: client.kv,
          leases: client.leases,
          locks: client.locks,
          election: client.election("vote"),
        }));
        const { leaseId } = await leases.grant("30s");
        const hex = leaseId.toString(16);
        await kv.put(`job/${hex}`, "from Go", { leaseId });
        await kv.put("job/state", "{}");
        await kv.put(`job/${hex}-but-on-no-lease`, "");
        await using _term = await election.campaign({ value: "me" });
        const { held } = await locks.query();
        expect(held).toMatchObject([
          { name: "job", mode: "exclusive", owner: null, since: null, leaseId },
          { name: "vote", mode: "exclusive", owner: null },
        ]);
        await leases.revoke(leaseId);
      });

      test("skips the commit markers of transactions", async () => {
        const client = await clients.connect();
        await client.transact((tx) => tx.put("a", "1"));
        expect(await client.locks.query()).toMatchObject({ held: [], pending: [] });
      });

      test("reports that the limit was exceeded", async () => {
        const { locks } = await clients.connect();
        await using _locks = await locks.acquire(["a", "b", "c"]);
        expect(await locks.query("", { limit: 2 })).toMatchObject({ isTruncated: true });
        await expect(locks.query("", { limit: 0 })).rejects.toThrow(RangeError);
      });
    });

    // Failure mode 17.
    describe("deadlocks", () => {
      /** Holds `first`, waits for `second` inside it, and releases both. */
      async function nested(
        client: Client,
        first: string,
        second: string,
        label: string,
        ready: () => Promise<void>,
      ) {
        await using outer = await client.locks.acquire(first, { label: `${label} outer` });
        await ready();
        await using _inner = await client.locks.acquire(second, { within: outer, label });
        return label;
      }

      /** Resolves for all callers once `count` have arrived. */
      function meeting(count: number): () => Promise<void> {
        let come = 0;
        let open = () => {};
        const all = new Promise<void>((resolve) => {
          open = resolve;
        });
        return () => {
          come += 1;
          if (come === count) open();
          return all;
        };
      }

      test.each([
        { who: "two clients", names: ["a", "b"], distinct: true },
        { who: "three clients", names: ["a", "b", "c"], distinct: true },
        { who: "two tasks of one client", names: ["a", "b"], distinct: false },
      ])(
        "$who that wait for each other: the youngest fails with the cycle, and the others continue",
        async ({ names, distinct }) => {
          const shared = await clients.connect();
          const ready = meeting(names.length);
          const outcomes = await Promise.allSettled(
            names.map(async (name, at) =>
              nested(
                distinct ? await clients.connect() : shared,
                name,
                names[(at + 1) % names.length]!,
                `task ${at}`,
                ready,
              ),
            ),
          );
          const victims = outcomes.filter((outcome) => outcome.status === "rejected");
          expect(victims.length).toBe(1);
          const error: DeadlockError = victims[0]!.reason;
          expect(error).toBeInstanceOf(DeadlockError);
          expect(error).toMatchObject({ code: "DEADLOCK", outcome: "not-applied" });
          expect(error.cycle.map(({ name }) => name).sort()).toEqual(names);
          expect(error.cycle.every(({ label }) => label?.startsWith("task"))).toBe(true);
          await eventually(async () =>
            expect(await shared.locks.query()).toMatchObject({ held: [], pending: [] }),
          );
        },
        30_000,
      );

      test("a cycle through two hundred clients is detected, and its first tasks are named", async () => {
        const count = 200;
        const client = await clients.connect();
        const held = await client.locks.acquire("n0");
        const { leaseId } = await client.leases.grant("1m");
        const keyOf = (at: number, what: string) =>
          `n${at % count}/${leaseId.toString(16)}-${what}`;
        const put = (key: string, value: object) =>
          client.kv.put(key, JSON.stringify(value), { leaseId });
        const others = Array.from({ length: count - 1 }, (_, at) => at + 1);
        // Each holds a name, and waits for the next.
        for (const at of others) await put(keyOf(at, "a"), { waitsWith: [keyOf(at + 1, "b")] });
        for (const at of others) await put(keyOf(at + 1, "b"), { label: `task ${at}` });
        const waiting = client.locks.acquire("n1", { within: held, label: "last" });
        const error: DeadlockError = await waiting.then(
          () => null!,
          (reason) => reason,
        );
        expect(error).toBeInstanceOf(DeadlockError);
        expect(error.cycle).toHaveLength(count);
        expect(error.message).toMatch(/last for n1, task 1 for n2, .* and 190 more$/);
        await client.leases.revoke(leaseId);
      });

      test("a deadlock between a task that waits for the second of two names and one that wants the first is detected", async () => {
        const [a, b] = [await clients.connect(), await clients.connect()];
        const second = await b.locks.acquire("y");
        const { lock: both } = await queued(a, "x", { label: "both" }, ["x", "y"]);
        const inner = b.locks.acquire("x", { within: second });
        await expect(inner).rejects.toMatchObject({ code: "DEADLOCK" });
        await second.release();
        await (await both).release();
      });

      test("a task that holds a name below the one it requests waits for itself", async () => {
        const { locks } = await clients.connect();
        await using held = await locks.acquire("order/42");
        const above = locks.acquire("order", { within: held });
        await expect(above).rejects.toMatchObject({ code: "DEADLOCK" });
      });

      test("the record of an earlier wait is never attributed to another task", async () => {
        const [a, b] = [await clients.connect(), await clients.connect()];
        const inTheWay = await a.locks.acquire("b");
        const outer = await b.locks.acquire("a");
        const waiting = b.locks.acquire("b", { within: outer });
        await eventually(async () => {
          expect((await a.kv.get(outer.key))?.text).toContain("waitsWith");
        });
        await inTheWay.release();
        const first = await waiting;
        await first.release();
        await using again = await b.locks.acquire("b");
        expect(again.key).not.toBe(first.key);
        await outer.release();
      });

      test("a long wait without a cycle is not a deadlock", async () => {
        const [a, b] = [await clients.connect(), await clients.connect()];
        const inTheWay = await a.locks.acquire("b");
        const outer = await b.locks.acquire("a");
        const waiting = b.locks.acquire("b", { within: outer });
        await eventually(async () => {
          // Its check found nothing, and its held entry now records the wait.
          expect((await a.kv.get(outer.key))?.text).toContain("waitsWith");
        });
        await inTheWay.release();
        await (await waiting).release();
        await outer.release();
      });
    });
  },
  { sizes: [1] },
);
