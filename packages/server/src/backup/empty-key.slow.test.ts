// @module-tag backup
// @module-tag needs/processes

import { Election, KV } from "@conclave/wire";
import { expect, test } from "vitest";
import { clusterOf } from "../testing/restorable-cluster.ts";
import { bytes, text } from "../testing/running-member.ts";

const ALL = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };

// Unlike a put, Proclaim and Resign accept the empty key. Its revision is 0 while it is absent.
test("a backup restores the empty key, and its deletion", async () => {
  const cluster = await clusterOf(1);
  const call = (): ReturnType<typeof cluster.callAt> => cluster.callAt(0);
  const proclaim = async (rev: number) =>
    (await call()(Election.Proclaim, { leader: { rev } })).header!.revision;
  const saveAndRestore = async (): Promise<void> => {
    await cluster.save();
    await cluster.restore();
    await cluster.start();
  };
  await call()(KV.Put, { key: bytes("other") });
  const created = await proclaim(0);
  await saveAndRestore();
  await expect(proclaim(0)).rejects.toThrow("not leader");
  await proclaim(created);

  await call()(Election.Resign, { leader: { rev: created } });
  await saveAndRestore();
  await expect(proclaim(created)).rejects.toThrow("not leader");
  expect((await call()(KV.Range, ALL)).kvs.map(({ key }) => text(key))).toEqual(["other"]);
}, 60_000);
