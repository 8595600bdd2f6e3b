// @module-tag storage
// @module-tag needs/node

import { cp, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { KV } from "@conclave/wire";
import { expect, test } from "vitest";
import { bytes, runningMember } from "../testing/running-member.ts";
import { temporaryDirectory } from "./testing/directory-run.ts";

const put = { key: bytes("k"), value: bytes("v") };

test.each([
  ["deleted", (path: string) => rm(path, { recursive: true })],
  [
    "replaced by a copy",
    async (path: string) => {
      await rename(path, `${path}-before`);
      await cp(`${path}-before`, path, { recursive: true });
    },
  ],
])("a member whose data directory was %s stops, and acknowledges nothing more", async (_, lose) => {
  const dataDirectory = join(await temporaryDirectory(), "data");
  const { call, server } = await runningMember({ dataDirectory });
  await call(KV.Put, put);
  await lose(dataDirectory);
  const { message } = await server.failed;
  expect(message).toContain("was deleted or replaced while this member was using it");
  await expect(call(KV.Put, put, { timeoutMs: 1_000 })).rejects.toThrow();
});
