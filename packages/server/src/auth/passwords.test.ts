// @module-tag auth
// @module-tag needs/node
// @module-tag slow

import { Worker } from "node:worker_threads";
import { utf8ByteString } from "@conclave/base";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { expect, onTestFinished, test, vi } from "vitest";
import { Passwords } from "./passwords.ts";

const SHOP = utf8ByteString("shop");

test("a hash has etcd's format and matches only its own password", async () => {
  const passwords = new Passwords(4);
  const hash = await passwords.hash("früh");
  expect(hash).toMatch(/^\$2[aby]\$04\$/);
  expect(await passwords.matches(SHOP, "früh", hash)).toBe(true);
  expect(await passwords.matches(SHOP, "spät", hash)).toBe(false);
  await expect(passwords.hash("x".repeat(73))).rejects.toMatchObject({
    error: EtcdErrors.passwordTooLong,
  });
});

test.each(["", "x".repeat(60), `$2a$99$${"a".repeat(53)}`])(
  "the malformed hash %j matches no password and does not end the thread",
  async (unreadable) => {
    const passwords = new Passwords(4);
    expect(await passwords.matches(SHOP, "secret", unreadable)).toBe(false);
    expect(await passwords.matches(SHOP, "secret", await passwords.hash("secret"))).toBe(true);
  },
);

test("a failed thread rejects its pending requests, and the next request starts a new one", async () => {
  const passwords = new Passwords(4);
  const hash = await passwords.hash("secret");
  const failing = vi.spyOn(Worker.prototype, "postMessage").mockImplementationOnce(function (
    this: Worker,
  ) {
    setImmediate(() => this.emit("error", new Error("out of memory")));
  });
  onTestFinished(() => failing.mockRestore());
  const refused = { error: EtcdErrors.tooManyRequests };
  await expect(passwords.matches(SHOP, "secret", hash)).rejects.toMatchObject(refused);
  expect(await passwords.matches(SHOP, "secret", hash)).toBe(true);
});

test("a thousand concurrent checks cost one comparison, and later checks none", async () => {
  const passwords = new Passwords(4);
  const hash = await passwords.hash("secret");
  const asked = vi.spyOn(Worker.prototype, "postMessage");
  try {
    const all = Array.from({ length: 1_000 }, () => passwords.matches(SHOP, "secret", hash));
    expect(new Set(await Promise.all(all))).toEqual(new Set([true]));
    expect(passwords.matches(SHOP, "secret", hash)).toBe(true);
    expect(asked).toHaveBeenCalledTimes(1);
    // A wrong password is compared although the correct one is cached.
    expect(await passwords.matches(SHOP, "guess", hash)).toBe(false);
    expect(asked).toHaveBeenCalledTimes(2);
  } finally {
    asked.mockRestore();
  }
});

test("password checks beyond the limit of the queue are refused", async () => {
  const passwords = new Passwords(4);
  const hash = await passwords.hash("secret");
  const guesses = Array.from({ length: 600 }, async (_, nth) =>
    passwords.matches(SHOP, `${nth}`, hash),
  );
  const settled = await Promise.allSettled(guesses);
  const refused = settled.filter(({ status }) => status === "rejected");
  expect(refused).toHaveLength(100);
  expect(refused[0]).toMatchObject({ reason: { error: EtcdErrors.tooManyRequests } });
});
