// @module-tag auth
// @module-tag needs/node

import { mkdtempDisposable, readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { KV } from "@conclave/wire";
import { expect, test } from "vitest";
import { bytes, runningMember } from "../testing/running-member.ts";

test("an audit log in the member's log file does not rotate that file away from the member", async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), "conclave-audit-"));
  const path = join(directory.path, "member.log");
  const { server, call } = await runningMember({
    auditLog: path,
    logOutputs: [`file://${path}`],
    logRotation: true,
    logRotationConfig: '{"maxsize": 1}',
  });
  for (let n = 0; n < 30; n += 1) await call(KV.Put, { key: bytes("k".repeat(50_000)) });
  await server.close();
  const text = await readFile(path, "utf8");
  expect(text).toContain("the audit log does not count toward the size");
  expect(text.match(/"KV\.Put"/g)).toHaveLength(30);
});
