// @module-tag auth
// @module-tag needs/node

import { execFileSync } from "node:child_process";
import { constants, openSync } from "node:fs";
import {
  chmod,
  chown,
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  readlink,
  rename,
  rm,
  rmdir,
  stat,
  symlink,
  writeFile,
} from "node:fs/promises";
import { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { systemClock } from "@conclave/base";
import { KV } from "@conclave/wire";
import { expect, onTestFinished, test } from "vitest";
import { startServer } from "../lifecycle/server.ts";
import { silentLogger } from "../observe/logger.ts";
import { refusalOf } from "../process/exit.ts";
import { bytes, IN_MEMORY, runningMember } from "../testing/running-member.ts";
import { AuditLog } from "./audit-log.ts";

const entryOf = (user: string) => ({ user, from: "127.0.0.1:1", method: "KV.Put", about: ["a"] });

async function directoryForTest(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "conclave-audit-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  return directory;
}

async function usersIn(path: string): Promise<readonly string[]> {
  const text = await readFile(path, "utf8").catch(() => "");
  const lines = text.split("\n").filter((line) => line !== "");
  return lines.map((line) => JSON.parse(line).user);
}

test.each([
  { what: "a missing directory", path: "missing/audit.log", cause: "ENOENT" },
  { what: "a directory", path: ".", cause: "EISDIR" },
])("a member does not start when its audit log is $what", async ({ path, cause }) => {
  const auditLog = `${await directoryForTest()}/${path}`;
  const error = await startServer({ ...IN_MEMORY, auditLog }).then(
    (server) => server.close(),
    (reason: unknown) => reason,
  );
  const message = expect.stringMatching(`^--audit-log cannot be written: ${cause}.*${path}`);
  expect(refusalOf(error)).toEqual({ exitCode: 2, message });
});

test("the audit log continues in a new file after its file was moved", async () => {
  const path = join(await directoryForTest(), "audit.log");
  const log = await AuditLog.open(path, systemClock(), silentLogger);
  log.write(entryOf("before"));
  await expect.poll(() => usersIn(path)).toEqual(["before"]);
  await rename(path, `${path}.1`);
  log.write(entryOf("after"));
  await log.close();
  expect(await usersIn(path)).toEqual(["after"]);
  expect(await usersIn(`${path}.1`)).toEqual(["before"]);
});

const ROTATION = { logRotation: true, logRotationConfig: '{"maxsize":1,"maxbackups":1}' } as const;
const FULL = `${JSON.stringify({ user: "before", padding: "x".repeat(1024 * 1024) })}\n`;

async function putOnce(auditLog: string, rotation: object = {}): Promise<void> {
  const { server, call } = await runningMember({ ...ROTATION, ...rotation, auditLog });
  await call(KV.Put, { key: bytes("key") });
  await server.close();
}

test("log rotation starts a new audit log when it is full, and deletes the oldest", async () => {
  const directory = await directoryForTest();
  const path = join(directory, "audit.log");
  await writeFile(path, FULL);
  await writeFile(join(directory, "audit-2020-01-01T00-00-00.000.log"), "");
  await putOnce(path);
  await putOnce(path);
  const [rotated = "", ...others] = (await readdir(directory)).sort();
  expect(others).toEqual(["audit.log"]);
  expect(await usersIn(join(directory, rotated))).toEqual(["before"]);
  expect(await usersIn(path)).toEqual([null, null]);
});

test.each([0o600, 0o640])("log rotation keeps the audit log's group and mode %i", async (mode) => {
  const path = join(await directoryForTest(), "audit.log");
  await writeFile(path, FULL);
  await chmod(path, mode);
  // Only root may choose any group.
  if (process.getuid?.() === 0 && mode !== 0o600) await chown(path, -1, 4);
  const before = await stat(path);
  await putOnce(path);
  expect(await usersIn(path)).toEqual([null]);
  expect(await stat(path)).toMatchObject({ mode: before.mode, gid: before.gid });
});

test("a compressed audit log keeps its group and mode", async () => {
  const directory = await directoryForTest();
  const path = join(directory, "audit.log");
  await writeFile(path, FULL);
  await chmod(path, 0o640);
  if (process.getuid?.() === 0) await chown(path, -1, 4);
  const { mode, gid } = await stat(path);
  await putOnce(path, { logRotationConfig: '{"maxsize":1,"compress":true}' });
  const names = async () => (await readdir(directory)).sort();
  await expect.poll(names).toEqual([expect.stringMatching(/\.gz$/), "audit.log"]);
  expect(await stat(join(directory, (await names())[0]!))).toMatchObject({ mode, gid });
});

test("the new audit log keeps the mode even if an old one cannot be deleted", async () => {
  const directory = await directoryForTest();
  const path = join(directory, "audit.log");
  await writeFile(path, FULL);
  await chmod(path, 0o640);
  await mkdir(join(directory, "audit-2020-01-01T00-00-00.000.log"));
  const { mode } = await stat(path);
  await putOnce(path);
  expect(await usersIn(path)).toEqual([null]);
  expect(await stat(path)).toMatchObject({ mode });
});

test("log rotation leaves an audit log that is a link, such as /dev/stdout", async () => {
  const directory = await directoryForTest();
  const [path, target] = [join(directory, "audit.log"), join(directory, "target")];
  await writeFile(target, FULL);
  await symlink(target, path);
  await putOnce(path);
  expect([await readlink(path), await usersIn(path)]).toEqual([target, ["before", null]]);
});

test.each(['{"time":"20', '{"user":"before"}\n'])(
  "the first entry after %j has a line of its own",
  async (end) => {
    const path = join(await directoryForTest(), "audit.log");
    await writeFile(path, end);
    const log = await AuditLog.open(path, systemClock(), silentLogger);
    log.write(entryOf("after"));
    await log.close();
    const [before, after = "", ...rest] = (await readFile(path, "utf8")).split("\n");
    expect([before, JSON.parse(after).user, rest]).toEqual([end.trim(), "after", [""]]);
  },
);

test("lines are buffered while the audit log cannot be written", async () => {
  const path = join(await directoryForTest(), "audit.log");
  const log = await AuditLog.open(path, systemClock(), silentLogger);
  await rm(path);
  await mkdir(path);
  log.write(entryOf("first"));
  await expect.poll(() => log.isFailing).toBe(true);
  log.write(entryOf("second"));
  await rmdir(path);
  await expect.poll(() => usersIn(path), { timeout: 10_000 }).toEqual(["first", "second"]);
  await log.close(); // The lines can be read before their write has completed.
  expect(log.isFailing).toBe(false);
});

test("a pipe gets whole lines, although its reader starts late and they do not fit into it", async () => {
  const path = join(await directoryForTest(), "pipe");
  execFileSync("mkfifo", [path]);
  const log = await AuditLog.open(path, systemClock(), silentLogger);
  const users = Array.from({ length: 2_000 }, (_, at) => `user-${at}`);
  for (const user of users) log.write(entryOf(user));
  await expect.poll(() => log.isFailing, { timeout: 10_000 }).toBe(true);
  const fd = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
  let text = "";
  const reader = new Socket({ fd, writable: false }).on("data", (chunk) => (text += chunk));
  onTestFinished(() => void reader.destroy());
  const lines = () => text.split("\n").slice(0, -1);
  await expect.poll(() => lines().length, { timeout: 10_000 }).toBe(users.length);
  expect(lines().map((line) => JSON.parse(line).user)).toEqual(users);
  await log.close();
  expect(log.isFailing).toBe(false);
}, 30_000);
