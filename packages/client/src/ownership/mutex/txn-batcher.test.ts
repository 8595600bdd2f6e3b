// @module-tag locks
// @module-tag needs/node

import { eventLoopTurn } from "@conclave/rpc";
import { type TxnRequestInit, TxnResponse } from "@conclave/wire";
import { expect, test } from "vitest";
import { ConclaveError } from "../../support/errors/errors.ts";
import { BATCH_MAX, type BatchTransport, TxnBatcher } from "./txn-batcher.ts";

const { signal } = new AbortController();
const part: TxnRequestInit = { success: [] };

/** `sizes` are the parts of each request; 0 for one that was sent alone. */
function rig(errorOf: (size: number) => ConclaveError | null = () => null, isConclave = true) {
  const sizes: number[] = [];
  const call = async (_: unknown, { success = [] }: TxnRequestInit) => {
    sizes.push(success.length);
    const error = errorOf(success.length);
    if (error !== null) throw error;
    const responses = success.map(() => ({ responseTxn: { succeeded: true } }));
    return TxnResponse.decode(
      TxnResponse.encode({ header: { revision: sizes.length }, responses }),
    );
  };
  const atTurnEnd = eventLoopTurn();
  const transport = { call, atTurnEnd, server: { isConclave } } as BatchTransport;
  const batcher = new TxnBatcher(transport);
  const send = (...prefixes: (string | null)[]) =>
    Promise.all(prefixes.map((prefix) => batcher.send(part, prefix, signal)));
  return { sizes, batcher, send };
}

test("concurrent transactions share requests of a limited size, and a single one is not nested", async () => {
  const { sizes, send } = rig();
  await send(...Array.from({ length: 2 * BATCH_MAX + 1 }, () => null));
  expect(sizes).toEqual([BATCH_MAX, BATCH_MAX, 0]);
});

test("transactions from separate callbacks of one turn share a request", async () => {
  const { sizes, send } = rig();
  const inOwnCallback = () => new Promise((resolve) => setImmediate(() => resolve(send(null))));
  await Promise.all([inOwnCallback(), inOwnCallback(), inOwnCallback()]);
  expect(sizes).toEqual([3]);
});

test("transactions on overlapping prefixes get different revisions, in the order of the calls", async () => {
  const responses = await rig().send("a/", "ab/", "a/", "a/b/", "c/", "a/");
  expect(responses.map(({ header }) => header?.revision)).toEqual([1, 1, 2, 3, 3, 4]);
});

test("transactions with different signals do not share a request", async () => {
  const { sizes, batcher } = rig();
  const other = new AbortController().signal;
  await Promise.all([batcher.send(part, null, signal), batcher.send(part, null, other)]);
  expect(sizes).toEqual([0, 0]);
});

test("the parts of a refused request are sent again, one by one", async () => {
  const denied = new ConclaveError("PERMISSION_DENIED", "not-applied", "denied");
  const { sizes, send } = rig((size) => (size > 0 ? denied : null));
  await send(null, null);
  expect(sizes).toEqual([2, 0, 0]);
});

test("a request with an unknown outcome is not repeated", async () => {
  const lost = new ConclaveError("INTERNAL", "unknown", "lost");
  const { sizes, send } = rig(() => lost);
  await expect(send(null, null)).rejects.toBe(lost);
  expect(sizes).toEqual([2]);
});

test("transactions are not nested unless the server is known to be Conclave", async () => {
  const { sizes, send } = rig(undefined, false);
  await send(null, null);
  expect(sizes).toEqual([0, 0]);
});
