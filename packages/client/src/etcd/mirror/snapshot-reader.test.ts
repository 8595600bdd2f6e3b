// @module-tag watch
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import type { RangeRequest } from "@conclave/wire";
import { expect, test } from "vitest";
import { ConclaveError, type ErrorCode } from "../../support/errors/errors.ts";
import { ActiveClock } from "../../support/runtime/active-clock.ts";
import type { Transport } from "../transport/transport.ts";
import { SnapshotReader } from "./snapshot-reader.ts";

interface Page {
  readonly key: string;
  readonly more: boolean;
  readonly id?: bigint;
  /** Default 1. etcd sends 0. */
  readonly identity?: bigint;
  readonly modRevision?: number;
}
type Response = ErrorCode | Page;

const { signal } = new AbortController();

/** Each page has one key. A request is recorded as `key@revision limit`. */
function readerOf(...responses: Response[]) {
  const requests: string[] = [];
  const call = async (_: unknown, { key, revision = 0, limit }: RangeRequest) => {
    requests.push(`${Buffer.from(key).toString().replace("\0", "+")}@${revision} ${limit}`);
    const response = responses.shift()!;
    if (typeof response === "string") throw new ConclaveError(response, "not-applied", "failed");
    const { id = 1n, identity = 1n, modRevision = 5 } = response;
    const header = { revision: 7, clusterId: id, clusterIdentity: identity };
    const kvs = [{ key: Buffer.from(response.key), value: Buffer.alloc(10_000), modRevision }];
    return { header, kvs, more: response.more };
  };
  const activeClock = new ActiveClock(new VirtualClock(), 5_000);
  const parts = { call, activeClock, timeoutMs: 5_000 };
  const transport = parts as unknown as Transport;
  const reader = new SnapshotReader(transport, {
    key: Buffer.from("a"),
    rangeEnd: Buffer.from("z"),
  });
  const read = async () => (await reader.read(signal)).pairs.map(({ key }) => String(key));
  return { read, requests };
}

test("after a timeout, it continues with a smaller page, and grows again when pages are quick", async () => {
  const [b, c, d] = [
    { key: "b", more: true },
    { key: "c", more: true },
    { key: "d", more: false },
  ];
  const { read, requests } = readerOf(b, "TIMEOUT", c, d);
  await expect(read()).rejects.toMatchObject({ code: "TIMEOUT" });
  expect(await read()).toEqual(["b", "c", "d"]);
  expect(requests).toEqual(["a@0 1000", "b+@7 1000", "b+@7 250", "c+@7 1000"]);
});

test("it drops its pages if another cluster answers after an outage", async () => {
  const other = { key: "c", more: false, id: 2n };
  const { read, requests } = readerOf({ key: "b", more: true }, "UNAVAILABLE", other, other);
  await expect(read()).rejects.toMatchObject({ code: "UNAVAILABLE" });
  expect(await read()).toEqual(["c"]);
  expect(requests.at(-1)).toBe("a@0 1000");
});

test.for([
  { history: "the same", modRevision: 5, keys: ["b", "c"] },
  { history: "another", modRevision: 2, keys: ["d"] },
])("after an outage of etcd with $history history, it returns $keys", async (it) => {
  const etcd = { identity: 0n, more: false };
  const { read } = readerOf(
    { ...etcd, key: "b", more: true },
    "UNAVAILABLE",
    { ...etcd, key: "c", modRevision: 6 },
    { ...etcd, key: "b", modRevision: it.modRevision },
    { ...etcd, key: "d" },
  );
  await expect(read()).rejects.toMatchObject({ code: "UNAVAILABLE" });
  expect(await read()).toEqual(it.keys);
});

test("it divides a page that is too large, and fails only if one pair is", async () => {
  const { read, requests } = readerOf(...Array<Response>(6).fill("TOO_LARGE"));
  await expect(read()).rejects.toMatchObject({ code: "TOO_LARGE" });
  expect(requests).toEqual([1_000, 250, 63, 16, 4, 1].map((limit) => `a@0 ${limit}`));
});
