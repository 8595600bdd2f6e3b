// @module-tag leases
// @module-tag needs/processes

/** In a suspend of a Linux machine, only the wall clock and the uptime advance. */
import { execFile } from "node:child_process";
import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { startServer } from "@conclave/server";
import { describe, expect, test } from "vitest";

describe.skipIf(process.platform !== "linux")("a suspend (needs Linux)", () => {
  const program = join(import.meta.dirname, "suspended-program.ts");

  async function run(variant: string): Promise<unknown> {
    await using directory = await mkdtempDisposable(join(tmpdir(), "suspend-"));
    await using server = await startServer({
      dataDirectory: directory.path,
      logLevel: "fatal",
      listenClientUrls: ["http://127.0.0.1:0"],
      listenPeerUrls: ["http://127.0.0.1:0"],
    });
    const args = [program, server.clientUrls[0]!, variant];
    return JSON.parse((await promisify(execFile)(process.execPath, args)).stdout);
  }

  test.each(["main", "worker"])("ends only a session that it outlasts (%s)", async (keepalive) => {
    const lost = { step: false, shortSuspend: false, longSuspend: true, afterwards: false };
    expect(await run(keepalive)).toEqual({ lost, hasReadUptime: true });
  });

  test("is not measured if Deno would prompt for the permission", async () => {
    expect(await run("unpermitted")).toMatchObject({ hasReadUptime: false });
  });
});
