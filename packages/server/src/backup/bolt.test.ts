// @module-tag backup
// @module-tag needs/node

import { createHash } from "node:crypto";
import { nextBelow, type Prng, seededPrng } from "@conclave/base";
import { testSeed, testSeeds } from "@conclave/base/testing";
import { describe, expect, test } from "vitest";
import { recordsOf } from "./backup-reader.ts";
import { BoltReader } from "./bolt-reader.ts";
import { BoltWriter, KEY_BYTES_MAX, PAGE_BYTES, pagesFor } from "./bolt-writer.ts";
import { SnapshotDamage } from "./snapshot-damage.ts";

type Records = readonly (readonly [key: string, value: Buffer])[];

function write(buckets: Readonly<Record<string, Records>>, nodeBytes = 64 * 1024): Buffer {
  const chunks: Uint8Array[] = [];
  const sizes = Object.values(buckets).map((records) => ({
    records: records.length,
    bytes: records.reduce((sum, [key, value]) => sum + key.length + value.length, 0),
    keyBytesMax: records.reduce((most, [key]) => Math.max(most, key.length), 0),
  }));
  const pages = sizes.reduce((sum, size) => sum + pagesFor(size, nodeBytes), 0);
  const writer = new BoltWriter({ pages, write: (bytes) => chunks.push(bytes), nodeBytes });
  for (const [name, records] of Object.entries(buckets)) {
    writer.beginBucket(name);
    for (const [key, value] of records) writer.put(Buffer.from(key, "latin1"), value);
    writer.endBucket();
  }
  chunks.push(...writer.end());
  const file = Buffer.concat(chunks);
  expect(file.length).toBe(writer.sizeBytes);
  return file;
}

function readerOf(file: Buffer): BoltReader {
  const read = (offset: number, length: number) => {
    expect(offset + length).toBeLessThanOrEqual(file.length);
    return file.subarray(offset, offset + length);
  };
  return new BoltReader({ sizeBytes: file.length, read });
}

/** Names, counts and a hash: comparing millions of bytes one by one takes minutes. */
function digestOf(buckets: Readonly<Record<string, Records>>) {
  return Object.entries(buckets).map(([name, records]) => {
    const hash = createHash("sha256");
    for (const [key, value] of records) hash.update(`${key} ${value.length} `).update(value);
    return { name, records: records.length, hash: hash.digest("hex") };
  });
}

function readAll(file: Buffer): Record<string, Records> {
  const reader = readerOf(file);
  const buckets = reader.buckets.map((name) => {
    const records = [...recordsOf(reader, name)];
    return [name, records.map(([key, value]) => [key.toString("latin1"), value] as const)];
  });
  reader.checkRest();
  return Object.fromEntries(buckets);
}

/** Keys of equal length, so that they sort by number. */
function numbered(count: number, valueBytes: (at: number) => number): Records {
  return Array.from({ length: count }, (_, at) => {
    return [`key-${String(at).padStart(8, "0")}`, Buffer.alloc(valueBytes(at), at)];
  });
}

describe("a written file reads back", () => {
  test.each([
    { what: "an empty bucket", records: [] },
    { what: "a small bucket, inside the root", records: numbered(3, () => 10) },
    { what: "one value of many pages", records: numbered(1, () => 10 * PAGE_BYTES + 1) },
    { what: "values around the size of a page", records: numbered(200, (at) => 3_996 + at) },
    ...[1, 2, 3, 4, 5, 8, 9, 33].map((count) => ({
      what: `${count} keys of the maximum length`,
      records: numbered(count, () => KEY_BYTES_MAX).map(
        ([key, value]) => [key.padEnd(KEY_BYTES_MAX), value] as const,
      ),
    })),
    { what: "a tree of two levels", records: numbered(20_000, () => 20) },
  ])("$what", ({ records }) => {
    const buckets = { alone: records, more: numbered(2, () => 1) };
    expect(digestOf(readAll(write(buckets)))).toEqual(digestOf(buckets));
  });

  test("a tree of many levels", () => {
    const records = numbered(2_000, () => 1).map(
      ([key, value]) => [key.padEnd(512), value] as const,
    );
    expect(digestOf(readAll(write({ key: records }, 2_112)))).toEqual(digestOf({ key: records }));
  });

  test.each(testSeeds(1, 30))("random buckets, seed %i", (seed) => {
    const prng = seededPrng(seed);
    const buckets = Object.fromEntries(
      ["a", "key", "z"].map((name) => [name, randomRecords(prng)] as const),
    );
    const file = write(buckets, 2_112 + nextBelow(prng, 5_000));
    expect(digestOf(readAll(file))).toEqual(digestOf(buckets));
  });
});

function randomRecords(prng: Prng): Records {
  const most = 1 + 10 ** nextBelow(prng, 4);
  const sizeMax = 1 + 10 ** nextBelow(prng, most > 100 ? 3 : 5);
  return numbered(nextBelow(prng, most), () => nextBelow(prng, sizeMax));
}

test("padding takes less than a tenth of a large file, for any value sizes", () => {
  for (const valueBytes of [1, 256, 2_100, 4_097]) {
    const records = numbered(Math.ceil(3_000_000 / (valueBytes + 28)), () => valueBytes);
    const content = records.length * (12 + valueBytes + 16);
    expect(write({ key: records }).length / content).toBeLessThan(1.1);
  }
});

describe("a damaged file", () => {
  const file = write({ key: numbered(300, () => 40), meta: numbered(3, () => 8) }, 2_112);

  test.each([0, 1, 79, 4_096, PAGE_BYTES * 3 + 17, file.length - 1])(
    "is refused when truncated after %i bytes",
    (length) => {
      expect(() => readAll(file.subarray(0, length))).toThrow(SnapshotDamage);
    },
  );

  test("is refused or read to its end, whichever byte is corrupt", () => {
    const prng = seededPrng(testSeed(1));
    for (let round = 0; round < 300; round += 1) {
      const damaged = Buffer.from(file);
      damaged[nextBelow(prng, file.length)]! ^= 1 << nextBelow(prng, 8);
      try {
        readAll(damaged);
      } catch (error) {
        expect(error).toBeInstanceOf(SnapshotDamage);
      }
    }
  });

  test("is read from its second meta page when the first is corrupt", () => {
    const damaged = Buffer.from(file);
    damaged[20]! ^= 1;
    expect(digestOf(readAll(damaged))).toEqual(digestOf(readAll(file)));
  });

  test("is refused when a tree refers to one page twice", () => {
    const damaged = Buffer.from(file);
    const reader = readerOf(file);
    expect(reader.buckets).toEqual(["key", "meta"]);
    // Make the second element of the branch point to the same leaf as the first.
    const branch = findPage(file, 1);
    damaged.copyWithin(branch + 16 + 16 + 8, branch + 16 + 8, branch + 16 + 16);
    expect(() => readAll(damaged)).toThrow("used twice");
  });
});

function findPage(file: Buffer, type: number): number {
  for (let at = 2 * PAGE_BYTES; at < file.length; at += PAGE_BYTES) {
    if (file.readUInt32LE(at) === at / PAGE_BYTES && file.readUInt16LE(at + 8) === type) return at;
  }
  throw new Error(`no page of type ${type}`);
}
