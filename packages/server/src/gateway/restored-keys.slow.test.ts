// @module-tag http
// @module-tag backup
// @module-tag needs/processes
// @module-tag ci

import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { type RunningServer, startServer } from "../lifecycle/server.ts";
import { runConclave } from "../testing/run-conclave.ts";
import { IN_MEMORY } from "../testing/running-member.ts";

const ask = ({ clientUrls }: RunningServer, path: string, init?: RequestInit) =>
  fetch(`${clientUrls[0]}/v3/text/keys/${path}`, init);

test.each(["PUT", "DELETE"])("a wait fails if a restore has taken back a %s", async (method) => {
  await using directory = await mkdtempDisposable(join(tmpdir(), "restored-keys-"));
  const [backup, dataDirectory] = [
    join(directory.path, "backup.db"),
    join(directory.path, "member"),
  ];
  await using first = await startServer(IN_MEMORY);
  await ask(first, "key", { method: "PUT", body: "good" });
  await runConclave("snapshot", "save", backup, "--endpoints", first.clientUrls[0]!);
  await ask(first, "key", { method });
  const etag = (await ask(first, "key")).headers.get("etag");
  await runConclave("snapshot", "restore", backup, "--data-dir", dataDirectory);
  await using restored = await startServer({ ...IN_MEMORY, dataDirectory });
  expect((await ask(restored, `key?wait=${etag}`)).status).toBe(400);
  expect(await (await ask(restored, "key")).text()).toBe("good");
});
