// @module-tag membership
// @module-tag needs/node

import { mkdtempDisposable, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { resolveAsFarAsPossible } from "../config/resolve.ts";
import { startServer } from "./server.ts";
import { findStartProblems } from "./start-problems.ts";

test("ports in use, unusable files and a locked directory are reported together", async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), "conclave-problems-"));
  const [dataDirectory, caFile] = [join(directory.path, "data"), join(directory.path, "ca.pem")];
  await writeFile(caFile, "no certificate");
  const listenPeerUrls = ["http://127.0.0.1:0"];
  await using other = await startServer({
    dataDirectory,
    listenClientUrls: ["http://127.0.0.1:0"],
    listenPeerUrls,
  });
  const { config, options, problems } = resolveAsFarAsPossible({
    dataDirectory,
    listenClientUrls: other.clientUrls.map((url) => url.replace("http:", "https:")),
    listenPeerUrls,
    certFile: join(directory.path, "missing.crt"),
    keyFile: join(directory.path, "missing.key"),
    trustedCaFile: caFile,
  });
  expect(problems).toEqual([]);
  const found = await findStartProblems(config, options, true);
  expect(found.map(({ message }) => message.replaceAll(directory.path, ""))).toEqual([
    expect.stringMatching(
      /^certFile cannot be read: ENOENT.*; keyFile cannot be read: ENOENT.*; trustedCaFile contains no CA/,
    ),
    expect.stringContaining("EADDRINUSE"),
    "/data is in use by another process",
  ]);
});

test("a valid configuration has no problems, and a missing directory is not created", async () => {
  const dataDirectory = join(tmpdir(), "conclave-not-there");
  const urls = { listenClientUrls: ["http://127.0.0.1:0"], listenPeerUrls: ["http://127.0.0.1:0"] };
  const { config, options } = resolveAsFarAsPossible({ dataDirectory, ...urls });
  expect(await findStartProblems(config, options, false)).toEqual([]);
  await expect(rm(dataDirectory, { recursive: true })).rejects.toThrow("ENOENT");
});
