import { nextBelow, nextChance, seededPrng, systemClock } from "@conclave/base";
import { testSeeds } from "@conclave/base/testing";
import { META } from "@conclave/state-machine";
import { expect, test } from "vitest";
import { LevelStore } from "../storage/state/level-store.ts";
import { temporaryDirectory } from "../storage/testing/directory-run.ts";
import type { StateSource } from "./etcd-file.ts";
import { openTableState } from "./table-state.ts";

async function contentOf(source: StateSource): Promise<string[]> {
  const lines = [`${source.get(META.applied)} ${source.get(META.compact)}`];
  for await (const chunk of source.scan("b", "\xff")) {
    for (const [key, value] of chunk) lines.push(`${key} ${Buffer.from(value)}`);
  }
  return lines;
}

test.each(testSeeds(1, 4))(
  "held tables match a snapshot of the same moment, regardless of later writes (seed %i)",
  async (seed) => {
    const prng = seededPrng(seed);
    const onFatal = (error: Error) => {
      throw error;
    };
    const options = { clock: systemClock(), onFatal, flushBytes: 20_000 };
    const store = await LevelStore.open(await temporaryDirectory(), options);
    let index = 0;
    const writeSome = (): void => {
      for (let nth = 0; nth < 500; nth += 1) {
        const key = `${"cdk"[nextBelow(prng, 3)]}${nextBelow(prng, 1_000)}`;
        if (nextChance(prng, 0.3)) store.delete(key);
        else store.put(key, Buffer.from("x".repeat(nextBelow(prng, 200))));
        index += 1;
        store.put(META.applied, Buffer.from(`applied ${index}`));
        store.seal(index);
      }
    };
    for (let round = 0; round < 5; round += 1) {
      writeSome();
      const taking = [store.snapshotTables(), store.snapshot()] as const;
      writeSome();
      const [tables, snapshot] = await Promise.all(taking);
      writeSome();
      await store.sync();
      await store.compactRange("", "\xff");
      expect(await contentOf(await openTableState(tables!))).toEqual(await contentOf(snapshot));
      await tables!.release();
      await snapshot.close();
    }
    await store.close();
  },
);
