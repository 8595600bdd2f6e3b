// @module-tag storage
// @module-tag compatibility
// @module-tag needs/cpu
// @module-tag repeat/full

import { join } from "node:path";
import { type RunningServer, startServer } from "@conclave/server";
import { describe, expect, test } from "vitest";
import { runConclave } from "../../../packages/server/src/testing/run-conclave.ts";
import { RawClient } from "../../support/raw-client.ts";
import { answersOf } from "./answers.ts";
import { unpacked } from "./packed-directory.ts";
import { DATA_REMEDY, recordedDirectories } from "./releases.ts";

describe.each(recordedDirectories())(
  "the data directory $name",
  { timeout: 60_000 },
  ({ file, answers }) => {
    test("is served and backed up completely, accepts writes, and keeps both across a restart", async () => {
      await using directory = await unpacked(file);
      const written = await served(directory.path, async (client, url) => {
        expect(await answersOf(client), DATA_REMEDY).toEqual(answers);
        const backup = join(directory.path, "backup.db");
        const saved = await runConclave("snapshot", "save", backup, "--endpoints", url);
        expect(saved).toMatchObject({ code: 0, errors: "" });
        expect(await runConclave("snapshot", "status", backup)).toMatchObject({ code: 0 });
        await writeOn(client);
        return answersOf(client);
      });
      expect(written.revision).toBe(answers.revision + 4);
      expect(written.keys.find(({ key }) => key === "history/reborn")).toMatchObject({
        value: "written by a later version",
        createRevision: answers.keys.find(({ key }) => key === "history/reborn")?.createRevision,
      });
      await served(directory.path, async (client) => {
        expect(await answersOf(client)).toEqual(written);
      });
    });
  },
);

async function served<T>(
  dataDirectory: string,
  use: (client: RawClient, url: string) => Promise<T>,
): Promise<T> {
  await using server: RunningServer = await startServer({
    dataDirectory,
    listenClientUrls: ["http://127.0.0.1:0"],
    listenPeerUrls: ["http://127.0.0.1:0"],
  });
  const url = server.clientUrls[0] ?? "";
  using client = new RawClient(new URL(url).host);
  return await use(client, url);
}

/** Modifies data that the release wrote: a key with history, a lease with its keys, and an alarm. */
async function writeOn(client: RawClient): Promise<void> {
  const { header } = await client.call("KV.Range", { key: "any" });
  const alarm = { alarm: "NOSPACE", memberID: header.member_id };
  await client.call("Maintenance.Alarm", { action: "DEACTIVATE", ...alarm });
  await client.call("KV.Put", { key: "history/reborn", value: "written by a later version" });
  await client.call("KV.Put", { key: "new", value: "1", lease: 0x20n });
  await client.call("Lease.LeaseRevoke", { ID: 0x10n });
  await client.call("KV.DeleteRange", { key: "txn/", range_end: "txn0" });
  await client.call("KV.Compact", { revision: header.revision });
}
