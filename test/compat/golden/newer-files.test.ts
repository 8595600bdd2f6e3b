// @module-tag storage
// @module-tag compatibility
// @module-tag needs/node

/** Files that the recorded data directories lack. Their contents are literal, and later servers must keep reading them. */
import { mkdir, mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { startServer } from "@conclave/server";
import { expect, onTestFinished, test } from "vitest";
import { profileOf } from "../../../packages/server/src/storage/data-directory.ts";
import { nodeDisk } from "../../../packages/server/src/storage/disk/node-disk.ts";
import { runConclave } from "../../../packages/server/src/testing/run-conclave.ts";
import { dataPlace } from "../../support/data-place.ts";
import { releaseIndex } from "../../support/releases.ts";
import { unpacked } from "./packed-directory.ts";

const OPTIONS = {
  listenClientUrls: ["http://127.0.0.1:0"],
  listenPeerUrls: ["http://127.0.0.1:0"],
  logLevel: "fatal",
} as const;

/** Restarts a member after adding a file to its data directory. */
async function restartWith(file: string, text: string): Promise<void> {
  const dataDirectory = await mkdtemp(join(await dataPlace(), "newer-files-"));
  onTestFinished(() => rm(dataDirectory, { recursive: true, force: true }));
  const startAndStop = async () => {
    await using _ = await startServer({ ...OPTIONS, name: "m1", dataDirectory });
  };
  await startAndStop();
  await writeFile(join(dataDirectory, file), text);
  await startAndStop();
}

test("a member does not start if peers-to-check names a separate cluster that was found", async () => {
  const text =
    '{"peers":[{"name":"m2","peerUrls":["http://127.0.0.1:2380"]}],' +
    '"found":{"name":"m2","peerUrls":["http://127.0.0.1:2380"]}}\ncrc32 6fe5e11f\n';
  await expect(restartWith("member/peers-to-check", text)).rejects.toThrow(
    "m2 at http://127.0.0.1:2380 was found running as a separate cluster",
  );
});

test("a member contacts the peers in peers-to-check", async () => {
  await using peer = await startServer({
    ...OPTIONS,
    name: "m2",
    dataDirectory: { inMemory: true },
  });
  const [url] = peer.peerUrls;
  const line = `{"peers":[{"name":"m2","peerUrls":["${url}"]}],"found":null}\n`;
  const text = `${line}crc32 ${crc32(line).toString(16).padStart(8, "0")}\n`;
  await expect(restartWith("member/peers-to-check", text)).rejects.toThrow(
    `m2 at ${url} was found running as a separate cluster`,
  );
});

test("a member whose directory has only the file rejected forms a cluster, and removes the file", async () => {
  const dataDirectory = await mkdtemp(join(await dataPlace(), "newer-files-"));
  onTestFinished(() => rm(dataDirectory, { recursive: true, force: true }));
  await mkdir(join(dataDirectory, "member"));
  const text = '{"memberId":"8e9e05c52164694d","isRemoved":false}\ncrc32 2c1bc3af\n';
  await writeFile(join(dataDirectory, "member/rejected"), text);
  await using _ = await startServer({ ...OPTIONS, dataDirectory });
  expect(await readdir(join(dataDirectory, "member"))).not.toContain("rejected");
});

test("the parent of a restored member is read from a backup and from its identity file", async () => {
  const parent = { parentId: 0x6b3440a914656b98n, parentRevision: 68 };
  await using saved = await unpacked(releaseIndex.pathOf("0.4.0+identity", "saved.backups.gz"));
  const restored = join(saved.path, "restored");
  const args = ["restore", "--data-dir", restored, join(saved.path, "full.db")];
  expect(await runConclave("snapshot", ...args)).toMatchObject({ code: 0 });
  expect(await profileOf(nodeDisk, restored)).toMatchObject({ parent });

  const text =
    '{"format":1,"clusterId":"7e992028ffe0b30f","memberId":"d15fc6308b35a6ba","name":"m1",' +
    '"members":[],"parentId":"6b3440a914656b98","parentRevision":68}\ncrc32 49f886e1\n';
  await writeFile(join(restored, "member/identity"), text);
  expect(await profileOf(nodeDisk, restored)).toMatchObject({ members: [], parent });
});
