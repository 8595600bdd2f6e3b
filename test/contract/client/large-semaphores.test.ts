// @module-tag locks
// @module-tag needs/node
// @module-tag needs/servers

import { queryObjects } from "node:v8";
import { type Client, op } from "@conclave/client";
import { expect, test } from "vitest";
import { FULL_NAMES_MAX } from "../../../packages/client/src/ownership/mutex/entry-requests.ts";
import { clientsOf, idle } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";
import { addEntries } from "./queue-entries.ts";

const TXN = "/etcdserverpb.KV/Txn";
/** No renewal adds to the bytes that a test counts. */
const PATIENT = { timeout: "1m", session: { ttl: "10m" } } as const;
const ONE_OF_40 = { permits: 1, of: 40 } as const;
/** As 2.0.0 writes it. */
const OLD_HOLDER = '{"host":"web-1","pid":7,"permits":1,"of":40}';

const holder = (claim: object) => JSON.stringify({ ...claim, host: "web-1", pid: 7 });

describeEachServer(
  "a request for permits of a large semaphore",
  (server) => {
    const clients = clientsOf(server);
    /** On etcd, the SDK reads the queue. */
    const comparing = test.runIf(server.kind === "conclave");

    async function connectCounting() {
      const { client, faults } = await clients.connectFaulty(PATIENT);
      await client.session.open();
      /** Resolves when the request has been granted, or has begun to wait. */
      async function request(others: Client, name: string, claim: object) {
        const keys = await others.kv.count(`${name}/`);
        const [bytes, requests] = [faults.bytesReceived, faults.calls.get(TXN) ?? 0];
        let isGranted = false;
        const lock = client.locks.acquire(name, claim);
        lock.then(
          () => (isGranted = true),
          () => {}, // The test may end while it waits.
        );
        await eventually(async () => expect(await others.kv.count(`${name}/`)).toBe(keys + 1));
        await idle(client, faults);
        const cost = {
          bytes: faults.bytesReceived - bytes,
          requests: faults.calls.get(TXN)! - requests,
        };
        return { lock, isGranted, ...cost };
      }
      return { client, faults, request };
    }

    comparing(
      "filling ten times the permits takes ten times the bytes, and one request for each",
      async () => {
        const { client, faults } = await connectCounting();
        const bytesToFill = async (of: number) => {
          const [bytes, requests] = [faults.bytesReceived, faults.calls.get(TXN) ?? 0];
          for (let at = 0; at < of; at += 1)
            await client.locks.acquire(`s${of}`, { permits: 1, of });
          expect(faults.calls.get(TXN)! - requests).toBe(of);
          return faults.bytesReceived - bytes;
        };
        expect(await bytesToFill(320)).toBeLessThan(20 * (await bytesToFill(32)));
      },
    );

    test("holders that have read the queue do not keep it in memory", async () => {
      const client = await clients.connect(PATIENT);
      const claim = { permits: 1, of: 2_000 };
      await addEntries(client, "s", holder({ permits: 2, of: 2_000 }), 500);
      const heapBytes = () => {
        queryObjects(Promise); // It collects the garbage.
        return process.memoryUsage().heapUsed;
      };
      const before = heapBytes();
      for (let at = 0; at < 200; at += 1) await client.locks.acquire("s", claim);
      expect(heapBytes() - before).toBeLessThan(10 * 1024 ** 2);
    });

    test.each([
      { claim: ONE_OF_40, value: holder(ONE_OF_40), fit: 40 },
      { claim: { permits: 3, of: 101 }, value: holder({ permits: 3, of: 101 }), fit: 33 },
      { claim: ONE_OF_40, value: OLD_HOLDER, fit: 40 },
      { claim: ONE_OF_40, value: holder({ permits: 13, of: 40 }), fit: 4 },
    ])(
      "it gets the last place beside $value, and the next waits",
      async ({ claim, value, fit }) => {
        const others = await clients.connect(PATIENT);
        const { request } = await connectCounting();
        await addEntries(others, "s", value, fit - 1);
        const last = await request(others, "s", claim);
        expect(last).toMatchObject({ isGranted: true, requests: 1 });
        const next = await request(others, "s", claim);
        expect(next.isGranted).toBe(false);
        await (await last.lock).release();
        await next.lock;
      },
    );

    test.each(["", '{"host":"web-1"}', "\uffff"])("it waits for the writer %j", async (value) => {
      const others = await clients.connect(PATIENT);
      const { request } = await connectCounting();
      await addEntries(others, "s", holder(ONE_OF_40), 3);
      const writer = await addEntries(others, "s", value);
      const { isGranted, lock } = await request(others, "s", ONE_OF_40);
      expect(isGranted).toBe(false);
      await writer.remove();
      await lock;
    });

    test.each([{ permits: 1, of: 4 }, { permits: 1, of: 400 }, { mode: "shared" }])(
      "it is refused beside %j",
      async (claim) => {
        const client = await clients.connect(PATIENT);
        await addEntries(client, "s", holder(claim), 3);
        await expect(client.locks.acquire("s", ONE_OF_40)).rejects.toMatchObject({
          code: "FAILED_PRECONDITION",
        });
      },
    );

    test("it receives as many bytes behind 600 entries as behind 60", async () => {
      const others = await clients.connect(PATIENT);
      const { request } = await connectCounting();
      const bytesBehind = async (count: number) => {
        await addEntries(others, `s${count}`, holder(ONE_OF_40), count);
        return (await request(others, `s${count}`, ONE_OF_40)).bytes;
      };
      expect(await bytesBehind(600)).toBeLessThan(2 * (await bytesBehind(60)));
    });

    comparing(
      "only a client's first waiter takes a second request, until it finds half of the permits free",
      async () => {
        const others = await clients.connect(PATIENT);
        const { request } = await connectCounting();
        await addEntries(others, "s", holder(ONE_OF_40), 19);
        const requestsToWait = async () => {
          const holders = await addEntries(others, "s", holder(ONE_OF_40), 21);
          const { requests, lock } = await request(others, "s", ONE_OF_40);
          await holders.remove();
          await (await lock).release();
          return requests;
        };
        expect([await requestsToWait(), await requestsToWait()]).toEqual([2, 1]);
        await (await (await request(others, "s", ONE_OF_40)).lock).release();
        expect(await requestsToWait()).toBe(2);
      },
    );

    comparing("a client forgets the full semaphores when there are too many", async () => {
      const others = await clients.connect(PATIENT);
      const { client, request } = await connectCounting();
      const { leaseId } = await others.leases.grant("10m");
      const waitOnce = async (name: string) => {
        const keys = Array.from({ length: 40 }, (_, at) => `${name}/${leaseId.toString(16)}-${at}`);
        const puts = keys.map((key) => op.put(key, holder(ONE_OF_40), { leaseId }));
        await others
          .txn()
          .then(...puts)
          .commit();
        const cancel = new AbortController();
        const waiting = client.locks.acquire(name, { ...ONE_OF_40, signal: cancel.signal });
        await eventually(async () => expect(await client.kv.count(`${name}/`)).toBe(41));
        await client.kv.get("after/the/creation");
        cancel.abort();
        await expect(waiting).rejects.toMatchObject({ code: "CANCELLED" });
      };
      await waitOnce("first");
      await Promise.all(Array.from({ length: FULL_NAMES_MAX }, (_, at) => waitOnce(`s${at}`)));
      expect((await request(others, "first", ONE_OF_40)).requests).toBe(2);
    });
  },
  { sizes: [1] },
);

describeEachServer(
  "a request for permits among more keys than a request may compare",
  (server) => {
    const clients = clientsOf(server);

    test("it reads the queue instead", async () => {
      const client = await clients.connect(PATIENT);
      const claim = { permits: 1, of: 81 };
      await addEntries(client, "s", holder(claim), 40);
      await addEntries(client, "s", holder(claim), 40);
      await client.locks.acquire("s", claim);
      await expect(client.locks.acquire("s", { ...claim, timeout: "1s" })).rejects.toMatchObject({
        code: "TIMEOUT",
      });
    });
  },
  { kinds: ["conclave"], sizes: [1], flags: ["--max-request-keys", "100"] },
);
