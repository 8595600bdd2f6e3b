// @module-tag auth
// @module-tag needs/node

import assert from "node:assert/strict";
import { utf8ByteString } from "@conclave/base";
import { Auth, type MethodDescriptor, PermissionType, PutRequest } from "@conclave/wire";
import { beforeEach, expect, test, vi } from "vitest";
import { CommandBatch, CommandKind } from "../command.ts";
import { bytes, Member, text } from "../testing/member.ts";
import { AuthChange, encodeAuthChange, encodeSignIn } from "./auth-change.ts";

let member: Member;

beforeEach(() => {
  member = new Member();
});

function change<Init>(
  kind: AuthChange,
  { request }: MethodDescriptor<unknown, unknown, Init, never>,
  message: Init,
  user?: string,
): string {
  const body = encodeAuthChange(kind, request.encode(message));
  const result = member.execute(CommandKind.AUTH, body, user);
  return result.kind === "refused" ? result.refusal : result.kind;
}

const addUser = (name: string, user?: string) =>
  change(AuthChange.USER_ADD, Auth.UserAdd, { name, hashedPassword: "aGFzaA==" }, user);
const deleteUser = (name: string) => change(AuthChange.USER_DELETE, Auth.UserDelete, { name });
const grantRole = (user: string, role: string) =>
  change(AuthChange.USER_GRANT_ROLE, Auth.UserGrantRole, { user, role });
const revokeRole = (name: string, role: string) =>
  change(AuthChange.USER_REVOKE_ROLE, Auth.UserRevokeRole, { name, role });
const addRole = (name: string) => change(AuthChange.ROLE_ADD, Auth.RoleAdd, { name });
const deleteRole = (role: string) => change(AuthChange.ROLE_DELETE, Auth.RoleDelete, { role });
const permit = (name: string, key: string, end = "", permType: PermissionType = 2) =>
  change(AuthChange.ROLE_GRANT_PERMISSION, Auth.RoleGrantPermission, {
    name,
    perm: { permType, key: bytes(key), rangeEnd: bytes(end) },
  });
const forbid = (role: string, key: string, end = "") =>
  change(AuthChange.ROLE_REVOKE_PERMISSION, Auth.RoleRevokePermission, {
    role,
    key: bytes(key),
    rangeEnd: bytes(end),
  });
const enable = (user?: string) => change(AuthChange.ENABLE, Auth.AuthEnable, {}, user);
const disable = (user?: string) => change(AuthChange.DISABLE, Auth.AuthDisable, {}, user);

/** Users root and shop. The latter has full access to the prefix shop/. */
function protect(): void {
  const steps = [
    addUser("root"),
    grantRole("root", "root"),
    addUser("shop"),
    addRole("shop"),
    permit("shop", "shop/", "shop0"),
    grantRole("shop", "shop"),
    enable(),
  ];
  expect(new Set(steps)).toEqual(new Set(["auth"]));
  member.user = "root";
}

/** Applies one entry with all these changes, and a put for each string among them. */
function applyTogether(commands: readonly (Uint8Array | string)[]): void {
  const batch = new CommandBatch(1 << 24);
  const root = utf8ByteString(member.user);
  for (const body of commands) {
    if (typeof body !== "string") batch.append(CommandKind.AUTH, 1, 1, body, root);
    else batch.append(CommandKind.PUT, 1, 1, PutRequest.encode({ key: bytes(body) }), root);
  }
  member.applyData(batch.take(), ({ kind }) => assert.notEqual(kind, "refused"));
}

const permitting = (name: string, key: string): Uint8Array =>
  encodeAuthChange(
    AuthChange.ROLE_GRANT_PERMISSION,
    Auth.RoleGrantPermission.request.encode({ name, perm: { key: bytes(key) } }),
  );
const forbidding = (role: string, key: string): Uint8Array =>
  encodeAuthChange(
    AuthChange.ROLE_REVOKE_PERMISSION,
    Auth.RoleRevokePermission.request.encode({ role, key: bytes(key) }),
  );

test("an entry stores a role and a user once, however often it changes them", () => {
  protect();
  const names = Array.from({ length: 300 }, (_, at) => `n${(at * 7) % 300}`);
  for (const name of names) addRole(name);
  const granting = (role: string): Uint8Array =>
    encodeAuthChange(
      AuthChange.USER_GRANT_ROLE,
      Auth.UserGrantRole.request.encode({ user: "shop", role }),
    );
  const put = vi.spyOn(member.store, "put");
  applyTogether(names.flatMap((name) => [permitting("shop", name), granting(name)]));
  const stored = put.mock.calls.map(([key]) => key).filter((key) => key.endsWith("shop"));
  expect(stored).toEqual(["hshop", "gshop"]);
  const { digest } = member.machine;
  member.restart();
  const { users } = member.machine;
  const shop = utf8ByteString("shop");
  expect(member.machine.digest).toBe(digest);
  expect(users.user(shop)?.roles).toEqual([...names.sort(), "shop"]);
  const keys = users
    .role(shop)!
    .list()
    .map(({ key }) => text(key));
  expect(keys).toEqual([...names, "shop/"]);
});

test("consecutive losses are reported together, before the next command of another kind", () => {
  protect();
  for (const key of ["a", "b", "c", "d"]) permit("shop", key);
  const reports: unknown[] = [];
  const { machine } = member;
  machine.users.observeLosses((isAffected) => {
    const affected = ["root", "shop"].filter((name) => isAffected(utf8ByteString(name)));
    const left = machine.users.role(utf8ByteString("shop"))!.count;
    reports.push({ affected, left, revision: machine.revision });
  });
  const [a, b, c, d] = ["a", "b", "c", "d"].map((key) => forbidding("shop", key));
  applyTogether([a!, b!, "key", c!, permitting("shop", "c"), d!]);
  expect(reports).toEqual([
    { affected: ["shop"], left: 3, revision: 1 },
    { affected: ["shop"], left: 2, revision: 2 },
    { affected: ["shop"], left: 2, revision: 2 },
  ]);
});

// The errors are those of etcd's server/auth/store.go.
test("invalid changes are refused", () => {
  expect(addUser("")).toBe("userEmpty");
  expect(addRole("")).toBe("roleEmpty");
  expect(addUser("a")).toBe("auth");
  expect(addRole("r")).toBe("auth");
  expect(addUser("a")).toBe("userAlreadyExists");
  expect(addRole("r")).toBe("roleAlreadyExists");
  expect(deleteUser("b")).toBe("userNotFound");
  expect(deleteRole("s")).toBe("roleNotFound");
  expect(grantRole("b", "r")).toBe("userNotFound");
  expect(grantRole("a", "s")).toBe("roleNotFound");
  expect(revokeRole("a", "r")).toBe("roleNotGranted");
  expect(permit("s", "k")).toBe("roleNotFound");
  expect(permit("r", "")).toBe("invalidAuthManagement");
  expect(permit("r", "k", "j")).toBe("invalidAuthManagement");
  expect(forbid("r", "k")).toBe("permissionNotGranted");
  const nothing = change(AuthChange.ROLE_GRANT_PERMISSION, Auth.RoleGrantPermission, { name: "r" });
  expect(nothing).toBe("permissionNotGiven");
});

test("authentication can be enabled only once a root user exists", () => {
  expect(enable()).toBe("rootUserNotExist");
  addUser("root");
  expect(enable()).toBe("rootRoleNotExist");
  grantRole("root", "root");
  expect(enable()).toBe("auth");
  expect(member.machine.users.isEnabled).toBe(true);
  member.user = "root";
  expect(deleteUser("root")).toBe("invalidAuthManagement");
  expect(revokeRole("root", "root")).toBe("invalidAuthManagement");
  expect(deleteRole("root")).toBe("invalidAuthManagement");
});

test("the auth revision increases with each change, but not when authentication is enabled", () => {
  const { users } = member.machine;
  expect(users.revision).toBe(1);
  protect();
  expect(users.revision).toBe(7);
  grantRole("shop", "shop"); // has it already
  expect(users.revision).toBe(7);
  disable();
  expect(users.revision).toBe(8);
});

test("permissions are checked when a command is applied", () => {
  protect();
  const put = (key: string, user: string) => {
    const body = PutRequest.encode({ key: bytes(key) });
    const result = member.execute(CommandKind.PUT, body, user);
    return result.kind === "refused" ? result.refusal : result.kind;
  };
  expect(put("shop/1", "shop")).toBe("put");
  expect(put("bank/1", "shop")).toBe("permissionDenied");
  expect(put("bank/1", "")).toBe("userEmpty");
  expect(put("bank/1", "nobody")).toBe("permissionDenied");
  expect(put("bank/1", "root")).toBe("put");
  expect(addUser("thief", "shop")).toBe("permissionDenied");
  expect(addUser("thief", "")).toBe("userEmpty");
  expect(addUser("thief", "nobody")).toBe("userNotFound");
  forbid("shop", "shop/", "shop0");
  expect(put("shop/1", "shop")).toBe("permissionDenied");
  disable();
  expect(put("bank/1", "")).toBe("put");
});

test("revoking a lease requires write permission for all its keys", () => {
  protect();
  for (const id of [1n, 2n]) {
    member.grant(id);
    member.put(`shop/${id}`, "", { lease: id });
  }
  member.put("bank/2", "", { lease: 2n });
  member.user = "shop";
  expect(member.revoke(2n)).toMatchObject({ refusal: "permissionDenied" });
  expect(member.put("shop/3", "", { lease: 2n })).toMatchObject({ refusal: "permissionDenied" });
  expect(member.revoke(1n).kind).toBe("lease-revoke");
  // Internal commands are not checked.
  member.user = "";
  expect(member.expire(member.term, 2n)).toMatchObject({ expired: [2n] });
});

test("a deleted role is revoked from all users", () => {
  protect();
  deleteRole("shop");
  expect(member.machine.users.user(utf8ByteString("shop"))?.roles).toEqual([]);
});

test("names and keys are sorted bytewise", () => {
  for (const name of ["ü", "z", "\u{1f511}", "\uffee", "a"]) addUser(name);
  const names = member.machine.users.userNames().map((name) => Buffer.from(name, "latin1"));
  expect(names.map(String)).toEqual(["a", "z", "ü", "\uffee", "\u{1f511}"]);
  addRole("r");
  for (const key of ["b", "a", "c"]) permit("r", key);
  permit("r", "b", "", PermissionType.READ); // takes the place of the other
  const keyPermission = member.machine.users.role(utf8ByteString("r"))!.list();
  expect(keyPermission.map(({ key, permType }) => text(key) + permType)).toEqual([
    "a2",
    "b0",
    "c2",
  ]);
});

test("users survive a restart, and are included in the digest", () => {
  const before = member.machine.digest;
  protect();
  const { digest } = member.machine;
  const hash = member.machine.stateHash();
  expect(digest).not.toBe(before);
  member.restart();
  expect(member.machine.users.isEnabled).toBe(true);
  expect(member.machine.users.revision).toBe(7);
  expect([member.machine.digest, member.machine.stateHash()]).toEqual([digest, hash]);
  member.user = "shop";
  expect(member.put("shop/1").kind).toBe("put");
  expect(member.put("bank/1").kind).toBe("refused");
});

test("the previous permissions stay in effect while a snapshot is loaded", () => {
  protect();
  const { machine } = member;
  machine.reset();
  expect(machine.users.isEnabled).toBe(true);
  expect(machine.users.refusal(utf8ByteString("shop"), () => false)).toBe("permissionDenied");
  machine.finishLoad(); // an empty state
  expect(machine.users.isEnabled).toBe(false);
});

test("a sign-in is refused if the password changed after it was verified", () => {
  const signedIn: string[] = [];
  const { users } = member.machine;
  users.observeSignIns((name, { tokenHash }) => signedIn.push(`${name}:${text(tokenHash)}`));
  const signIn = (since: number, token: string) => {
    const body = encodeSignIn({ since, tokenHash: bytes(token) });
    const command = encodeAuthChange(AuthChange.SIGN_IN, body);
    const result = member.execute(CommandKind.AUTH, command, "shop");
    return result.kind === "refused" ? result.refusal : result.kind;
  };
  expect(signIn(1, "early")).toBe("authNotEnabled");
  protect();
  const since = users.since(utf8ByteString("shop"))!;
  expect(signIn(since, "one")).toBe("auth");
  grantRole("shop", "root");
  expect(signIn(since, "two")).toBe("auth");
  change(AuthChange.USER_CHANGE_PASSWORD, Auth.UserChangePassword, { name: "shop" });
  expect(signIn(since, "three")).toBe("authOldRevision");
  deleteUser("shop");
  expect(signIn(since, "four")).toBe("authOldRevision");
  expect(signedIn).toEqual(["shop:one", "shop:two"]);
});

test("a snapshot invalidates all tokens if authentication may have been disabled in between", () => {
  protect();
  const lagging = new Member().machine.users;
  const install = (): void => {
    lagging.clear();
    for (const record of member.machine.users.records()) lagging.load(...record);
    lagging.finishLoad();
  };
  install();
  const onDisable = vi.fn();
  lagging.observeSignIns(() => {}, onDisable);
  install();
  expect(onDisable).not.toHaveBeenCalled();
  expect([disable(), enable()]).toEqual(["auth", "auth"]);
  install();
  expect(onDisable).toHaveBeenCalledOnce();
});
