// @module-tag limits
// @module-tag needs/cores

import { randomBytes } from "node:crypto";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { KV, Lease, SortOrder, SortTarget } from "@conclave/wire";
import { expect, onTestFinished, test } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { conclaveServer, missingOf } from "../../support/tools.ts";
import { untilStored } from "./large-responses.ts";
import { LimitedRun } from "./limited-run.ts";
import { grantAll, leaseAt, putAll } from "./populations.ts";
import { prefixOf, refusalsOf, type Seen, watchPrevious } from "./watch-previous.ts";

const missing = missingOf([conclaveServer]);
const limitTest = (title: string, body: (run: LimitedRun) => Promise<void>): void =>
  test.skipIf(missing !== "")(`at 512 MiB, ${title}${missing}`, { timeout: 600_000 }, async () => {
    await using run = await LimitedRun.start(512);
    await body(run);
  });

const KEYS_MAX = 104_857;
/** With their keys and revisions, 16 such values are just within 16 MiB. */
const VALUE = randomBytes(2 ** 20 - 200);
/** The pause of one very large write is documented, and has no limit. */
const ONE_LARGE_WRITE = Number.POSITIVE_INFINITY;
/** Long enough for requests to reach the socket of a suspended member. */
const SEND_MS = 200;

const keyAt = (name: string, at: number): Buffer => Buffer.from(`${name}/${1_000_000 + at}`);
const putValues = (run: LimitedRun, name: string, count: number): Promise<void> =>
  run.send(KV.Put, count, (at) => ({ key: keyAt(name, at), value: VALUE }), 4);
const deleteAll = (run: LimitedRun, name: string): Promise<void> =>
  run.send(KV.DeleteRange, 1, () => prefixOf(name));
const sortOf = (name: string) => ({
  ...prefixOf(name),
  sortTarget: SortTarget.VALUE,
  sortOrder: SortOrder.ASCEND,
});
const copiesOf = (name: string, count: number) => ({
  success: Array.from({ length: count }, (_, at) => ({
    requestPut: { key: keyAt(name, at), ignoreValue: true },
  })),
});

limitTest("a write and a lease have 104,857 keys, and no more", async (run) => {
  await grantAll(run, 1);
  const putAt = (at: number) => ({ key: keyAt("app", at), lease: leaseAt(0) });
  await putAll(run, KEYS_MAX - 1, putAt);
  const success = [KEYS_MAX - 1, KEYS_MAX].map((at) => ({ requestPut: putAt(at) }));
  const isFull = /lease.*--max-request-keys \(104857\).*another lease/;
  await expect(run.send(KV.Txn, 1, () => ({ success }))).rejects.toThrow(isFull);
  await run.send(KV.Put, 1, () => putAt(KEYS_MAX - 1));
  await expect(run.send(KV.Put, 1, () => putAt(KEYS_MAX))).rejects.toThrow(isFull);
  const key = keyAt("app", KEYS_MAX);
  await run.send(KV.Put, 1, () => ({ key }));
  await expect(deleteAll(run, "app")).rejects.toThrow(/--max-request-keys \(104857\).*split/);
  await run.send(KV.DeleteRange, 1, () => ({ key }));
  await run.phase("delete", () => deleteAll(run, "app"), ONE_LARGE_WRITE);
});

limitTest("a transaction copies 16 MiB, and no more", async (run) => {
  await putValues(run, "app", 17);
  const copy = (count: number) => run.send(KV.Txn, 1, () => copiesOf("app", count));
  await expect(copy(17)).rejects.toThrow(/ignore_value.*vs\. 16777216\).*split/);
  await run.phase("copy", () => copy(16));
});

limitTest("a burst of copies of a value that is still being written is served", async (run) => {
  const key = Buffer.from("key");
  await run.send(KV.Put, 1, () => ({ key }));
  // Small requests would pass the large one on the connection, and then copy the empty value.
  await run.member.signal("SIGSTOP");
  const written = run.send(KV.Put, 1, () => ({ key, value: VALUE }));
  await sleep(SEND_MS);
  const copied = run.send(KV.Put, 400, () => ({ key, ignoreValue: true }));
  await sleep(SEND_MS);
  await run.member.signal("SIGCONT");
  // On a slow disk, the last ones may time out.
  await run.phase("copies", () => Promise.all([written, copied]).catch(() => untilStored(run)));
});

limitTest("a sort and the events of a revision have 32 MiB, and no more", async (run) => {
  await putValues(run, "within", 32);
  await putValues(run, "beyond", 33);
  const sort = (name: string) => run.send(KV.Range, 1, () => ({ ...sortOf(name), limit: 1 }));
  await run.phase("sort", () => sort("within"));
  await expect(sort("beyond")).rejects.toThrow(/--max-buffer-bytes \(33554432\).*smaller range/);
  const deleteWatched = async (name: string): Promise<string[]> => {
    const watchers = [await watchPrevious(run, name), await watchPrevious(run, name, "HTTP")];
    await run.phase(name, () => deleteAll(run, name));
    return refusalsOf(run, watchers, 32 * VALUE.length);
  };
  expect(await deleteWatched("within")).toEqual([]);
  const refusal = expect.stringMatching(/--max-buffer-bytes.*vs\. 33554432\).*without prev_kv/);
  expect(await deleteWatched("beyond")).toEqual([refusal, refusal]);
});

limitTest("watchers that read do not wait for 100 that hang", async (run) => {
  const body = JSON.stringify({ create_request: { key: btoa("app/"), range_end: btoa("app0") } });
  const requests = [
    "GET /v3/text/watch?prefix=app/ HTTP/1.1\r\nhost: 127.0.0.1\r\n\r\n",
    `POST /v3/watch HTTP/1.1\r\nhost: 127.0.0.1\r\ncontent-length: ${body.length}\r\n\r\n${body}`,
  ];
  for (let count = 0; count < 100; count += 1) {
    const socket = connect(run.member.settings.clientPort, "127.0.0.1").on("error", () => {});
    onTestFinished(() => void socket.destroy());
    socket.write(requests[count % 2]!);
    await new Promise((resolve) => socket.once("readable", resolve));
  }
  const overGrpc = await watchPrevious(run, "app");
  const overHttp = await watchPrevious(run, "app", "HTTP");
  for (let at = 0; at < 8; at += 1) {
    const putAndReceive = async (): Promise<void> => {
      await run.send(KV.Put, 1, () => ({ key: keyAt("app", at), value: VALUE }));
      const storedMs = performance.now();
      const received = (watcher: Seen) => refusalsOf(run, [watcher], (at + 1) * VALUE.length);
      expect(await received(overGrpc)).toEqual([]);
      // A client that hangs keeps its share of the response budget for this long.
      expect(performance.now() - storedMs).toBeLessThan(5_000);
      expect(await received(overHttp)).toEqual([]);
    };
    await run.phase(`put ${at}`, putAndReceive);
  }
});

/** Writes that are in progress when the alarm is raised get its error. */
const FULL = /--max-index-bytes|database space exceeded/;
const fillReserve = (run: LimitedRun): Promise<void> =>
  putAll(run, KEYS_MAX, (at) => ({ key: keyAt("reserve", at), lease: leaseAt(1) }));

limitTest(
  "a million small keys fit, and the history of long leased keys is bounded",
  async (run) => {
    await grantAll(run, 2);
    const smallAt = (at: number) => ({ key: keyAt("small".padEnd(29, "-"), at) });
    await run.phase("a million keys", () => putAll(run, 1_000_000, smallAt), ONE_LARGE_WRITE);
    const longAt = (at: number) => Buffer.from(`lock/${at}/`.padEnd(100_000, "-"));
    const cycleAt = (at: number) => ({
      success: [
        { requestPut: { key: longAt(at + 1), lease: leaseAt(0) } },
        { requestDeleteRange: { key: longAt(at) } },
      ],
    });
    const churn = () => expect(run.send(KV.Txn, 100_000, cycleAt, 4)).rejects.toThrow(FULL);
    await run.phase("history", churn, ONE_LARGE_WRITE);
    const fill = async (): Promise<void> => {
      await eventually(() => run.send(KV.Txn, 1, () => cycleAt(-2)), 120_000);
      await expect(fillReserve(run)).rejects.toThrow(FULL);
    };
    await run.phase("reserve", fill, ONE_LARGE_WRITE);
  },
);

limitTest(
  "all limits are reached at once, beside a full index, reserve and history",
  async (run) => {
    await grantAll(run, 2);
    // The events of each delete are just within their limit.
    const value = randomBytes(220);
    await putAll(run, KEYS_MAX, (at) => ({ key: keyAt("app/plain", at), value }));
    await putAll(run, KEYS_MAX, (at) => ({
      key: keyAt("app/lease", at),
      value,
      lease: leaseAt(0),
    }));
    await putValues(run, "large", 32);
    const fill = () => putAll(run, 5_000_000, (at) => ({ key: keyAt("fill", at) }));
    await run.phase(
      "fill",
      async () => {
        await run.send(KV.Txn, 4, () => copiesOf("large", 16), 1);
        await expect(fill()).rejects.toThrow("--max-index-bytes");
        // Nearly all of the reserve. The alarm would keep the history from growing.
        await putAll(run, 30_000, (at) => ({ key: keyAt("reserve", at), lease: leaseAt(1) }));
      },
      ONE_LARGE_WRITE,
    );
    const watchers = [await watchPrevious(run, "app"), await watchPrevious(run, "app", "HTTP")];
    const others = [await watchPrevious(run, "app/plain"), await watchPrevious(run, "app/lease")];
    const bytesMin = KEYS_MAX * (value.length + 50);
    const all = async (): Promise<void> => {
      await Promise.all([
        run.send(KV.Range, 2, () => ({ ...sortOf("large"), limit: 1 })),
        deleteAll(run, "app/plain"),
        run.send(Lease.LeaseRevoke, 1, () => ({ ID: leaseAt(0) })),
      ]);
      expect(await refusalsOf(run, watchers, 2 * bytesMin)).toEqual([]);
      expect(await refusalsOf(run, others, bytesMin)).toEqual([]);
    };
    const small = { ...sortOf("fill"), rangeEnd: keyAt("fill", 900_000), limit: 1 };
    await run.phase("sort of small values", () => run.send(KV.Range, 2, () => small));
    const lockAt = (at: number) => Buffer.from(`lock/${at}/`.padEnd(10_000, "-"));
    const handOver = (at: number) => ({
      success: [
        { requestPut: { key: lockAt(at + 1), lease: leaseAt(1) } },
        { requestDeleteRange: { key: lockAt(at) } },
      ],
    });
    const withHistory = async (): Promise<void> => {
      await expect(run.send(KV.Txn, 100_000, handOver, 16)).rejects.toThrow("--max-index-bytes");
      await all();
    };
    await run.phase("deletes", withHistory, ONE_LARGE_WRITE);
    await run.member.kill();
    await run.phase("start", () => run.restart(), ONE_LARGE_WRITE);
  },
);

limitTest("a write deletes 12.8 MiB of long keys from a full index, and no more", async (run) => {
  const longAt = (at: number) => Buffer.from(`app/${1_000_000 + at}`.padEnd(1024, "-"));
  const fill = () => putAll(run, KEYS_MAX, (at) => ({ key: longAt(at) }));
  const isFull = () => expect(fill()).rejects.toThrow("--max-index-bytes");
  await run.phase("fill", isFull, ONE_LARGE_WRITE);
  const deleteFirst = (count: number) =>
    run.send(KV.DeleteRange, 1, () => ({ key: longAt(0), rangeEnd: longAt(count) }));
  const countMax = Math.floor(KEYS_MAX / 8);
  await expect(deleteFirst(countMax + 1)).rejects.toThrow("--max-request-keys");
  const watcher = await watchPrevious(run, "app");
  const deleteInTurn = async (): Promise<void> => {
    for (const nth of [1, 2, 3, 4]) await eventually(() => deleteFirst(nth * countMax), 120_000);
    // Each event has the key twice.
    expect(await refusalsOf(run, [watcher], 4 * countMax * 2 * 1024)).toEqual([]);
  };
  await run.phase("deletes", deleteInTurn, ONE_LARGE_WRITE);
});
