// @module-tag limits
// @module-tag needs/cores
// @module-tag repeat/overload

import { connect } from "node:net";
import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import { KV, Lease, SortOrder, SortTarget, Watch } from "@conclave/wire";
import { afterAll, describe, expect, test } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { conclaveServer } from "../../support/tools.ts";
import { ChannelCaller, callAll } from "./channel-caller.ts";
import { type Figures, OverloadRun } from "./overload-run.ts";
import { PutFlood } from "./put-flood.ts";
import { RawCaller } from "./raw-caller.ts";
import { RawConnection } from "./raw-connection.ts";
import { record, report } from "./report.ts";
import { grant, put, rangeOf, watchOf } from "./requests.ts";
import {
  CONNECTIONS,
  CONNECTIONS_REMARK,
  FLOOD_CONNECTIONS,
  FLOOD_MS,
  isFull,
  KEYS,
  LEASES,
  WATCHES,
} from "./sizes.ts";

const MIB = 2 ** 20;
const TEST_TIMEOUT_MS = isFull ? 600_000 : 90_000;

/**
 * A renewal is late if it takes more than a third of a default lease. Only a run at full size, which is a benchmark and has the machine to
 * itself, checks this. Every run checks that the probe's lease does not expire.
 */
const KEEP_ALIVE_MS_MAX = 3_000;

function expectBounded(figures: Figures, grownBytesMax: number): void {
  const { residentBytesBefore, residentBytesMax, during } = figures;
  expect(residentBytesMax - residentBytesBefore).toBeLessThan(grownBytesMax);
  expect(during.keepAlive.count).toBeGreaterThan(0);
  if (isFull) expect(during.keepAlive.max).toBeLessThan(KEEP_ALIVE_MS_MAX);
  expect(Object.keys(during.refusals).filter((text) => text !== TOO_MANY)).toEqual([]);
}

const TOO_MANY = "etcdserver: too many requests";
const count = (value: number): string => value.toLocaleString("en");

describe.skipIf(!conclaveServer.present)("overload", () => {
  afterAll(() =>
    report(`${isFull ? "CONCLAVE_SCALE=10 " : ""}npx vitest run test/system/overload`),
  );

  test(
    "at ten times the server's capacity, renewals continue, the leader is stable, and excess requests wait",
    async () => {
      await using run = await OverloadRun.begin({ members: 3 });
      const termsBefore = await run.terms();
      let remark = "";
      const figures = await run.measure(async () => {
        using flood = await PutFlood.start(run.port, FLOOD_CONNECTIONS, 1_000, 100);
        await sleep(FLOOD_MS);
        const { ok, refused } = flood.outcome;
        expect(Object.keys(refused).filter((text) => text !== TOO_MANY)).toEqual([]);
        const perSecond = Math.round(ok / (FLOOD_MS / 1_000));
        remark = `${count(perSecond)} puts/s succeeded, ${count(refused[TOO_MANY] ?? 0)} refused`;
        expect(ok).toBeGreaterThan(1_000);
      });
      record(`${count(FLOOD_CONNECTIONS * 1_000)} concurrent puts, three members`, figures, remark);
      expect(await run.terms()).toEqual(termsBefore);
      expectBounded(figures, 1_024 * MIB);
    },
    TEST_TIMEOUT_MS,
  );

  test(
    "many connections stay open, and each uses little memory",
    async () => {
      await using run = await OverloadRun.begin();
      const connections: RawConnection[] = [];
      const figures = await run.measure(async () => {
        while (connections.length < CONNECTIONS) {
          const opening = Array.from({ length: 100 }, () => RawConnection.open(run.port));
          connections.push(...(await Promise.all(opening)));
        }
        await sleep(2_000);
        expect(connections.filter(({ closed }) => closed)).toHaveLength(0);
      });
      for (const connection of connections) connection[Symbol.dispose]();
      record(`${count(CONNECTIONS)} connections`, figures, CONNECTIONS_REMARK);
      expectBounded(figures, 64 * MIB + CONNECTIONS * 48 * 1024);
    },
    TEST_TIMEOUT_MS,
  );

  test(
    "silent and slow connections are closed in time, and do not delay other clients",
    async () => {
      await using run = await OverloadRun.begin();
      const starts = ["", "PRI * HTTP/2", "GET /version HTTP/1.1\r\nHost: loc"];
      const figures = await run.measure(async () => {
        const silent = Array.from({ length: 300 }, (_, at) =>
          slowClient(run.port, starts[at % 3]!),
        );
        await Promise.all(silent);
      });
      record(
        "300 connections that send nothing, or one byte per second",
        figures,
        "closed by the server",
      );
      expectBounded(figures, 64 * MIB);
    },
    TEST_TIMEOUT_MS,
  );

  test(
    "many watches can be created, and all receive a change",
    async () => {
      await using run = await OverloadRun.begin();
      using caller = await RawCaller.open(run.port);
      let remark = "";
      const figures = await run.measure(async () => {
        let received = 0;
        const streams = 10;
        const watchers = await RawConnection.open(run.port, {
          onData: (_id, payload) => {
            received += payload.length;
          },
        });
        const create = watchOf("watched");
        for (let stream = 0; stream < streams; stream++) {
          const id = watchers.open(Watch.Watch.path);
          for (let at = 0; at < WATCHES / streams; at += 100) {
            watchers.sendMessages(id, ...Array.from({ length: 100 }, () => create));
            await sleep(0);
          }
        }
        await eventually(
          async () => expect(await run.metric(WATCHER_METRIC)).toBe(WATCHES),
          60_000,
        );
        const receivedBefore = received;
        const beganMs = performance.now();
        expect(await caller.call(KV.Put.path, put("watched", 10))).toMatchObject({ status: 0 });
        // Each event is longer than its key, its value and a minimal header.
        await eventually(
          () => expect(received - receivedBefore).toBeGreaterThan(WATCHES * 40),
          60_000,
          5,
        );
        remark = `all notified in ${Math.round(performance.now() - beganMs)} ms`;
        watchers[Symbol.dispose]();
      });
      record(`${count(WATCHES)} watches of one key`, figures, remark);
      await eventually(async () => expect(await run.metric(WATCHER_METRIC)).toBe(0));
      expectBounded(figures, 64 * MIB + WATCHES * 4 * 1024);
    },
    TEST_TIMEOUT_MS,
  );

  test(
    "many leases that expire at once are all revoked, and a renewed lease survives",
    async () => {
      await using run = await OverloadRun.begin();
      using caller = await RawCaller.open(run.port);
      let remark = "";
      const figures = await run.measure(async () => {
        const ids = Array.from({ length: LEASES }, (_, at) => grant(isFull ? 20 : 5, 1_000 + at));
        await callAll(caller, Lease.LeaseGrant.path, ids);
        const grantedMs = performance.now();
        // The probe's own lease remains.
        await eventually(
          async () => expect(await run.metric("conclave_leases")).toBe(1),
          120_000,
          200,
        );
        remark = `revoked ${((performance.now() - grantedMs) / 1_000).toFixed(1)} s after the last grant`;
      });
      record(`${count(LEASES)} leases that expire at once`, figures, remark);
      expectBounded(figures, 128 * MIB + LEASES * 4 * 1024);
    },
    TEST_TIMEOUT_MS,
  );

  test(
    "memory is bounded for clients that never read their responses",
    async () => {
      await using run = await OverloadRun.begin();
      using caller = new ChannelCaller(run.port);
      const values = Array.from({ length: 40 }, (_, at) => put(`large/${at}`, MIB));
      await callAll(caller, KV.Put.path, values, 4);
      const stalled: RawConnection[] = [];
      const figures = await run.measure(async () => {
        for (let at = 0; at < 10; at++) {
          const connection = await RawConnection.open(run.port);
          connection.stopReading();
          stalled.push(connection);
          // Each response is 40 MiB. A connection may leave at most one and a half of them unread.
          const asks = Array.from({ length: 50 }, () =>
            connection.call(KV.Range.path, rangeOf("large/")),
          );
          connection.send(...asks.map(({ bytes }) => bytes));
        }
        await sleep(4_000);
      });
      for (const connection of stalled) connection[Symbol.dispose]();
      record("10 clients that request 20 GB and never read", figures, "");
      expectBounded(figures, 1_024 * MIB);
    },
    TEST_TIMEOUT_MS,
  );

  test(
    "a watcher that never reads costs a cursor, not the events",
    async () => {
      await using run = await OverloadRun.begin();
      using caller = new ChannelCaller(run.port);
      const figures = await run.measure(async () => {
        const stalled: RawConnection[] = [];
        for (let at = 0; at < 50; at++) {
          const connection = await RawConnection.open(run.port, {}, { windowBytes: 2 ** 20 });
          connection.sendMessages(connection.open(Watch.Watch.path), watchOf("seen"));
          await sleep(5);
          connection.stopReading();
          stalled.push(connection);
        }
        await callAll(
          caller,
          KV.Put.path,
          Array.from({ length: 400 }, () => put("seen", MIB / 4)),
          8,
        );
        for (const connection of stalled) connection[Symbol.dispose]();
      });
      record("50 watchers that never read 100 MB each", figures, "");
      // The 100 MB of history is shared. Buffering the events per watcher would take 5 GB.
      expectBounded(figures, 700 * MIB);
    },
    TEST_TIMEOUT_MS,
  );

  test(
    "a connection that resets its streams immediately is closed (CVE-2023-44487)",
    async () => {
      await using run = await OverloadRun.begin();
      let cut = 0;
      const figures = await run.measure(async () => {
        const untilMs = performance.now() + 3_000;
        while (performance.now() < untilMs) {
          const attackers = await Promise.all(
            Array.from({ length: 5 }, () =>
              RawConnection.open(run.port, {
                onGoAway: () => {
                  cut += 1;
                },
              }),
            ),
          );
          while (attackers.some(({ closed }) => !closed)) {
            for (const attacker of attackers.filter(({ closed }) => !closed)) {
              for (let at = 0; at < 400; at++) attacker.reset(attacker.open(Watch.Watch.path));
            }
            await setImmediate();
          }
        }
      });
      record("rapid resets on successive connections", figures, `${count(cut)} closed`);
      expect(cut).toBeGreaterThanOrEqual(5);
      expectBounded(figures, 256 * MIB);
    },
    TEST_TIMEOUT_MS,
  );

  test(
    "concurrent values near the size limit are accepted, and larger ones are refused",
    async () => {
      await using run = await OverloadRun.begin();
      using caller = new ChannelCaller(run.port);
      const bodies = Array.from({ length: isFull ? 1_000 : 150 }, (_, at) =>
        put(`v/${at % 50}`, MIB),
      );
      let remark = "";
      const figures = await run.measure(async () => {
        const beganMs = performance.now();
        await callAll(caller, KV.Put.path, bodies, 20);
        remark = `${Math.round(bodies.length / ((performance.now() - beganMs) / 1_000))} MiB/s`;
        const large = await caller.call(KV.Put.path, put("v/large", 1.6 * MIB));
        expect(large).toMatchObject({ status: 3, text: "etcdserver: request is too large" });
        const key = put("k".repeat(MIB), 1);
        expect(await caller.call(KV.Put.path, key)).toMatchObject({ status: 0 });
      });
      record(`${bodies.length} values of 1 MiB, 20 at once`, figures, remark);
      expectBounded(figures, 1_024 * MIB);
    },
    TEST_TIMEOUT_MS,
  );

  test(
    "ranges over many keys are read in slices, so renewals and writes continue",
    async () => {
      await using run = await OverloadRun.begin();
      using caller = await RawCaller.open(run.port);
      await callAll(caller, KV.Put.path, numberedPuts(KEYS), 2_000);
      let remark = "";
      const figures = await run.measure(async () => {
        const beganMs = performance.now();
        const requests = [
          rangeOf("n/"),
          rangeOf("n/", {
            keysOnly: true,
            sortTarget: SortTarget.MOD,
            sortOrder: SortOrder.DESCEND,
          }),
          rangeOf("n/", { sortTarget: SortTarget.VALUE, limit: 10 }),
          rangeOf("n/", { countOnly: true }),
        ];
        const answers = await Promise.all(
          requests.map((request) => caller.call(KV.Range.path, request)),
        );
        expect(answers.map(({ status }) => status)).toEqual([0, 0, 0, 0]);
        expect(answers[0]!.bytes).toBeGreaterThan(KEYS * 20);
        remark = `completed in ${((performance.now() - beganMs) / 1_000).toFixed(1)} s`;
      });
      record(`4 ranges over ${count(KEYS)} keys, two of them sorted`, figures, remark);
      expectBounded(figures, 256 * MIB + KEYS * 1_024);
    },
    TEST_TIMEOUT_MS,
  );
});

const WATCHER_METRIC = "etcd_debugging_mvcc_watcher_total";

function* numberedPuts(size: number): Iterable<Uint8Array> {
  for (let at = 0; at < size; at++) yield put(`n/${String(at).padStart(8, "0")}`, 16);
}

/** Connects, sends `beginning`, then sends one byte per second. Resolves when the server closes the connection. */
function slowClient(port: number, beginning: string): Promise<void> {
  return new Promise((resolve) => {
    const socket = connect({ port, host: "127.0.0.1" });
    const dripping = setInterval(() => socket.write("x"), 1_000);
    if (beginning !== "") socket.write(beginning);
    else clearInterval(dripping);
    socket.on("error", () => {});
    socket.resume();
    socket.on("close", () => {
      clearInterval(dripping);
      resolve();
    });
  });
}
