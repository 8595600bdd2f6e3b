// @module-tag backup
// @module-tag auth
// @module-tag needs/processes

import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { KV } from "@conclave/wire";
import { expect, test, vi } from "vitest";
import { clusterOf, KEY } from "../testing/restorable-cluster.ts";
import { runConclave } from "../testing/run-conclave.ts";

vi.setConfig({ testTimeout: 120_000 });

test("a restore sets the same new passwords on all members, keeps roles and other users, and enables authentication", async () => {
  const cluster = await clusterOf(3, { bcryptCost: 4 });
  const at = (name: string): string => join(cluster.directory, name);
  const run = (...args: readonly string[]) =>
    runConclave("--endpoints", cluster.clientUrl(0), ...args);
  const passwordOf = async (name: string): Promise<string> =>
    /^password +(.+)$/m.exec(
      (await run("user", "add", name, "--prefix", `old-${name}/`)).output,
    )![1]!;
  const [oldApp, other] = [await passwordOf("app"), await passwordOf("other")];
  await cluster.save();
  await writeFile(at("password"), "new\n");
  const lines = ["root", "app,prefix=app/", "added,prefix=added/"];
  await writeFile(at("users"), lines.map((line) => `${line},password-file=password\n`).join(""));
  await cluster.restore([0, 1, 2], "--initial-users", at("users"));
  await cluster.start();

  await expect(cluster.callAt(1)(KV.Put, KEY)).rejects.toThrow("user name is empty");
  const put = async (user: string, key: string) =>
    (await run("--user", user, "put", key, "1")).errors;
  expect(await put("root:new", "any")).toBe("");
  expect(await put("app:new", "old-app/a")).toBe("");
  expect(await put("added:new", "added/a")).toBe("");
  expect(await put(`other:${other}`, "old-other/a")).toBe("");
  expect(await put("added:new", "any")).toMatch(/denied/);
  expect(await put(`app:${oldApp}`, "old-app/a")).toMatch(/password/);

  const idAfterRestore = async (name: string): Promise<string | undefined> => {
    const flags = ["--data-dir", at(name), "--initial-users", at("users")];
    const { output } = await runConclave("snapshot", "restore", cluster.backup, ...flags);
    return /new cluster (\w+)/.exec(output)?.[1];
  };
  const first = await idAfterRestore("first");
  await writeFile(at("password"), "different\n");
  expect([undefined, first]).not.toContain(await idAfterRestore("second"));
});
