// @module-tag auth
// @module-tag needs/node
// @module-tag slow

import { mkdtempDisposable, readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  Auth,
  Cluster,
  KV,
  Lease,
  Lock,
  Maintenance,
  PermissionType,
  Watch,
  WatchRequest,
} from "@conclave/wire";
import { expect, test } from "vitest";
import { bytes, runningMember } from "../testing/running-member.ts";

test("the audit log records writes and denied requests with their users, and no secrets", async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), "conclave-audit-"));
  const auditLog = join(directory.path, "audit.log");
  const { call, channel, server } = await runningMember({ auditLog, bcryptCost: 4 });
  for (const name of ["root", "shop"]) {
    await call(Auth.UserAdd, { name, password: "s3cret" });
    await call(Auth.RoleAdd, { name });
    await call(Auth.UserGrantRole, { user: name, role: name });
  }
  const perm = { permType: PermissionType.READWRITE, key: bytes("a"), rangeEnd: bytes("b") };
  await call(Auth.RoleGrantPermission, { name: "shop", perm });
  await call(Auth.AuthEnable, {});
  const { token } = await call(Auth.Authenticate, { name: "shop", password: "s3cret" });
  const shop = { metadata: { token } };
  await call(KV.Put, { key: bytes("a/1"), value: bytes("v4lue") }, shop);
  await call(KV.Range, { key: bytes("a/1") }, shop);
  const put = { requestPut: { key: bytes("a/2"), value: bytes("v4lue") } };
  await call(KV.Txn, { success: [{ requestTxn: { success: [put] } }] }, shop);
  await call(KV.DeleteRange, { key: bytes("a"), rangeEnd: bytes("b") }, shop);
  await call(Lock.Lock, { name: bytes("a/lock") }, shop);
  await expect(call(KV.Range, { key: bytes("c") }, shop)).rejects.toThrow("denied");
  const get = (key: string) => ({ requestRange: { key: bytes(key) } });
  await call(KV.Txn, { success: [get("a/1")] }, shop);
  const foreign = { compare: [{ key: bytes("c/1") }], success: [put], failure: [get("c/2")] };
  await expect(call(KV.Txn, foreign, shop)).rejects.toThrow("denied");
  await expect(call(KV.Txn, { success: [get("c/3")] }, shop)).rejects.toThrow("denied");
  const watch = { createRequest: { key: bytes("c"), rangeEnd: bytes("d") } };
  await new Promise<void>((resolve) => {
    const stream = channel.stream(Watch.Watch.path, shop, {
      onMessage: () => {
        stream.cancel();
        resolve();
      },
      onEnd: () => {},
    });
    stream.send(WatchRequest.encode(watch));
  });
  await expect(call(KV.Put, { key: bytes("c") })).rejects.toThrow("empty");
  await expect(call(Auth.Authenticate, { name: "shop", password: "gue55" })).rejects.toThrow();
  await server.close();
  const text = await readFile(auditLog, "utf8");
  for (const secret of ["s3cret", "v4lue", "gue55", token]) expect(text).not.toContain(secret);
  const lines = text
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));
  const told = lines.slice(-11).map(({ time, from, ...line }) => {
    expect(Date.parse(time)).toBeGreaterThan(0);
    expect(from).toMatch(/^127\.0\.0\.1:\d+$/);
    return line;
  });
  const denied = "etcdserver: permission denied";
  const start = lines[0].revision;
  expect(told).toEqual([
    { user: null, method: "Auth.Authenticate", about: ["shop"], revision: start },
    { user: "shop", method: "KV.Put", about: ["a/1"], revision: start + 1 },
    { user: "shop", method: "KV.Txn", about: ["a/2"], revision: start + 2 },
    { user: "shop", method: "KV.DeleteRange", about: [["a", "b"]], revision: start + 3 },
    { user: "shop", method: "Lock.Lock", about: ["a/lock"], revision: start + 4 },
    { user: "shop", method: "KV.Range", about: ["c"], refused: denied },
    { user: "shop", method: "KV.Txn", about: ["c/1", "a/2", "c/2"], refused: denied },
    { user: "shop", method: "KV.Txn", about: ["c/3"], refused: denied },
    { user: "shop", method: "Watch.Watch", about: [["c", "d"]], refused: denied },
    { user: null, method: "KV.Put", about: ["c"], refused: "etcdserver: user name is empty" },
    expect.objectContaining({ user: null, method: "Auth.Authenticate", about: ["shop"] }),
  ]);
});

test("the audit log names the user of a denied administrative request, and the subject of every line", async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), "conclave-audit-"));
  const auditLog = join(directory.path, "audit.log");
  const { call, channel, server } = await runningMember({ auditLog, bcryptCost: 4 });
  for (const name of ["root", "shop"]) {
    await call(Auth.UserAdd, { name, password: "s3cret" });
    await call(Auth.RoleAdd, { name });
  }
  await call(Auth.UserGrantRole, { user: "root", role: "root" });
  await call(Auth.AuthEnable, {});
  const as = (user: string, password = "s3cret") => {
    const basic = Buffer.from(`${user}:${password}`).toString("base64");
    return { metadata: { authorization: `Basic ${basic}` } };
  };
  const ended = (method: { readonly path: string }, body: Uint8Array, user: string) =>
    new Promise<void>((resolve) => {
      const stream = channel.stream(method.path, as(user), {
        onMessage: () => {},
        onEnd: () => resolve(),
      });
      stream.send(body);
      stream.halfClose();
    });
  const shop = as("shop");
  const { ID } = await call(Lease.LeaseGrant, { TTL: 60 }, as("root"));
  const lease = `lease ${ID.toString(16)}`;
  await call(KV.Put, { key: bytes("a"), lease: ID }, as("root"));
  await ended(Maintenance.Snapshot, new Uint8Array(0), "root");
  await ended(Maintenance.Snapshot, new Uint8Array(0), "shop");
  await ended(Lease.LeaseKeepAlive, Lease.LeaseKeepAlive.request.encode({ ID }), "shop");
  await Promise.allSettled([call(Auth.AuthDisable, {}, shop)]);
  await Promise.allSettled([call(Auth.UserList, {}, shop)]);
  await Promise.allSettled([call(KV.Compact, { revision: 1 }, shop)]);
  await Promise.allSettled([call(Maintenance.MoveLeader, { targetID: 7n }, shop)]);
  await Promise.allSettled([call(Maintenance.HashKV, {}, shop)]);
  await Promise.allSettled([call(Cluster.MemberRemove, { ID: 7n }, shop)]);
  await Promise.allSettled([call(Auth.UserChangePassword, { name: "root" }, shop)]);
  await Promise.allSettled([call(Auth.UserGet, { name: "root" }, shop)]);
  await Promise.allSettled([call(Auth.RoleGet, { role: "root" }, shop)]);
  await Promise.allSettled([call(Lease.LeaseTimeToLive, { ID, keys: true }, shop)]);
  await Promise.allSettled([call(KV.Range, { key: bytes("a") }, as("shop", "gue55"))]);
  await server.close();
  const lines = (await readFile(auditLog, "utf8")).trimEnd().split("\n");
  const told = lines.slice(-16).map((line) => {
    const { user, claimed, method, about, refused } = JSON.parse(line);
    return [user ?? `not ${claimed}`, method, about, refused !== undefined];
  });
  expect(told).toEqual([
    ["root", "Lease.LeaseGrant", [lease], false],
    ["root", "KV.Put", ["a"], false],
    ["root", "Maintenance.Snapshot", [], false],
    ["shop", "Maintenance.Snapshot", [], true],
    ["shop", "Lease.LeaseKeepAlive", [lease], true],
    ["shop", "Auth.AuthDisable", [], true],
    ["shop", "Auth.UserList", [], true],
    ["shop", "KV.Compact", [], true],
    ["shop", "Maintenance.MoveLeader", ["member 7"], true],
    ["shop", "Maintenance.HashKV", [], true],
    ["shop", "Cluster.MemberRemove", ["member 7"], true],
    ["shop", "Auth.UserChangePassword", ["root"], true],
    ["shop", "Auth.UserGet", ["root"], true],
    ["shop", "Auth.RoleGet", ["root"], true],
    ["shop", "Lease.LeaseTimeToLive", [lease], true],
    ["not shop", "KV.Range", ["a"], true],
  ]);
});

test("a write is logged once even if its response is sent in pieces or dropped", async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), "conclave-audit-"));
  const auditLog = join(directory.path, "audit.log");
  const { call, server } = await runningMember({ auditLog, maxResponseBytes: 4_500_000 });
  const value = new Uint8Array(1_000_000);
  for (const key of ["a1", "a2", "a3", "a4", "a5"]) await call(KV.Put, { key: bytes(key), value });
  const get = { requestRange: { key: bytes("a"), rangeEnd: bytes("a4") } };
  await call(KV.Txn, { success: [get, { requestPut: { key: bytes("b") } }] });
  const deletion = { key: bytes("a"), rangeEnd: bytes("b"), prevKv: true };
  await expect(call(KV.DeleteRange, deletion)).rejects.toThrow("response was dropped");
  await server.close();
  const lines = (await readFile(auditLog, "utf8")).trimEnd().split("\n");
  const first = JSON.parse(lines[0]!).revision;
  expect(lines.slice(5).map((line) => JSON.parse(line))).toMatchObject([
    { method: "KV.Txn", about: ["b"], revision: first + 5 },
    { method: "KV.DeleteRange", about: [["a", "b"]], revision: first + 6 },
  ]);
});
