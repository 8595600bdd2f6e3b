// @module-tag auth
// @module-tag needs/node
// @module-tag slow

import { generateKeyPairSync } from "node:crypto";
import { mkdtemp, mkdtempDisposable, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Status } from "@conclave/base";
import {
  Auth,
  Election,
  KV,
  LeaderRequest,
  LeaderResponse,
  Lease,
  PermissionType,
  Watch,
  WatchRequest,
  WatchResponse,
} from "@conclave/wire";
import { expect, onTestFinished, test } from "vitest";
import type { ServerOptions } from "../config/options.ts";
import { bytes, runningMember, text } from "../testing/running-member.ts";

const SHOP = { permType: PermissionType.READWRITE, key: bytes("shop/"), rangeEnd: bytes("shop0") };

/** A member with authentication enabled. `shop` has full access below shop/. Each user's password is its name. */
async function protectedMember(options: ServerOptions = {}) {
  const { call, channel, server } = await runningMember({ bcryptCost: 4, ...options });
  await call(Auth.RoleAdd, { name: "shop" });
  await call(Auth.RoleGrantPermission, { name: "shop", perm: SHOP });
  for (const name of ["root", "shop"]) {
    await call(Auth.UserAdd, { name, password: name });
    await call(Auth.UserGrantRole, { user: name, role: name });
  }
  await call(Auth.AuthEnable, {});
  const signIn = async (name: string, password = name) => ({
    metadata: { token: (await call(Auth.Authenticate, { name, password })).token },
  });
  return { call, channel, server, signIn, root: await signIn("root"), shop: await signIn("shop") };
}

const key = bytes("shop/a");
const basic = (text: string) => `Basic ${Buffer.from(text).toString("base64")}`;

test("a user is identified by a token in each form that clients send, and by name and password", async () => {
  const { call, shop } = await protectedMember();
  const { token } = shop.metadata;
  const headers = [
    { token },
    { authorization: token },
    { authorization: `Bearer ${token}` },
    { authorization: basic("shop:shop") },
  ];
  for (const metadata of headers) await call(KV.Put, { key }, { metadata });
  const refused = { code: Status.UNAUTHENTICATED };
  for (const authorization of [basic("shop:root"), basic("nobody:"), "Bearer x", "Basic !"]) {
    await expect(call(KV.Put, { key }, { metadata: { authorization } })).rejects.toMatchObject(
      refused,
    );
  }
});

test("a token survives a change of permissions, but not a password change or the deletion of its user", async () => {
  const { call, root, shop, signIn } = await protectedMember();
  await call(Auth.RoleAdd, { name: "other" }, root);
  await call(Auth.UserGrantRole, { user: "shop", role: "other" }, root);
  await call(KV.Put, { key }, shop);
  await call(Auth.RoleRevokePermission, { role: "shop", ...SHOP }, root);
  await expect(call(KV.Put, { key }, shop)).rejects.toMatchObject({
    code: Status.PERMISSION_DENIED,
  });
  await call(Auth.RoleGrantPermission, { name: "shop", perm: SHOP }, root);
  await call(Auth.UserChangePassword, { name: "shop", password: "new" }, root);
  const refused = { code: Status.UNAUTHENTICATED };
  await expect(call(KV.Put, { key }, shop)).rejects.toMatchObject(refused);
  await expect(signIn("shop")).rejects.toMatchObject({ code: Status.INVALID_ARGUMENT });
  const again = await signIn("shop", "new");
  await call(KV.Put, { key }, again);
  await call(Auth.UserDelete, { name: "shop" }, root);
  await call(Auth.UserAdd, { name: "shop", password: "new" }, root);
  await expect(call(KV.Put, { key }, again)).rejects.toMatchObject(refused);
});

test("disabling authentication invalidates tokens", async () => {
  const { call, root, shop, signIn } = await protectedMember();
  await call(KV.Put, { key }, shop);
  await call(Auth.AuthDisable, {}, root);
  await call(Auth.AuthEnable, {});
  await expect(call(KV.Put, { key }, shop)).rejects.toMatchObject({
    code: Status.UNAUTHENTICATED,
  });
  await call(KV.Put, { key }, await signIn("shop"));
});

test("a user can read its own roles, but no others", async () => {
  const { call, root, shop } = await protectedMember();
  expect((await call(Auth.UserGet, { name: "shop" }, shop)).roles).toEqual(["shop"]);
  expect((await call(Auth.RoleGet, { role: "shop" }, shop)).perm).toHaveLength(1);
  const refused = { code: Status.PERMISSION_DENIED };
  await expect(call(Auth.UserGet, { name: "root" }, shop)).rejects.toMatchObject(refused);
  await expect(call(Auth.RoleGet, { role: "root" }, shop)).rejects.toMatchObject(refused);
  expect((await call(Auth.UserList, {}, root)).users).toEqual(["root", "shop"]);
  expect(await call(Auth.AuthStatus, {})).toMatchObject({ enabled: true, authRevision: 7 });
});

/** Starts a watch on {@link key}. @returns the list of its responses, which has one element so far */
async function watching({ channel, shop }: Awaited<ReturnType<typeof protectedMember>>) {
  const answers: WatchResponse[] = [];
  const stream = channel.stream(Watch.Watch.path, shop, {
    onMessage: (message) => answers.push(WatchResponse.decode(Uint8Array.from(message))),
    onEnd: () => {},
  });
  onTestFinished(() => stream.cancel());
  stream.send(WatchRequest.encode({ createRequest: { key } }));
  await expect.poll(() => answers).toMatchObject([{ created: true, canceled: false }]);
  return answers;
}

test("a watch ends when its user loses read access to the keys", async () => {
  const member = await protectedMember();
  const answers = await watching(member);
  await member.call(Auth.UserRevokeRole, { name: "shop", role: "shop" }, member.root);
  await expect
    .poll(() => answers[1])
    .toMatchObject({
      canceled: true,
      cancelReason: "rpc error: code = PermissionDenied desc = etcdserver: permission denied",
    });
});

test("a watch receives no events written after its user was deleted", async () => {
  const member = await protectedMember();
  const { call, root } = member;
  const answers = await watching(member);
  await call(KV.Put, { key, value: bytes("before") }, root);
  await call(Auth.UserDelete, { name: "shop" }, root);
  await call(KV.Put, { key, value: bytes("after") }, root);
  await expect.poll(() => answers.at(-1)?.canceled).toBe(true);
  const told = answers.flatMap(({ events }) => events.map(({ kv }) => text(kv!.value)));
  expect(told).toEqual(["before"]);
});

test("observing an election ends when the user loses read access to its keys", async () => {
  const { call, channel, root, shop } = await protectedMember();
  const place = bytes("shop/boss/1");
  await call(KV.Put, { key: place, value: bytes("before") }, root);
  const told: string[] = [];
  let tell = () => {};
  const first = new Promise<void>((resolve) => {
    tell = resolve;
  });
  const ended = new Promise((resolve) => {
    const stream = channel.stream(Election.Observe.path, shop, {
      onMessage: (message) => {
        const { kv } = LeaderResponse.decode(Uint8Array.from(message));
        told.push(text(kv!.value));
        tell();
      },
      onEnd: resolve,
    });
    onTestFinished(() => stream.cancel());
    stream.send(LeaderRequest.encode({ name: bytes("shop/boss") }));
    stream.halfClose();
  });
  await first;
  await call(Auth.UserRevokeRole, { name: "shop", role: "shop" }, root);
  await call(KV.Put, { key: place, value: bytes("after") }, root);
  expect(await ended).toMatchObject({ message: "etcdserver: permission denied" });
  expect(told).toEqual(["before"]);
});

test("listing leases requires read access to all their keys", async () => {
  const { call, root, shop } = await protectedMember();
  const { ID } = await call(Lease.LeaseGrant, { TTL: 60 }, root);
  await call(KV.Put, { key, lease: ID }, shop);
  expect((await call(Lease.LeaseTimeToLive, { ID, keys: true }, shop)).keys).toHaveLength(1);
  expect((await call(Lease.LeaseLeases, {}, shop)).leases).toHaveLength(1);
  await call(KV.Put, { key: bytes("bank"), lease: ID }, root);
  const refused = { code: Status.PERMISSION_DENIED };
  await expect(call(Lease.LeaseLeases, {}, shop)).rejects.toMatchObject(refused);
  await expect(call(Lease.LeaseRevoke, { ID }, shop)).rejects.toMatchObject(refused);
  await expect(call(Lease.LeaseTimeToLive, { ID, keys: true }, shop)).rejects.toMatchObject(
    refused,
  );
  expect(await call(Lease.LeaseTimeToLive, { ID }, shop)).toMatchObject({ grantedTTL: 60 });
});

test("signed tokens are accepted by every member that has the key", async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), "conclave-jwt-"));
  const file = join(directory.path, "key.pem");
  const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  await writeFile(file, privateKey.export({ type: "pkcs8", format: "pem" }));
  const authToken = `jwt,sign-method=PS256,priv-key=${file},ttl=1m`;
  const [one, other] = [await protectedMember({ authToken }), await protectedMember({ authToken })];
  expect(one.shop.metadata.token.split(".")).toHaveLength(3);
  await one.call(KV.Put, { key }, other.shop);
  await one.call(Auth.RoleAdd, { name: "more" }, one.root);
  await one.call(KV.Put, { key }, one.shop);
  await one.call(Auth.UserChangePassword, { name: "shop", password: "new" }, one.root);
  await expect(one.call(KV.Put, { key }, one.shop)).rejects.toMatchObject({
    code: Status.UNAUTHENTICATED,
  });
});

test("a password that is changed during its comparison yields no valid token", async () => {
  const authToken = `jwt,sign-method=HS256,priv-key=${await secretFile()}`;
  const { call, root, signIn } = await protectedMember({ authToken, bcryptCost: 9 });
  // A new user, because a verified password would be cached.
  await call(Auth.UserAdd, { name: "late", password: "late" }, root);
  await call(Auth.UserGrantRole, { user: "late", role: "shop" }, root);
  const changed = call(Auth.UserChangePassword, { name: "late", password: "new" }, root);
  // The thread hashes the new password first, and compares the old one after it.
  const used = signIn("late").then(async (late) => {
    await changed;
    return call(KV.Put, { key }, late);
  });
  await expect(used).rejects.toThrow(/authentication failed|invalid auth token/);
  await changed;
});

async function secretFile(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "conclave-jwt-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const file = join(directory, "secret");
  await writeFile(file, "a secret of the members");
  return file;
}
