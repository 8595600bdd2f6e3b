// @module-tag storage
// @module-tag needs/node

import fs, { mkdtemp, rm, symlink } from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { startServer } from "../lifecycle/server.ts";
import { inspectDirectory } from "./inspect.ts";

async function stoppedMember(): Promise<string> {
  const dataDirectory = await mkdtemp(join(tmpdir(), "conclave-inspect-test-"));
  onTestFinished(() => rm(dataDirectory, { recursive: true }));
  const urls = ["http://127.0.0.1:0"];
  const options = { dataDirectory, listenClientUrls: urls, listenPeerUrls: urls };
  await (await startServer(options)).close();
  return dataDirectory;
}

test("inspect omits the tables that a reader held at a crash", async () => {
  const dataDirectory = await stoppedMember();
  // Any attempt to copy this one fails.
  const held = join(dataDirectory, "member/state/state-1/000005.ldb.held-1");
  await symlink(join(dataDirectory, "missing"), held);
  expect(await inspectDirectory(dataDirectory)).toMatchObject({ keys: 0 });
});

test("inspect names the variable to set when it cannot create a temporary directory", async () => {
  const dataDirectory = await stoppedMember();
  const variable = process.platform === "win32" ? "TEMP" : "TMPDIR";
  vi.stubEnv(variable, join(dataDirectory, "missing"));
  onTestFinished(() => void vi.unstubAllEnvs());
  await expect(inspectDirectory(dataDirectory)).rejects.toThrow(`set ${variable} to a writable`);
});

test("inspect names the variable to set when its copy runs out of space", async () => {
  const dataDirectory = await stoppedMember();
  const full = Object.assign(new Error("no space left on device"), { code: "ENOSPC" });
  const copy = vi.spyOn(fs, "copyFile").mockRejectedValueOnce(full);
  syncBuiltinESMExports();
  onTestFinished(() => {
    copy.mockRestore();
    syncBuiltinESMExports();
  });
  const remedy = /no space left.*set (TEMP|TMPDIR) to a directory with more space/;
  await expect(inspectDirectory(dataDirectory)).rejects.toThrow(remedy);
  expect(await inspectDirectory(dataDirectory)).toMatchObject({ keys: 0 });
});
