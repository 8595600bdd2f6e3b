// @module-tag storage
// @module-tag needs/node

import { type ByteString, systemClock } from "@conclave/base";
import { membershipOf } from "@conclave/raft";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../testing/directory-run.ts";
import { LevelStore } from "./level-store.ts";
import { StateInstall } from "./state-install.ts";

const KIB = 1024;

async function installOnLevel(overlayBytesMax: number) {
  const store = await LevelStore.open(await temporaryDirectory(), {
    clock: systemClock(),
    onFatal: (error) => {
      throw error;
    },
    overlayBytesMax,
  });
  const mark = { index: 9, term: 1, membership: membershipOf([1n], []) };
  return new StateInstall(mark, store, {
    onCommit: async () => {},
    onAbort: async () => {},
  });
}

test.each([
  { size: "small", valueBytes: 100, records: 5_000 },
  { size: "large", valueBytes: 40 * KIB, records: 100 },
  { size: "larger than the limit", valueBytes: 300 * KIB, records: 5 },
])("an install of $size records resumes each time its store has been full", async (example) => {
  const install = await installOnLevel(256 * KIB);
  let waits = 0;
  for (let at = 0; at < example.records; at += 1) {
    install.put(`k${at}` as ByteString, Buffer.alloc(example.valueBytes, at));
    if (!install.isFull) continue;
    waits += 1;
    await new Promise<void>((resolve) => install.whenBelowLimit(resolve));
  }
  expect(waits).toBeGreaterThan(1);
  await install.commit();
});
