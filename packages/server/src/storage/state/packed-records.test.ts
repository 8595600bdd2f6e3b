// @module-tag storage
// @module-tag needs/node
// @module-tag slow

import { type ByteString, systemClock } from "@conclave/base";
import { expect, test, vi } from "vitest";
import { temporaryDirectory } from "../testing/directory-run.ts";
import { LevelStore } from "./level-store.ts";
import { Overlay } from "./overlay.ts";
import { PACKED_BYTES_MAX, PackedRecords } from "./packed-records.ts";

const RECORDS = 20_000;
const SERIES_RECORDS = 500;

const keyAt = (at: number) => `k\xe9${1_000_000 + at}` as ByteString;
/** Empty values, and some that are too large to be packed. */
const valueAt = (at: number) => Buffer.alloc(at % 1_000 === 7 ? PACKED_BYTES_MAX : at % 300, at);

const seriesFrom = (first: number) => ({
  count: SERIES_RECORDS,
  sizeBytes: 20 * SERIES_RECORDS,
  keyAt: (at: number) => keyAt(first + at),
  valueAt: (at: number) => Buffer.from(`${at}`.padEnd(11)),
});

function openStore(
  directory: string,
  hasMemory = false,
  limitGarbage = () => {},
): Promise<LevelStore> {
  const onFatal = (error: Error): never => {
    throw error;
  };
  const memory = { overlayBytesMax: 10_000, hasMemoryFor: () => hasMemory, limitGarbage };
  return LevelStore.open(directory, { clock: systemClock(), onFatal, ...memory });
}

test.each([
  { how: "in pieces", hasMemory: false },
  { how: "as one batch", hasMemory: true },
])(
  "condensed records read the same before, during and after a write $how",
  async ({ hasMemory }) => {
    const piecewise = vi.spyOn(Overlay.prototype, "changes");
    const push = vi.spyOn(PackedRecords.prototype, "push");
    const directory = await temporaryDirectory();
    const limitGarbage = vi.fn();
    const store = await openStore(directory, hasMemory, limitGarbage);
    const expected = new Map<ByteString, Buffer | undefined>();
    const write = (key: ByteString, value?: Buffer): void => {
      if (value === undefined) store.delete(key);
      else store.put(key, value);
      expected.set(key, value);
    };
    const differences = (from: LevelStore) =>
      [...expected].filter(([key, value]) => {
        const found = from.get(key);
        return found === undefined ? value !== undefined : !value?.equals(found);
      });
    const writeSeries = (first: number): void => {
      const series = seriesFrom(first);
      expect([store.maybePutSeries(series), store.maybePutSeries(series)]).toEqual([true, false]);
      for (let at = 0; at < series.count; at += 1)
        expected.set(series.keyAt(at), series.valueAt(at));
      write(series.keyAt(1));
      write(series.keyAt(2), valueAt(first + 9));
    };
    for (let at = 0; at < RECORDS; at += 1) {
      if (at % (RECORDS / 2) === 0) {
        writeSeries(at);
        at += SERIES_RECORDS;
      }
      write(keyAt(at), valueAt(at));
      if (at % 500 === 1) write(keyAt(at - 1));
      if (at % 500 === 2) write(keyAt(at), valueAt(at + 1));
      if (at % 500 === 3) write(`c${at}` as ByteString, valueAt(at));
    }
    expected.set(keyAt(RECORDS), undefined);
    expect(push.mock.calls.length).toBeGreaterThan(0.9 * RECORDS);
    push.mockRestore();
    expect(differences(store)).toEqual([]);
    store.seal(1);
    const written = store.sync();
    expect(differences(store)).toEqual([]);
    await written;
    expect(piecewise.mock.calls.length === 0).toBe(hasMemory);
    expect(limitGarbage.mock.calls.length === 0).toBe(hasMemory);
    piecewise.mockRestore();
    await store.close();
    const reopened = await openStore(directory);
    expect([reopened.appliedIndex, differences(reopened)]).toEqual([1, []]);
    await reopened.close();
  },
);

test("a series in a small write is declined", async () => {
  const store = await openStore(await temporaryDirectory());
  expect(store.maybePutSeries({ ...seriesFrom(0), count: 10, sizeBytes: 200 })).toBe(false);
  expect(store.get(keyAt(0))).toBeUndefined();
  await store.close();
});
