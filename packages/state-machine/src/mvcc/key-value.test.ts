// @module-tag kv
// @module-tag needs/node

import { type ByteString, byteStringOf, nextBelow, nextUint64, seededPrng } from "@conclave/base";
import { testSeed } from "@conclave/base/testing";
import { KeyValue } from "@conclave/wire";
import { expect, test } from "vitest";
import { encodeKeyValue, encodeTombstone, isSurelyOfRevision, KeyValueView } from "./key-value.ts";

const COUNTS = [1, 127, 128, 2 ** 31 - 1, 2 ** 31, 2 ** 32, 2 ** 35 + 7, Number.MAX_SAFE_INTEGER];

test("hand-encoded pairs match the generated codec, and can be read back", () => {
  const prng = seededPrng(testSeed(11));
  const count = () => COUNTS[nextBelow(prng, COUNTS.length)]!;
  for (let i = 0; i < 2_000; i += 1) {
    const key = Uint8Array.from({ length: 1 + nextBelow(prng, 200) }, () => nextBelow(prng, 256));
    const value = Uint8Array.from({ length: nextBelow(prng, 200) }, () => nextBelow(prng, 256));
    const lease = nextBelow(prng, 3) === 0 ? 0n : BigInt.asIntN(64, nextUint64(prng));
    const [createRevision, modRevision, version] = [count(), count(), count()];
    const source = Buffer.concat([Buffer.from("before"), value, Buffer.from("after")]);
    const end = 6 + value.length;
    const text = byteStringOf(key);
    const pair = encodeKeyValue(text, createRevision, modRevision, version, source, 6, end, lease);
    const want = { key, createRevision, modRevision, version, value, lease };
    expect(Buffer.from(KeyValue.encode(want)).equals(pair)).toBe(true);
    const view = new KeyValueView().read(pair);
    expect(view).toMatchObject({ createRevision, modRevision, version, lease, isTombstone: false });
    expect([view.key(), Buffer.compare(view.value(), value)]).toEqual([text, 0]);
    const tombstone = encodeTombstone(text, modRevision);
    expect(Buffer.from(KeyValue.encode({ key, modRevision })).equals(tombstone)).toBe(true);
    expect(new KeyValueView().read(tombstone).isTombstone).toBe(true);
  }
});

test.each([2, 127, 128, 2 ** 31, 2 ** 52 + 1])(
  "the mod revision %d is recognized without decoding",
  (revision) => {
    const pair = encodeKeyValue(
      "key" as ByteString,
      revision - 1,
      revision,
      2,
      Buffer.from("v"),
      0,
      1,
      7n,
    );
    const source = Buffer.concat([Buffer.from("before"), pair]);
    const answers = [-1, 0, 1].map((step) => isSurelyOfRevision(source, 6, revision + step));
    expect(answers).toEqual([false, true, false]);
  },
);
