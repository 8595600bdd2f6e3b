import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "@conclave/client";
import { KV, Maintenance } from "@conclave/wire";
import { expect, onTestFinished } from "vitest";
import { bytes, clientOf } from "../../../packages/server/src/testing/running-member.ts";

/** Writes new keys until `check`, which expects every member to have the acknowledged ones. */
export async function startWriter(urls: readonly string[]): Promise<{ check(): Promise<void> }> {
  const client = await connect(urls, { timeout: "30s" });
  const written: string[] = [];
  let isWriting = true;
  const writing = (async () => {
    for (let count = 0; isWriting; count += 1, await sleep(20)) {
      const key = `written/${count}`;
      // Its outcome is unknown if its member exits.
      const put = await client.kv.put(key, "").catch(() => null);
      if (put !== null) written.push(key);
    }
  })();
  onTestFinished(async () => {
    isWriting = false;
    await client.close({ grace: 0 });
  });
  const check = async (): Promise<void> => {
    isWriting = false;
    await writing;
    const { revision } = await client.kv.put("written/last", "");
    const hashes = new Set<number>();
    for (const url of urls) {
      const { call } = clientOf({ clientUrls: [url] });
      const { kvs } = await call(KV.Range, { key: bytes("written/"), rangeEnd: bytes("written0") });
      const keys = new Set(kvs.map(({ key }) => Buffer.from(key).toString()));
      expect(written.filter((key) => !keys.has(key))).toEqual([]);
      hashes.add((await call(Maintenance.HashKV, { revision })).hash);
    }
    expect(written.length).toBeGreaterThan(10);
    expect(hashes.size).toBe(1);
  };
  return { check };
}
