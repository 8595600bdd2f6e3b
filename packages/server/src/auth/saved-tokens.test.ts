// @module-tag auth
// @module-tag needs/node

import { setImmediate as nextTurn } from "node:timers/promises";
import { nextBelow, seededPrng, utf8ByteString } from "@conclave/base";
import type { UserDirectory } from "@conclave/state-machine";
import { expect, test, vi } from "vitest";
import { silentLogger } from "../observe/logger.ts";
import { MemoryDisk } from "../storage/disk/memory-disk.ts";
import { TokenFile } from "../storage/token-file.ts";
import { SAVED_BYTES_MAX, SavedTokens } from "./saved-tokens.ts";
import { SimpleTokens } from "./simple-tokens.ts";

const APP = utf8ByteString("app");
const TTL_MS = 300_000;
const prng = seededPrng(1);

async function newDisk(): Promise<MemoryDisk> {
  const disk = new MemoryDisk();
  await disk.makeDirectory("/member");
  return disk;
}

/** One start of a member. Its monotonic clock begins at 0, and its wall clock at `startMs`. */
async function start(disk: MemoryDisk, { startMs = 0, revision = 7, ttlMs = TTL_MS } = {}) {
  const observeSignIns = vi.fn<UserDirectory["observeSignIns"]>();
  const users = { revision, since: () => 3, observeSignIns };
  const tokens = new SimpleTokens(0, users, ttlMs, (bound) => nextBelow(prng, bound));
  const [onSignIn, onRevoked] = observeSignIns.mock.calls[0]!;
  const file = await TokenFile.open(disk, "/member");
  const logger = { ...silentLogger, warn: vi.fn() };
  let nowMs = 0;
  const saved = new SavedTokens({ tokens, users, file, wallMs: () => startMs + nowMs, logger });
  saved.restore();
  const signIn = (user = APP): string => {
    const secret = tokens.randomSecret();
    onSignIn(user, { since: 3, tokenHash: tokens.hashOf(secret) });
    return `${secret}.1`;
  };
  const tickAt = async (atMs: number): Promise<void> => {
    nowMs = atMs;
    tokens.onTick(atMs);
    saved.onTick(atMs);
    await file.written;
    await nextTurn();
  };
  const accepts = (token: string): boolean => tokens.userOf(token) === APP;
  return { users, file, logger, signIn, onRevoked, tickAt, accepts };
}

async function withSavedToken() {
  const disk = await newDisk();
  const member = await start(disk);
  const token = member.signIn();
  await member.tickAt(0);
  return { disk, member, token };
}

test.each([
  { when: "nothing has changed", startMs: TTL_MS - 1, isValid: true },
  { when: "it expired while the member was down", startMs: TTL_MS, isValid: false },
  { when: "the wall clock went back", startMs: -1, isValid: false },
  { when: "the auth revision has changed", revision: 8, isValid: false },
])("a token is valid after a restart if $when: $isValid", async ({ isValid, ...restart }) => {
  const { disk, token } = await withSavedToken();
  const next = await start(disk, restart);
  expect(next.accepts(token)).toBe(isValid);
  expect(next.file.found).not.toContain(token.slice(0, 16));
});

test("a restart does not prolong a token, and a shorter TTL applies to it", async () => {
  for (const restart of [{ startMs: TTL_MS - 500 }, { ttlMs: 500 }]) {
    const { disk, token } = await withSavedToken();
    const next = await start(disk, restart);
    await next.tickAt(500);
    expect(next.accepts(token)).toBe(false);
  }
});

test("the file follows the use of a token, and changes to other users", async () => {
  const { disk, member, token } = await withSavedToken();
  await member.tickAt(200_000);
  member.accepts(token);
  await member.tickAt(210_000);
  expect((await start(disk, { startMs: 400_000 })).accepts(token)).toBe(true);
  member.users.revision = 8;
  await member.tickAt(212_000);
  expect((await start(disk, { startMs: 400_000, revision: 8 })).accepts(token)).toBe(true);
});

test.each(["a new password", "auth disable"])("a token is not saved after %s", async (cause) => {
  const { disk, member, token } = await withSavedToken();
  member.users.revision = 8;
  if (cause === "auth disable") member.onRevoked?.();
  else member.users.since = () => 8;
  await member.tickAt(2_000);
  expect((await start(disk, { startMs: 2_000, revision: 8 })).accepts(token)).toBe(false);
});

test("a member without tokens writes no file", async () => {
  const disk = await newDisk();
  await (await start(disk)).tickAt(60_000);
  expect(await disk.list("/member")).toEqual([]);
});

test("beyond the size limit, the oldest tokens are not saved", async () => {
  const { disk, member, token } = await withSavedToken();
  const longName = utf8ByteString("ü".repeat(1_000));
  for (let count = 0; count < SAVED_BYTES_MAX / 2_000; count += 1) member.signIn(longName);
  const newest = member.signIn();
  await member.tickAt(2_000);
  const next = await start(disk, { startMs: 2_000 });
  expect([token, newest].map(next.accepts)).toEqual([false, true]);
});

test("a damaged file is ignored", async () => {
  const { disk, token } = await withSavedToken();
  await (await disk.open("/member/tokens", { create: false })).truncate(70);
  expect((await start(disk)).accepts(token)).toBe(false);
});

test("failed writes are reported once, and repeated until one succeeds", async () => {
  const { disk, member } = await withSavedToken();
  const token = member.signIn();
  const rename = vi.spyOn(disk, "rename").mockRejectedValue(new Error("ENOSPC"));
  for (const atMs of [10_000, 20_000]) await member.tickAt(atMs);
  expect(member.logger.warn).toHaveBeenCalledTimes(1);
  rename.mockRestore();
  await member.tickAt(30_000);
  expect((await start(disk, { startMs: 30_000 })).accepts(token)).toBe(true);
});

test("a file of format 1 is read", async () => {
  const disk = await newDisk();
  await (await TokenFile.open(disk, "/member")).write(
    '{"format":1,"authRevision":7,"savedMs":0}\n["app","852sbLq6U14sIHzQzY8VSXQiPISPcn+Ys1ZM6labQc8=",1000]\n',
  );
  expect((await start(disk)).accepts("abcdefghijklmnop.1")).toBe(true);
});
