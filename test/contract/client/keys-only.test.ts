// @module-tag kv
// @module-tag needs/node
// @module-tag needs/servers

/** etcd 3.7 omits the lease from a read of keys only (https://github.com/etcd-io/etcd/issues/22209). */
import { KV } from "@conclave/wire";
import { expect, test } from "vitest";
import type { ClosableCaller } from "../../../packages/client/src/etcd/transport/transport.ts";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { eventually } from "../../support/eventually.ts";

/** Removes the lease from every pair without a value. Requires: no stored value with a lease is empty. */
function withoutLeases(path: string, bytes: Uint8Array): Uint8Array {
  const strip = (range: { readonly kvs: readonly { readonly value: Uint8Array }[] } | null) => {
    for (const pair of range?.kvs ?? [])
      if (pair.value.length === 0) Object.assign(pair, { lease: 0n });
  };
  if (path === KV.Range.path) {
    const response = KV.Range.response.decode(bytes);
    strip(response);
    return KV.Range.response.encode(response);
  }
  if (path !== KV.Txn.path) return bytes;
  const response = KV.Txn.response.decode(bytes);
  for (const { responseRange } of response.responses) strip(responseRange ?? null);
  return KV.Txn.response.encode(response);
}

const omittingLeases = (channel: ClosableCaller): ClosableCaller => ({
  unary: (path, request, options, callback) =>
    channel.unary(path, request, options, (status, bytes) =>
      callback(status, bytes && withoutLeases(path, bytes)),
    ),
  stream: (...call) => channel.stream(...call),
  close: () => channel.close(),
});

describeEachServer(
  "if reads of keys only omit the lease",
  (server) => {
    const clients = clientsOf(server);

    test("a lock request waits for the holder", async () => {
      const { client } = await clients.connectThrough(omittingLeases);
      const holder = await clients.connect();
      const first = await holder.locks.acquire("l");
      expect(await client.locks.try("l")).toBeNull();
      let isGranted = false;
      const second = client.locks.acquire("l").then(() => {
        isGranted = true;
      });
      await eventually(async () => expect(await client.kv.count("l/")).toBe(2));
      await client.kv.put("state", ""); // Its response follows that of the creation.
      expect(isGranted).toBe(false);
      await first.release();
      await second;
    });

    test("a leader steps down for a candidate with a higher priority", async () => {
      const { client } = await clients.connectThrough(omittingLeases);
      const other = await clients.connect();
      const isLeading = Promise.withResolvers<void>();
      const stop = new AbortController();
      const leading = client.election("e", { value: "a" }).lead(
        (term) => {
          isLeading.resolve();
          return term.until();
        },
        { settle: 1, signal: stop.signal },
      );
      await isLeading.promise;
      await using term = await other.election("e", { value: "b", priority: 1 }).campaign();
      term.assert();
      stop.abort();
      await leading;
    });
  },
  { sizes: [1] },
);
