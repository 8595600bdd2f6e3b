import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { runCommand } from "../support/run-command.ts";
import { root } from "./public-api.ts";

const TIMEOUT_MS = 240_000;

test(
  "the API reference builds without warnings, and covers the public entries only",
  async () => {
    const out = await mkdtemp(join(tmpdir(), "conclave-api-"));
    onTestFinished(() => rm(out, { recursive: true, force: true }));
    const script = join(root, "scripts/docs.mjs");
    const result = await runCommand(process.execPath, [script, out], { timeoutMs: TIMEOUT_MS });
    expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });

    const pages = await readdir(out, { recursive: true });
    expect(pages).toEqual(
      expect.arrayContaining([
        "functions/conclave_client.connect.html",
        "functions/conclave_client_fencing.sqlFence.html",
        "functions/conclave_server.startServer.html",
        "functions/conclave_testing.simulate.html",
      ]),
    );
    expect(pages.filter((page) => /^modules.*_(internal|simulation|cluster)/.test(page))).toEqual(
      [],
    );
    const client = await readFile(join(out, "classes/conclave_client.Client.html"), "utf8");
    expect(client).toContain('id="close"');
    expect(client).not.toContain('id="context"'); // marked as internal
  },
  TIMEOUT_MS + 10_000,
);
