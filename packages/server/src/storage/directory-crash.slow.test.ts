// @module-tag storage
// @module-tag needs/cpu

import { type ByteString, nextBelow, nextChance, type Prng, seededPrng } from "@conclave/base";
import { printReplayOnFailure, testSeeds } from "@conclave/base/testing";
import { afterAll, describe, expect, test } from "vitest";
import { type CrashMode, DiskImage } from "./disk/disk-image.ts";
import { systemError } from "./disk/memory-disk.ts";
import type { MemberStorage } from "./recovery.ts";
import {
  DirectoryRun,
  type DirectoryTrace,
  openDirectory,
  printCounts,
  stateKey,
  stateValue,
} from "./testing/directory-run.ts";
import type { LogContent } from "./testing/wal-fixture.ts";

const MODES: readonly CrashMode[] = ["nothing", "everything", "some", "torn-sectors", "no-names"];
const SEEDS = 2;
/** Crash images of all seeds together. */
let images = 0;

/** Where in a trace the power was cut, and how. */
interface Cut {
  readonly trace: DirectoryTrace;
  readonly at: number;
  readonly where: string;
}

function lastIndexOf({ entries, floor }: Pick<LogContent, "entries" | "floor">): number {
  return entries.at(-1)?.index ?? floor?.index ?? 0;
}

/** Whether a recovered log matches the model, ignoring entries that the state covers. */
function isSameLog(found: LogContent, wanted: LogContent): boolean {
  if (lastIndexOf(found) !== lastIndexOf(wanted)) return false;
  const above = Math.max(found.floor?.index ?? 0, wanted.floor?.index ?? 0);
  const textOf = ({ entries }: LogContent): string =>
    entries
      .filter(({ index }) => index > above)
      .map(({ term, index, data }) => `${term} ${index} ${data}`)
      .join("\n");
  return textOf(found) === textOf(wanted);
}

/** The guarantee: the log matches the last acknowledged batch or a later one, and no term or vote is lost. */
function checkPromises(storage: MemberStorage, { trace, at, where }: Cut): void {
  const { recovered, store } = storage;
  const { hardState, floor, entries, appliedIndex, lostTail } = recovered;
  expect(lostTail, where).toBeNull();
  const least = trace.acknowledged[at] ?? 0;
  const most = trace.appended[at] ?? 0;
  const candidates = trace.model.contents.slice(least, most + 1);
  const content = candidates.find((each) => isSameLog(recovered, each));
  expect(content, `${where}: not what was appended up to ${least}..${most}`).toBeDefined();
  const term = hardState?.term ?? 0;
  const promisedTerm = candidates[0]?.hardState?.term ?? 0;
  expect(term, `${where}: a term is forgotten`).toBeGreaterThanOrEqual(promisedTerm);
  // The fixture votes once per term, for the member whose id is the term. An interrupted install
  // can leave the snapshot's term before any vote in it was acknowledged.
  const isTermOfSnapshot = term > promisedTerm && term === floor?.term && entries.length === 0;
  const votes = isTermOfSnapshot ? [BigInt(term), 0n] : [BigInt(term)];
  expect(votes, `${where}: a vote is forgotten`).toContain(hardState?.vote ?? 0n);
  expect(entries[0]?.index ?? (floor?.index ?? 0) + 1, where).toBe((floor?.index ?? 0) + 1);
  expect(hardState?.commit ?? 0, where).toBeLessThanOrEqual(lastIndexOf(recovered));
  expect(store.appliedIndex, where).toBe(appliedIndex);
  expect(appliedIndex, where).toBeGreaterThanOrEqual(floor?.index ?? 0);
  for (let index = 1; index <= appliedIndex; index += 1) {
    const value = store.get(stateKey(index) as ByteString);
    if (value !== undefined && stateValue(index).equals(value)) continue;
    expect.fail(`${where}: the state at ${appliedIndex} lacks what ${index} did`);
  }
  expect(store.get(stateKey(appliedIndex + 1) as ByteString), where).toBeUndefined();
}

async function boot(image: DiskImage, where: string): Promise<MemberStorage> {
  try {
    return await openDirectory(image);
  } catch (error) {
    throw new Error(`${where}: does not boot`, { cause: error });
  }
}

/** Cuts the power again during startup. */
async function cutWhileBooting(image: DiskImage, cut: Cut, prng: Prng): Promise<void> {
  let left = 1 + nextBelow(prng, 12);
  await openDirectory(image, {
    beforeOperation: () => {
      left -= 1;
      if (left < 0) throw systemError("EIO", "the power is gone");
      return undefined;
    },
  }).catch(() => null);
  const where = `${cut.where}, and again while booting`;
  for (const mode of MODES) {
    checkPromises(await boot(image.afterCrash(mode, prng), `${where}, ${mode}`), { ...cut, where });
    images += 1;
  }
}

describe("after a power failure at any moment, a data directory starts with all acknowledged data", () => {
  test.each(testSeeds(1, SEEDS))(
    "CONCLAVE_SEED=%i",
    async (seed) => {
      printReplayOnFailure(seed);
      const trace = await new DirectoryRun(seed).record(110);
      const prng = seededPrng(seed + 1000);
      const image = new DiskImage({ tracksDurability: true });
      for (const [at, operation] of trace.operations.entries()) {
        image.apply(operation);
        for (const mode of MODES) {
          const where = `seed ${seed}, operation ${at} (${operation.type}), ${mode}`;
          const cut = { trace, at, where };
          const crashed = image.afterCrash(mode, prng);
          if (nextChance(prng, 0.02)) {
            const copy = crashed.afterCrash("everything", prng);
            await cutWhileBooting(copy, cut, prng);
          }
          checkPromises(await boot(crashed, where), cut);
          images += 1;
        }
      }
    },
    120_000,
  );

  afterAll(() => {
    printCounts("images", "whole data directories", { booted: images });
  });
});

test("the crash tests cover every operation of a member on its directory", async () => {
  const steps = new Set<string>();
  const types = new Set<string>();
  const names = new Set<string>();
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const trace = await new DirectoryRun(seed).record(110);
    for (const name of trace.steps.keys()) steps.add(name);
    for (const operation of trace.operations) {
      types.add(operation.type);
      if (operation.type === "rename") names.add(kindOf(operation.to));
      if (operation.type === "remove") names.add(`${kindOf(operation.path)}, removed`);
    }
  }
  const all = ["append", "apply", "pass", "cut", "install", "repair", "abandon", "restart"];
  expect([...steps].sort()).toEqual(all.sort());
  const parts = ["current", "identity", "segment", "vote", "segment, removed", "state, removed"];
  expect([...names]).toEqual(expect.arrayContaining(parts));
  expect([...types]).toEqual(expect.arrayContaining(["create", "write", "sync", "sync-directory"]));
});

function kindOf(path: string): string {
  const name = path.slice(path.lastIndexOf("/") + 1);
  return name.endsWith(".wal") ? "segment" : name.replace(/-\d+$/, "");
}
