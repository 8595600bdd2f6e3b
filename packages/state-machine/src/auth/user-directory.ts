import { type ByteString, byteStringOf, bytesOf, utf8ByteString } from "@conclave/base";
import {
  AuthRoleAddRequest,
  AuthRoleDeleteRequest,
  AuthRoleGrantPermissionRequest,
  AuthRoleRevokePermissionRequest,
  AuthUserAddRequest,
  AuthUserChangePasswordRequest,
  AuthUserDeleteRequest,
  AuthUserGrantRoleRequest,
  AuthUserRevokeRoleRequest,
  type Permission,
  Role,
  type SetLimitsRequest,
  User,
  UserResources,
} from "@conclave/wire";
import { hashOfRecord, type StateDigest } from "../store/digest.ts";
import { countAt, encodeCounts, TABLE } from "../store/records.ts";
import type { Refusal } from "../store/refusal.ts";
import type { StateStore } from "../store/state-store.ts";
import { AuthChange, decodeSignIn, type SignIn } from "./auth-change.ts";
import { isOpenEnd } from "./key-ranges.ts";
import { KnownUser } from "./known-user.ts";
import { Rights } from "./rights.ts";
import { RolePermissions } from "./role-permissions.ts";

const SETTINGS = TABLE.auth as string as ByteString;
/** The name of the administrator user and role. */
const ROOT = "root";
const ROOT_NAME = utf8ByteString(ROOT);
/** etcd counts the creation of its auth store as a revision. */
const FIRST_REVISION = 1;

/** What can be limited for a user. */
export const RESOURCES = ["storedBytes", "leases", "watches", "requestsPerSecond"] as const;
export type Resource = (typeof RESOURCES)[number];

/** Notified of each sign-in. Tokens are temporary, so they are not part of the state. */
export type SignInObserver = (user: ByteString, signIn: SignIn) => void;

/**
 * Notified that users may have lost permissions, or that their sign-ins have become invalid.
 * `isAffected` is valid during the call.
 */
export type LossObserver = (isAffected: (user: ByteString) => boolean) => void;

/** Changes that can only take rights away. */
const TAKES_RIGHTS: ReadonlySet<number | undefined> = new Set([
  AuthChange.USER_DELETE,
  AuthChange.USER_CHANGE_PASSWORD,
  AuthChange.USER_REVOKE_ROLE,
  AuthChange.ROLE_DELETE,
  AuthChange.ROLE_REVOKE_PERMISSION,
]);

/**
 * The auth store: users, roles and whether authentication is enabled. All of it is stored in records, and so is part of snapshots and of
 * the digest. While a snapshot is being loaded, the previous state stays in effect.
 *
 * Names are UTF-8 byte strings, which determines their order and their record keys. One entry may
 * change a user or a role thousands of times, so its record is written once, by {@link endEntry}.
 */
export class UserDirectory {
  readonly #store: StateStore;
  readonly #digest: StateDigest;
  /** All records of this directory, as stored. */
  readonly #records = new Map<ByteString, Uint8Array>();
  #users = new Map<ByteString, KnownUser>();
  #roles = new Map<ByteString, RolePermissions>();
  /** The users of each role. No set is empty. */
  #holders = new Map<string, Set<ByteString>>();
  /** The keys of the users' and roles' records that this entry has made outdated. */
  readonly #outdated = new Set<string>();
  /** The same keys, for losses that are not reported yet. {@link SETTINGS} stands for everybody. */
  readonly #losses = new Set<string>();
  #limits = new Map<ByteString, UserResources>();
  /** Computed on demand, and cleared on every change. */
  readonly #rights = new Map<ByteString, Rights>();
  #isEnabled = false;
  #revision = FIRST_REVISION;
  #onSignIn: SignInObserver = () => {};
  #onDisable: () => void = () => {};
  #onRightsTaken: LossObserver = () => {};

  constructor(store: StateStore, digest: StateDigest) {
    this.#store = store;
    this.#digest = digest;
  }

  /** Whether authentication is enabled. */
  get isEnabled(): boolean {
    return this.#isEnabled;
  }

  /** Incremented by each change to users and roles. */
  get revision(): number {
    return this.#revision;
  }

  /** Whether there has never been a user or a role. */
  get isUnused(): boolean {
    return this.#revision <= FIRST_REVISION;
  }

  /**
   * `onDisable` is called when authentication is disabled, which invalidates all tokens, as in
   * etcd. It is also called when a snapshot skips changes, because that may be among them.
   */
  observeSignIns(observer: SignInObserver, onDisable: () => void = () => {}): void {
    this.#onSignIn = observer;
    this.#onDisable = onDisable;
  }

  /** See {@link reportLosses}. */
  observeLosses(observer: LossObserver): void {
    this.#onRightsTaken = observer;
  }

  get userCount(): number {
    return this.#users.size;
  }

  get roleCount(): number {
    return this.#roles.size;
  }

  userNames(): ByteString[] {
    return [...this.#users.keys()].sort();
  }

  roleNames(): ByteString[] {
    return [...this.#roles.keys()].sort();
  }

  user(name: ByteString): User | null {
    return this.#users.get(name)?.message ?? null;
  }

  role(name: ByteString): Pick<RolePermissions, "count" | "list"> | null {
    return this.#roles.get(name) ?? null;
  }

  /** The users that have any limit. A limit of 0 means unlimited. */
  get limits(): ReadonlyMap<ByteString, UserResources> {
    return this.#limits;
  }

  /** See {@link KnownUser}. Returns null for an unknown user. */
  since(name: ByteString): number | null {
    return this.#users.get(name)?.since ?? null;
  }

  /** @param user empty if unauthenticated @returns the refusal if the user's rights fail `test`, or else null */
  refusal(user: ByteString, test: (rights: Rights) => boolean): Refusal | null {
    if (!this.#isEnabled) return null;
    if (user === "") return "userEmpty";
    const rights = this.rightsOf(user);
    return rights !== null && (rights.isRoot || test(rights)) ? null : "permissionDenied";
  }

  /** Like {@link refusal}, for operations that require root. */
  refusalButRoot(user: ByteString): Refusal | null {
    if (!this.#isEnabled || this.#hasRole(user, ROOT)) return null;
    if (user === "") return "userEmpty";
    return this.#users.has(user) ? "permissionDenied" : "userNotFound";
  }

  #hasRole(user: ByteString, role: string): boolean {
    return this.#holders.get(role)?.has(user) === true;
  }

  /** Returns null for an unknown user. */
  rightsOf(name: ByteString): Rights | null {
    const known = this.#rights.get(name);
    if (known !== undefined) return known;
    const user = this.user(name);
    if (user === null) return null;
    const isRoot = this.#hasRole(name, ROOT);
    const roleOf = (role: string) => this.#roles.get(utf8ByteString(role)) ?? [];
    const rights = new Rights(isRoot, isRoot ? [] : user.roles.flatMap(roleOf));
    this.#rights.set(name, rights);
    return rights;
  }

  /** Executes an AUTH command from `user`. @returns why it was refused, or null */
  execute(body: Uint8Array, user: ByteString): Refusal | null {
    const change = body[0];
    const request = body.subarray(1);
    if (!TAKES_RIGHTS.has(change)) this.reportLosses();
    if (change === AuthChange.SIGN_IN) return this.#signIn(user, decodeSignIn(request));
    return this.refusalButRoot(user) ?? this.#change(change, request);
  }

  /**
   * Call before any command but AUTH, so that its events do not reach users that have lost the
   * permission. Consecutive losses are reported together, because the observer's work is large.
   */
  reportLosses(): void {
    if (this.#losses.size > 0) this.#takeLosses();
  }

  /** A method of its own, because its closures would cost every command an allocation. */
  #takeLosses(): void {
    const losses = this.#losses;
    const isLost = (role: string): boolean => losses.has(TABLE.role + utf8ByteString(role));
    const isAffected = (name: ByteString): boolean =>
      losses.has(SETTINGS) ||
      losses.has(TABLE.user + name) ||
      (this.user(name)?.roles.some(isLost) ?? false);
    if (this.#isEnabled || losses.has(SETTINGS)) this.#onRightsTaken(isAffected);
    losses.clear();
  }

  /** Call after the last command of each entry. Writes the records of changed users and roles. */
  endEntry(): void {
    this.reportLosses();
    if (this.#outdated.size === 0) return;
    for (const key of this.#outdated) {
      const name = key.slice(1) as ByteString;
      const record =
        key[0] === TABLE.user
          ? this.#users.get(name)?.encode()
          : this.#roles.get(name)?.encode(name);
      this.#save(key, record === undefined ? null : unpooled(record));
    }
    this.#outdated.clear();
  }

  /** Executes a command of kind USER_LIMITS from `caller`. @returns why it was refused, or null */
  setLimits({ user, limits }: SetLimitsRequest, caller: ByteString): Refusal | null {
    const name = utf8ByteString(user);
    const refusal = this.refusalButRoot(caller) ?? (this.#users.has(name) ? null : "userNotFound");
    if (refusal !== null) return refusal;
    const merged = { ...(this.#limits.get(name) ?? UserResources.create()) };
    for (const resource of RESOURCES) {
      if (limits?.[resource]) merged[resource] = Math.max(0, limits[resource]);
    }
    this.#saveLimits(name, RESOURCES.some((resource) => merged[resource] > 0) ? merged : null);
    return this.#endChange();
  }

  #saveLimits(name: ByteString, limits: UserResources | null): void {
    this.#save(TABLE.limits + name, limits && unpooled(UserResources.encode(limits)));
    if (limits === null) this.#limits.delete(name);
    else this.#limits.set(name, limits);
  }

  #change(change: number | undefined, request: Uint8Array): Refusal | null {
    switch (change) {
      case AuthChange.ENABLE:
        return this.#enable();
      case AuthChange.DISABLE:
        if (!this.#isEnabled) return null;
        this.#saveSettings(false, this.#revision + 1);
        this.#losses.add(SETTINGS); // Other machines may no longer be served.
        this.#onDisable();
        return null;
      case AuthChange.USER_ADD:
        return this.#addUser(AuthUserAddRequest.decode(request));
      case AuthChange.USER_DELETE:
        return this.#deleteUser(AuthUserDeleteRequest.decode(request));
      case AuthChange.USER_CHANGE_PASSWORD:
        return this.#changePassword(AuthUserChangePasswordRequest.decode(request));
      case AuthChange.USER_GRANT_ROLE:
        return this.#grantRole(AuthUserGrantRoleRequest.decode(request));
      case AuthChange.USER_REVOKE_ROLE:
        return this.#revokeRole(AuthUserRevokeRoleRequest.decode(request));
      case AuthChange.ROLE_ADD:
        return this.#addRole(AuthRoleAddRequest.decode(request));
      case AuthChange.ROLE_DELETE:
        return this.#deleteRole(AuthRoleDeleteRequest.decode(request));
      case AuthChange.ROLE_GRANT_PERMISSION:
        return this.#grantPermission(AuthRoleGrantPermissionRequest.decode(request));
      case AuthChange.ROLE_REVOKE_PERMISSION:
        return this.#revokePermission(AuthRoleRevokePermissionRequest.decode(request));
      default:
        return "unknownMethod";
    }
  }

  /** The `root` role is recognized by name, and need not have been created. */
  #enable(): Refusal | null {
    if (this.#isEnabled) return null;
    const root = this.user(ROOT_NAME);
    if (root === null) return "rootUserNotExist";
    if (!root.roles.includes(ROOT)) return "rootRoleNotExist";
    this.#saveSettings(true, this.#revision);
    this.#losses.add(SETTINGS);
    return null;
  }

  #signIn(name: ByteString, signIn: SignIn): Refusal | null {
    if (!this.#isEnabled) return "authNotEnabled";
    if (this.since(name) !== signIn.since) return "authOldRevision";
    this.#onSignIn(name, signIn);
    return null;
  }

  #addUser({ name, hashedPassword, options }: AuthUserAddRequest): Refusal | null {
    const key = utf8ByteString(name);
    if (name === "") return "userEmpty";
    if (this.#users.has(key)) return "userAlreadyExists";
    const user = User.create({
      name: unpooled(bytesOf(key)),
      password: options?.noPassword ? NO_BYTES : fromBase64(hashedPassword),
      options: options ?? { noPassword: false },
    });
    this.#users.set(key, new KnownUser(user, this.#revision + 1));
    return this.#endChangeOf(TABLE.user + key);
  }

  #deleteUser({ name }: AuthUserDeleteRequest): Refusal | null {
    if (this.#isEnabled && name === ROOT) return "invalidAuthManagement";
    const key = utf8ByteString(name);
    const user = this.user(key);
    if (user === null) return "userNotFound";
    this.#users.delete(key);
    for (const role of user.roles) this.#removeHolder(role, key);
    if (this.#limits.has(key)) this.#saveLimits(key, null);
    this.#losses.add(TABLE.user + key);
    return this.#endChangeOf(TABLE.user + key);
  }

  #changePassword({ name, hashedPassword }: AuthUserChangePasswordRequest): Refusal | null {
    const key = utf8ByteString(name);
    const user = this.#users.get(key);
    if (user === undefined) return "userNotFound";
    const password = user.message.options?.noPassword ? NO_BYTES : fromBase64(hashedPassword);
    user.setPassword(password, this.#revision + 1);
    this.#losses.add(TABLE.user + key);
    return this.#endChangeOf(TABLE.user + key);
  }

  #grantRole({ user: name, role }: AuthUserGrantRoleRequest): Refusal | null {
    const key = utf8ByteString(name);
    const user = this.#users.get(key);
    if (user === undefined) return "userNotFound";
    if (role !== ROOT && !this.#roles.has(utf8ByteString(role))) return "roleNotFound";
    if (this.#hasRole(key, role)) return null;
    user.addRole(role);
    this.#addHolder(role, key);
    return this.#endChangeOf(TABLE.user + key);
  }

  #revokeRole({ name, role }: AuthUserRevokeRoleRequest): Refusal | null {
    if (this.#isEnabled && name === ROOT && role === ROOT) return "invalidAuthManagement";
    const key = utf8ByteString(name);
    if (!this.#users.has(key)) return "userNotFound";
    if (!this.#hasRole(key, role)) return "roleNotGranted";
    this.#takeRole(key, role);
    return this.#endChange();
  }

  #takeRole(name: ByteString, role: string): void {
    this.#users.get(name)!.removeRole(role);
    this.#removeHolder(role, name);
    this.#losses.add(TABLE.user + name);
    this.#outdated.add(TABLE.user + name);
  }

  #addHolder(role: string, user: ByteString): void {
    this.#holders.getOrInsertComputed(role, () => new Set<ByteString>()).add(user);
  }

  #removeHolder(role: string, user: ByteString): void {
    const holders = this.#holders.get(role);
    if (holders?.delete(user) && holders.size === 0) this.#holders.delete(role);
  }

  #addRole({ name }: AuthRoleAddRequest): Refusal | null {
    const key = utf8ByteString(name);
    if (name === "") return "roleEmpty";
    if (this.#roles.has(key)) return "roleAlreadyExists";
    this.#roles.set(key, new RolePermissions());
    return this.#endChangeOf(TABLE.role + key);
  }

  #deleteRole({ role }: AuthRoleDeleteRequest): Refusal | null {
    if (this.#isEnabled && role === ROOT) return "invalidAuthManagement";
    const key = utf8ByteString(role);
    if (!this.#roles.delete(key)) return "roleNotFound";
    for (const name of this.#holders.get(role) ?? []) this.#takeRole(name, role);
    return this.#endChangeOf(TABLE.role + key);
  }

  #grantPermission({ name, perm }: AuthRoleGrantPermissionRequest): Refusal | null {
    if (perm === null) return "permissionNotGiven";
    if (!isRange(perm)) return "invalidAuthManagement";
    const key = utf8ByteString(name);
    const role = this.#roles.get(key);
    if (role === undefined) return "roleNotFound";
    if (role.grant(perm)) this.#losses.add(TABLE.role + key);
    return this.#endChangeOf(TABLE.role + key);
  }

  #revokePermission(request: AuthRoleRevokePermissionRequest): Refusal | null {
    const key = utf8ByteString(request.role);
    const role = this.#roles.get(key);
    if (role === undefined) return "roleNotFound";
    if (!role.maybeRevoke(request)) return "permissionNotGranted";
    this.#losses.add(TABLE.role + key);
    return this.#endChangeOf(TABLE.role + key);
  }

  #endChangeOf(recordKey: string): null {
    this.#outdated.add(recordKey);
    return this.#endChange();
  }

  #endChange(): null {
    this.#saveSettings(this.#isEnabled, this.#revision + 1);
    return null;
  }

  /**
   * For a state that was rolled back: later password changes must also invalidate the tokens issued in the lost history. A state that never
   * had users gets no record, because the first release cannot load one.
   */
  skipTo(revision: number): void {
    if (this.#revision === FIRST_REVISION || this.#revision >= revision) return;
    this.#saveSettings(this.#isEnabled, revision);
  }

  #saveSettings(isEnabled: boolean, revision: number): void {
    this.#isEnabled = isEnabled;
    this.#revision = revision;
    this.#rights.clear();
    this.#save(SETTINGS, encodeCounts(isEnabled ? 1 : 0, revision));
  }

  /** @param value null to delete the record */
  #save(text: string, value: Uint8Array | null): void {
    const key = text as ByteString;
    const before = this.#records.get(key);
    if (before !== undefined) this.#digest.remove(hashOfRecord(key, before));
    if (value === null) {
      this.#records.delete(key);
      this.#store.delete(key);
    } else {
      this.#records.set(key, value);
      this.#store.put(key, value);
      this.#digest.add(hashOfRecord(key, value));
    }
  }

  /** All records, in key order. */
  records(): (readonly [key: ByteString, value: Uint8Array])[] {
    return [...this.#records].sort(([a], [b]) => (a < b ? -1 : 1));
  }

  /** Loads one record. */
  load(key: string, value: Uint8Array): void {
    this.#records.set(key as ByteString, value);
    this.#digest.add(hashOfRecord(key, value));
  }

  /** Puts the loaded records into effect, and reports the losses that they may contain. */
  finishLoad(): void {
    const settings = this.#records.get(SETTINGS);
    const isEnabled = settings !== undefined && countAt(settings, 0) === 1;
    const revision = settings === undefined ? FIRST_REVISION : countAt(settings, 1);
    if (revision !== this.#revision) this.#onDisable();
    if (revision !== this.#revision || isEnabled !== this.#isEnabled) this.#losses.add(SETTINGS);
    this.#isEnabled = isEnabled;
    this.#revision = revision;
    this.#users = new Map();
    this.#roles = new Map();
    this.#holders = new Map();
    this.#limits = new Map();
    this.#rights.clear();
    for (const [key, value] of this.#records) {
      const name = key.slice(1) as ByteString;
      if (key[0] === TABLE.user) this.#users.set(name, KnownUser.decode(value));
      else if (key[0] === TABLE.limits) this.#limits.set(name, UserResources.decode(value));
      else if (key[0] === TABLE.role) {
        this.#roles.set(name, new RolePermissions(Role.decode(value).keyPermission));
      }
    }
    for (const [name, { message }] of this.#users) {
      for (const role of message.roles) this.#addHolder(role, name);
    }
    this.reportLosses();
  }

  clear(): void {
    this.#records.clear();
  }
}

const NO_BYTES = new Uint8Array(0);

/** A record stays in memory, and must not keep a block of Node's buffer pool with it. */
const unpooled = (record: Uint8Array): Uint8Array => Buffer.from(new Uint8Array(record).buffer);

function fromBase64(text: string): Uint8Array {
  return unpooled(Buffer.from(text, "base64"));
}

/** An inverted range permits nothing, so it must be a mistake. */
function isRange({ key, rangeEnd }: Permission): boolean {
  if (key.length === 0) return false;
  if (rangeEnd.length === 0 || isOpenEnd(rangeEnd)) return true;
  return byteStringOf(key) < byteStringOf(rangeEnd);
}
