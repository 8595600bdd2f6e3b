// @module-tag limits
// @module-tag needs/processes
// @module-tag ci

import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { type Client, connect } from "@conclave/client";
import { startServer } from "@conclave/server";
import { expect, onTestFinished, test } from "vitest";
import { temporaryDirectory } from "../../../packages/server/src/storage/testing/directory-run.ts";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

/** The size of the blocks of Node 26's buffer pool. */
const POOL_BYTES = 64 * 1024;
const COUNT = 20;

/** Uses up the pool's current block, as other work in a busy process would. */
function nextBlock(): WeakRef<ArrayBufferLike> {
  const current = Buffer.allocUnsafe(1).buffer;
  for (;;) {
    const { buffer } = Buffer.allocUnsafe(1024);
    if (buffer !== current) return new WeakRef(buffer);
  }
}

type Create = (client: Client, name: string, urls: readonly string[]) => Promise<unknown>;

const useConnection: Create = async (_, name, urls) => {
  const client = await connect(urls);
  onTestFinished(() => client.close());
  await client.kv.get(name);
};

test.each<[string, Create]>([
  ["a connection", useConnection],
  ["a value", (client) => client.kv.get("value")],
  ["a lock", (client, name) => client.locks.acquire(name)],
  ["a term", (client, name) => client.election(name).campaign()],
  ["a registration", (client, name) => client.services.register(name, { addr: "a:1" })],
  ["a role", (client, name) => client.users.addRole(name)],
])("%s keeps no block of Node's buffer pool, in the SDK or in a member", async (_, create) => {
  const { poolSize } = Buffer;
  Buffer.poolSize = POOL_BYTES;
  onTestFinished(() => {
    Buffer.poolSize = poolSize;
  });
  const server = await startServer({
    dataDirectory: await temporaryDirectory(),
    listenClientUrls: ["http://127.0.0.1:0"],
    listenPeerUrls: ["http://127.0.0.1:0"],
  });
  onTestFinished(() => server.close());
  await using client = await connect(server.clientUrls);
  await client.kv.put("value", "x".repeat(200));

  const created: { block: WeakRef<ArrayBufferLike>; result: unknown }[] = [];
  for (let at = 0; at < COUNT; at += 1) {
    const block = nextBlock();
    created.push({ block, result: await create(client, `name-${at}`, server.clientUrls) });
  }
  const keptCount = (): number => {
    collectGarbage();
    return created.filter(({ block }) => block.deref() !== undefined).length;
  };
  await expect.poll(keptCount, { interval: 250 }).toBeLessThan(COUNT / 4);
});
