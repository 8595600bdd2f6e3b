import { type RunningServer, startServer } from "@conclave/server";
import { describe, expect, test } from "vitest";
import { FORMAT_VERSION } from "../../../packages/server/src/storage/log/wal-format.ts";
import { RawClient } from "../../support/raw-client.ts";
import { answersOf } from "./answers.ts";
import { unpacked } from "./packed-directory.ts";
import { recordedDirectories } from "./releases.ts";
import { storedData } from "./replayed-log.ts";

const directories = recordedDirectories();

const REMEDY =
  "User data would be lost or misread. Keep reading what this release wrote. " +
  "A new format needs a new version and its own recording: see test/compat/golden/record.mjs";

test("each format of the log has a recording", () => {
  const recorded = new Set(directories.flatMap(({ stored }) => stored.logFormats));
  const known = Array.from({ length: FORMAT_VERSION }, (_, before) => before + 1);
  const missing = known.filter((format) => !recorded.has(format));
  expect(missing, "record the new format: see test/compat/golden/record.mjs").toEqual([]);
});

describe.each(directories)(
  "the data directory $name",
  { timeout: 60_000 },
  ({ file, stored, answers }) => {
    test("yields the state that its release computed, at each log index", async () => {
      await using directory = await unpacked(file);
      expect(await storedData(directory.path), REMEDY).toEqual(stored);
    });

    test("is served completely, accepts writes, and keeps both across a restart", async () => {
      await using directory = await unpacked(file);
      const written = await served(directory.path, async (client) => {
        expect(await answersOf(client), REMEDY).toEqual(answers);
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
  use: (client: RawClient) => Promise<T>,
): Promise<T> {
  await using server: RunningServer = await startServer({
    dataDirectory,
    listenClientUrls: ["http://127.0.0.1:0"],
    listenPeerUrls: ["http://127.0.0.1:0"],
  });
  using client = new RawClient(new URL(server.clientUrls[0] ?? "").host);
  return await use(client);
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
