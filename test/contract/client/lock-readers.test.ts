// @module-tag locks
// @module-tag needs/node
// @module-tag needs/servers

import type { Client } from "@conclave/client";
import { describe, expect, test } from "vitest";
import { clientsOf, idle } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";
import { addEntries } from "./queue-entries.ts";

const SHARED = { mode: "shared" } as const;
const TXN = "/etcdserverpb.KV/Txn";
/** No renewal adds to the bytes that a test counts. */
const PATIENT = { timeout: "1m", session: { ttl: "10m" } } as const;
/** As 2.0.0 writes it. */
const OLD_READER = '{"host":"web-1","pid":7,"since":"2027-01-01T00:00:00.000Z","mode":"shared"}';
const READER = '{"mode":"shared","host":"web-1","pid":7,"since":"2027-01-01T00:00:00.000Z"}';
const WRITER = '{"host":"web-1","pid":7,"since":"2027-01-01T00:00:00.000Z"}';

/** Adds one reader, and copies of its entry. */
async function addReaders(client: Client, names: readonly string[], count: number) {
  await client.locks.acquire(names, SHARED);
  const { text } = (await client.kv.getAll(`${names[0]}/`)).items[0]!;
  for (const name of names) await addEntries(client, name, text, count - 1);
}

describeEachServer(
  "a reader among other readers",
  (server) => {
    const clients = clientsOf(server);
    /** On etcd, the SDK reads the queue. */
    const comparing = test.runIf(server.kind === "conclave");

    describe.each([
      { what: "one name", names: ["b"] },
      { what: "several names", names: ["a", "b", "c"] },
    ])("of $what", ({ names }) => {
      comparing.each(["acquire", "try"] as const)(
        "%s receives about as many bytes among 300 as among three, without a further request",
        async (method) => {
          const others = await clients.connect(PATIENT);
          const { client, faults } = await clients.connectFaulty(PATIENT);
          await client.session.open();
          const costAmong = async (count: number) => {
            const own = names.map((name) => `${name}${count}`);
            if (count > 0) await addReaders(others, own, count);
            const [bytes, requests] = [faults.bytesReceived, faults.calls.get(TXN) ?? 0];
            await using lock = await client.locks[method](own, SHARED);
            expect(lock).not.toBeNull();
            expect(faults.calls.get(TXN)! - requests).toBe(method === "try" ? 2 : 1);
            return faults.bytesReceived - bytes;
          };
          await costAmong(0);
          expect(await costAmong(300)).toBeLessThan(2 * (await costAmong(3)));
        },
      );

      // The values sort before, directly before, directly after and after those of readers.
      test.each([
        { who: "a writer", value: '{"host":"web-1","pid":7}' },
        { who: "an entry of etcdctl", value: "" },
        { who: "a cut-off value", value: '{"mode":"shared"' },
        { who: "an unknown mode", value: '{"mode":"shared-intent","pid":7}' },
        { who: "a binary value", value: "\uffff" },
      ])("it waits for $who behind them, and try is refused", async ({ value }) => {
        const [others, client] = [await clients.connect(), await clients.connect()];
        await addReaders(others, names, 3);
        const obstacle = await addEntries(others, "b", value);
        expect(await client.locks.try(names, SHARED)).toBeNull();
        let isGranted = false;
        const waiting = client.locks.acquire(names, SHARED).finally(() => {
          isGranted = true;
        });
        await eventually(async () => expect(await client.kv.count("b/")).toBe(5));
        await client.kv.get("after/the/creation");
        expect(isGranted).toBe(false);
        await obstacle.remove();
        await using _lock = await waiting;
      });

      comparing(
        "behind a writer, it receives as many bytes among 400 as among 40, in two requests",
        async () => {
          const others = await clients.connect(PATIENT);
          const { client, faults } = await clients.connectFaulty(PATIENT);
          await client.session.open();
          const costAmong = async (count: number) => {
            const own = names.map((name) => `${name}${count}`);
            const holders = await addEntries(others, own[0]!, READER, count / 2);
            const writer = await addEntries(others, own[0]!, WRITER);
            await addEntries(others, own[0]!, READER, count / 2);
            const [bytes, requests] = [faults.bytesReceived, faults.calls.get(TXN) ?? 0];
            const waiting = client.locks.acquire(own, SHARED);
            await eventually(async () =>
              expect(await others.kv.count(`${own[0]}/`)).toBe(count + 2),
            );
            await holders.remove();
            await writer.remove();
            await using _lock = await waiting;
            expect(faults.calls.get(TXN)! - requests).toBe(2);
            return faults.bytesReceived - bytes;
          };
          expect(await costAmong(400)).toBeLessThan(1.5 * (await costAmong(40)));
        },
      );

      // The newest writer has the highest value, so the 16 lowest omit it if there are more.
      test.each([
        { who: "another writer", value: WRITER, count: 1 },
        { who: "14 writers", value: WRITER, count: 14 },
        { who: "15 writers", value: WRITER, count: 15 },
        { who: "16 writers", value: WRITER, count: 16 },
        { who: "20 readers of 2.0.0", value: OLD_READER, count: 20 },
      ])("it waits for the newest writer among many readers and $who", async ({ value, count }) => {
        const others = await clients.connect(PATIENT);
        const { client, faults } = await clients.connectFaulty(PATIENT);
        const earlier = await addEntries(others, "b", value, count);
        const writer = await addEntries(others, "b", '{"host":"web-2","pid":7}');
        await addEntries(others, "b", READER, 20);
        let isGranted = false;
        const waiting = client.locks.acquire(names, SHARED).finally(() => {
          isGranted = true;
        });
        await eventually(async () => expect(await others.kv.count("b/")).toBe(count + 22));
        await earlier.remove();
        await idle(client, faults);
        expect(isGranted).toBe(false);
        await writer.remove();
        await using _lock = await waiting;
      });

      test("it is not refused because of a later claim for permits, however many readers hold the lock", async () => {
        const [others, client] = [await clients.connect(), await clients.connect()];
        // The oldest reader has the highest value.
        await addEntries(others, "b", READER.replace("web-1", "web-2"));
        const misplaced = await addEntries(others, "b", '{"host":"web-1","permits":1,"of":5}');
        await addEntries(others, "b", READER, 20);
        const waiting = client.locks.acquire(names, SHARED);
        await eventually(async () => expect(await others.kv.count("b/")).toBe(23));
        await misplaced.remove();
        const lock = await waiting;
        expect(await others.kv.count("b/")).toBe(22);
        expect(await lock.release()).toBe("released");
      });

      test.each(["acquire", "try"] as const)("%s is refused in a semaphore", async (method) => {
        const [others, client] = [await clients.connect(), await clients.connect()];
        await others.locks.acquire("b", { permits: 1, of: 5 });
        await expect(client.locks[method](names, SHARED)).rejects.toMatchObject({
          code: "FAILED_PRECONDITION",
        });
      });

      test.each(["acquire", "try"] as const)(
        "%s is granted beside the readers of 2.0.0 and data without a lease, and excludes a writer",
        async (method) => {
          const [others, client] = [await clients.connect(), await clients.connect()];
          const old = await addEntries(others, "b", OLD_READER, 3);
          await others.kv.put("b/state", "open");
          await using lock = await client.locks[method](names, SHARED);
          expect(lock).not.toBeNull();
          await old.remove();
          expect(await others.locks.try("b")).toBeNull();
        },
      );
    });

    test("a shared lock on the most names fits one transaction, also with a delay", async () => {
      const client = await clients.connect();
      for (const method of ["acquire", "try"] as const) {
        const names = Array.from({ length: 32 }, (_, at) => `${method}-${at}`);
        await client.locks.acquire(names, SHARED);
        expect(await client.locks[method](names, { ...SHARED, delay: "1s" })).not.toBeNull();
      }
    });
  },
  { sizes: [1] },
);

describeEachServer(
  "a reader among more keys than a request may compare",
  (server) => {
    const clients = clientsOf(server);

    test.each(["acquire", "try"] as const)("%s reads the queue instead", async (method) => {
      const client = await clients.connect(PATIENT);
      await addEntries(client, "b", OLD_READER, 40);
      await addEntries(client, "b", OLD_READER, 40);
      for (const names of [["b"], ["a", "b"]]) {
        await using lock = await client.locks[method](names, SHARED);
        expect(lock).not.toBeNull();
      }
      await addEntries(client, "b", "");
      expect(await client.locks.try("b", SHARED)).toBeNull();
      await expect(client.locks.acquire("b", { ...SHARED, timeout: "1s" })).rejects.toMatchObject({
        code: "TIMEOUT",
      });
    });
  },
  { kinds: ["conclave"], sizes: [1], flags: ["--max-request-keys", "100"] },
);
