// @module-tag auth
// @module-tag needs/node

import { generateKeyPairSync } from "node:crypto";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { expect, onTestFinished, test, vi } from "vitest";
import { silentLogger } from "../observe/logger.ts";
import { SignedTokens } from "./signed-tokens.ts";

/** A CA that release 0.2.0 created, and a token that it signed with the CA's key. */
const released = JSON.parse(
  await readFile(new URL("../testing/released-credentials.json", import.meta.url), "utf8"),
);

async function open(method: string, option: "privateKeyFile" | "publicKeyFile", pem: string) {
  const directory = await mkdtemp(join(tmpdir(), "conclave-jwt-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const file = join(directory, "key.pem");
  await writeFile(file, pem);
  const files = { privateKeyFile: null, publicKeyFile: null, [option]: file };
  const warn = vi.fn();
  const users = { revision: 7, since: () => 7 };
  const settings = { method, ttlMs: 60_000, ...files };
  return { tokens: new SignedTokens(users, settings, { ...silentLogger, warn }), warn };
}

test("a token from an earlier release is valid", async () => {
  const { tokens } = await open("ES256", "privateKeyFile", released.authority.key);
  expect(await tokens.userOf(released.token)).toBe("shop");
  expect(tokens.cachedUserOf(released.token)).toBe("shop");
});

test("a member with only a public key verifies tokens but issues none", async () => {
  const { tokens } = await open("ES256", "publicKeyFile", `\uFEFF${released.authority.cert}`);
  expect(await tokens.userOf(released.token)).toBe("shop");
  await expect(tokens.issue("shop")).rejects.toThrow(EtcdErrors.verifyOnlyKey.message);
});

test("a key that does not fit the method is reported", async () => {
  const { tokens, warn } = await open("RS256", "privateKeyFile", released.authority.key);
  await expect(tokens.issue("shop")).rejects.toThrow(EtcdErrors.verifyOnlyKey.message);
  expect(warn.mock.calls).toEqual([[expect.stringContaining("does not fit the sign-method")]]);
});

test("a short RSA key keeps working, with a warning", async () => {
  const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 1024 });
  const pem = String(privateKey.export({ type: "pkcs1", format: "pem" }));
  const { tokens, warn } = await open("PS256", "privateKeyFile", pem);
  expect(await tokens.userOf(await tokens.issue("shop"))).toBe("shop");
  expect(warn.mock.calls).toEqual([[expect.stringContaining("shorter than 2048 bits")]]);
});
