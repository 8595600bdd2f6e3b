import { Auth, Limits, PermissionType, type Permission as WirePermission } from "@conclave/wire";
import {
  checkOptions,
  must,
  mustCount,
  nameOf,
  type Rules,
} from "../../support/arguments/arguments.ts";
import type { CallOptions } from "../../support/arguments/limits.ts";
import { checkSurplus } from "../../support/arguments/surplus.ts";
import { printed } from "../../support/observe/printed.ts";
import type { Namespace, Target } from "../kv/keys.ts";
import type { Transport } from "../transport/transport.ts";
import { type Call, callOn } from "./refusal.ts";

/** The authentication status of the cluster. */
export interface AuthState {
  /** Whether authentication and permission checks are enabled. */
  readonly isEnabled: boolean;
  /** Increases with every change to users, roles or permissions. */
  readonly revision: number;
}

/** The kind of access that a permission grants. */
export type PermissionKind = "read" | "write" | "readwrite";

/** A permission of a role. The keys are absolute: they include the client's namespace prefix. */
export interface Permission {
  /** The kind of access granted. */
  readonly kind: PermissionKind;
  /** The first key of the range. */
  readonly key: Uint8Array;
  /** The exclusive end of the range. Empty means only `key`; a single zero byte means no upper bound. */
  readonly rangeEnd: Uint8Array;
}

/** The limits of a user. `null` means unlimited. */
export interface UserLimits {
  /** The maximum total size of the keys and values that the user may write, in bytes. */
  readonly storedBytes: number | null;
  /** The maximum number of leases in the cluster. */
  readonly leases: number | null;
  /** The maximum number of watches per member. */
  readonly watches: number | null;
  /** The maximum number of requests per second to each member. */
  readonly requestsPerSecond: number | null;
}

/** The usage of a user that has limits. Watches and requests are those of the member that responded. */
export interface UserUsage extends Readonly<Record<keyof UserLimits, number>> {
  /** Bytes of replaced and deleted values that are not compacted yet. */
  readonly historyBytes: number;
  /** The limits that apply. */
  readonly limits: UserLimits;
}

const LIMIT_RULES: Rules<UserLimits> = {
  storedBytes: 0,
  leases: 0,
  watches: 0,
  requestsPerSecond: 0,
};

const TYPE_OF_KIND = {
  read: PermissionType.READ,
  write: PermissionType.WRITE,
  readwrite: PermissionType.READWRITE,
} as const;

/**
 * Manages users, roles and permissions. Permissions are enforced only after {@link Users.enableAuth}, which requires a user `root` with the
 * role `root`. On a server without authentication support, the methods reject with UNIMPLEMENTED.
 *
 * Permission targets are relative to the client's namespace, like all other keys.
 *
 * @example
 * ```ts
 * await client.users.addRole("stock-reader");
 * await client.users.grantPermission("stock-reader", "read", { prefix: "stock/" });
 * await client.users.add("warehouse", "correct horse battery");
 * await client.users.grantRole("warehouse", "stock-reader");
 * console.log(await client.users.rolesOf("warehouse")); // [ "stock-reader" ]
 * await client.users.changePassword("warehouse", "a new password");
 *
 * await client.users.revokePermission("stock-reader", { prefix: "stock/" }); // the same target as in the grant
 * await client.users.revokeRole("warehouse", "stock-reader");
 * await client.users.removeRole("stock-reader");
 * await client.users.remove("warehouse");
 * console.log(await client.users.list(), await client.users.listRoles());
 * ```
 */
export class Users {
  readonly #call: Call;
  readonly #namespace: Namespace;

  /** @internal */
  constructor(transport: Transport, namespace: Namespace) {
    this.#call = callOn(transport);
    this.#namespace = namespace;
  }

  /**
   * Enables authentication. All clients must authenticate from then on.
   * @throws ConclaveError FAILED_PRECONDITION if there is no user `root` with the role `root`
   * @example
   * ```ts
   * // Afterwards, the caller must reconnect as root.
   * async function protect(rootPassword: string) {
   *   await client.users.add("root", rootPassword);
   *   await client.users.addRole("root");
   *   await client.users.grantRole("root", "root");
   *   await client.users.enableAuth();
   * }
   * ```
   */
  async enableAuth(options: CallOptions = {}): Promise<void> {
    checkSurplus(arguments, 1);
    await this.#call(Auth.AuthEnable, {}, "idempotent", options);
  }

  /**
   * Disables authentication. All clients then have full access.
   * @throws ConclaveError PERMISSION_DENIED if the caller does not have the role `root`
   * @example
   * ```ts
   * import { createClient } from "conclave/client";
   *
   * async function unprotect(password: string) {
   *   await using root = createClient("http://127.0.0.1:2379", {
   *     auth: { username: "root", password },
   *   });
   *   await root.users.disableAuth();
   * }
   * ```
   */
  async disableAuth(options: CallOptions = {}): Promise<void> {
    checkSurplus(arguments, 1);
    await this.#call(Auth.AuthDisable, {}, "idempotent", options);
  }

  /**
   * Returns whether authentication is enabled. Requires etcd 3.5 or later.
   * @throws ConclaveError UNIMPLEMENTED on older servers
   * @example
   * ```ts
   * import { ConclaveError } from "conclave/client";
   *
   * try {
   *   const { isEnabled, revision } = await client.users.authState();
   *   console.log(isEnabled ? `enabled, at auth revision ${revision}` : "disabled");
   * } catch (error) {
   *   if (!(error instanceof ConclaveError) || error.code !== "UNIMPLEMENTED") throw error;
   * }
   * ```
   */
  async authState(options: CallOptions = {}): Promise<AuthState> {
    checkSurplus(arguments, 1);
    const answer = await this.#call(Auth.AuthStatus, {}, "read", options);
    return { isEnabled: answer.enabled, revision: answer.authRevision };
  }

  /**
   * Adds a user. If `password` is `null`, the user cannot authenticate with a password, and needs another method such as a client certificate.
   * @throws ConclaveError FAILED_PRECONDITION if the user already exists
   */
  async add(name: string, password: string | null, options: CallOptions = {}): Promise<void> {
    checkSurplus(arguments, 3);
    const user = nameOf(name);
    checkPassword(password, " or null (for a user who authenticates with a certificate)");
    const noPassword = password === null;
    const request = { name: user, password: password ?? "", options: { noPassword } };
    await this.#call(Auth.UserAdd, request, "once", options, { user });
  }

  /**
   * Deletes a user.
   * @throws ConclaveError FAILED_PRECONDITION if the user does not exist
   */
  async remove(name: string, options: CallOptions = {}): Promise<void> {
    checkSurplus(arguments, 2);
    const user = nameOf(name);
    await this.#call(Auth.UserDelete, { name: user }, "once", options, { user });
  }

  /** Lists the roles of a user. @throws ConclaveError FAILED_PRECONDITION if the user does not exist */
  async rolesOf(name: string, options: CallOptions = {}): Promise<readonly string[]> {
    checkSurplus(arguments, 2);
    const user = nameOf(name);
    return (await this.#call(Auth.UserGet, { name: user }, "read", options, { user })).roles;
  }

  /**
   * Lists the names of all users.
   * @throws ConclaveError PERMISSION_DENIED if authentication is enabled and the user lacks permission
   */
  async list(options: CallOptions = {}): Promise<readonly string[]> {
    checkSurplus(arguments, 1);
    return (await this.#call(Auth.UserList, {}, "read", options)).users;
  }

  /**
   * Changes a user's password, and invalidates the user's existing tokens.
   * @throws ConclaveError FAILED_PRECONDITION if the user does not exist
   */
  async changePassword(name: string, password: string, options: CallOptions = {}): Promise<void> {
    checkSurplus(arguments, 3);
    const user = nameOf(name);
    checkPassword(password);
    const request = { name: user, password };
    await this.#call(Auth.UserChangePassword, request, "idempotent", options, { user });
  }

  /**
   * Changes the given limits of a user; null removes one. etcd has no limits.
   * @throws TypeError, RangeError; ConclaveError FAILED_PRECONDITION if there is no such user, or
   *   it has the role root
   * @example
   * ```ts
   * // Requires a Conclave server.
   * await client.users.add("reports", null);
   * await client.users.setLimits("reports", { storedBytes: 100e6, leases: 50, watches: 200, requestsPerSecond: 500 });
   * await client.users.setLimits("reports", { watches: null });
   * const usage = await client.users.usageOf("reports");
   * console.log(usage?.limits.leases, usage?.leases, usage?.historyBytes); // 50 0 0
   * ```
   */
  async setLimits(
    name: string,
    changes: { readonly [Name in keyof UserLimits]?: UserLimits[Name] | undefined },
    options: CallOptions = {},
  ): Promise<void> {
    checkSurplus(arguments, 3);
    const user = nameOf(name);
    checkOptions(changes, LIMIT_RULES, "limits");
    const limits: Record<string, number> = {};
    for (const [limit, value] of Object.entries(changes)) {
      if (value === undefined) continue;
      const isValid = value === null || (Number.isSafeInteger(value) && value > 0);
      mustCount(isValid, limit, "a positive integer or null", value);
      limits[limit] = value ?? -1;
    }
    await this.#call(Limits.SetLimits, { user, limits }, "idempotent", options, { user });
  }

  /**
   * The limits and usage of a user, or null if it has no limits. Every user may ask for its own.
   * @throws ConclaveError FAILED_PRECONDITION if there is no such user
   */
  async usageOf(name: string, options: CallOptions = {}): Promise<UserUsage | null> {
    checkSurplus(arguments, 2);
    const named = { user: nameOf(name) };
    const response = await this.#call(Limits.GetLimits, named, "read", options, named);
    const { limits, usage, historyBytes } = response;
    if (limits === null || usage === null) return null;
    const entries = Object.entries(limits).map(([limit, value]) => [limit, value || null]);
    return { ...usage, historyBytes, limits: Object.fromEntries(entries) };
  }

  /**
   * Grants a role to a user.
   * @throws ConclaveError FAILED_PRECONDITION if the user or the role does not exist
   */
  async grantRole(user: string, role: string, options: CallOptions = {}): Promise<void> {
    checkSurplus(arguments, 3);
    const named = { user: nameOf(user, "user"), role: nameOf(role, "role") };
    await this.#call(Auth.UserGrantRole, named, "once", options, named);
  }

  /**
   * Revokes a role from a user.
   * @throws ConclaveError FAILED_PRECONDITION if the user does not have the role
   */
  async revokeRole(user: string, role: string, options: CallOptions = {}): Promise<void> {
    checkSurplus(arguments, 3);
    const named = { user: nameOf(user, "user"), role: nameOf(role, "role") };
    const request = { name: named.user, role: named.role };
    await this.#call(Auth.UserRevokeRole, request, "once", options, named);
  }

  /** Adds a role without any permissions. @throws ConclaveError FAILED_PRECONDITION if the role already exists */
  async addRole(name: string, options: CallOptions = {}): Promise<void> {
    checkSurplus(arguments, 2);
    const role = nameOf(name);
    await this.#call(Auth.RoleAdd, { name: role }, "once", options, { role });
  }

  /**
   * Deletes a role, and revokes it from all users.
   * @throws ConclaveError FAILED_PRECONDITION if the role does not exist
   */
  async removeRole(role: string, options: CallOptions = {}): Promise<void> {
    checkSurplus(arguments, 2);
    const named = { role: nameOf(role, "role") };
    await this.#call(Auth.RoleDelete, named, "once", options, named);
  }

  /**
   * Lists the permissions of a role.
   * @throws ConclaveError FAILED_PRECONDITION if the role does not exist
   * @example
   * ```ts
   * await client.users.addRole("auditor");
   * await client.users.grantPermission("auditor", "read", { prefix: "orders/" });
   * for (const { kind, key, rangeEnd } of await client.users.permissionsOf("auditor")) {
   *   const [from, to] = [key, rangeEnd].map((bytes) => new TextDecoder().decode(bytes));
   *   console.log(`${kind} [${from}, ${to})`);
   * }
   * ```
   */
  async permissionsOf(role: string, options: CallOptions = {}): Promise<readonly Permission[]> {
    checkSurplus(arguments, 2);
    const named = { role: nameOf(role, "role") };
    return (await this.#call(Auth.RoleGet, named, "read", options, named)).perm.map(permissionFrom);
  }

  /**
   * Lists the names of all roles.
   * @throws ConclaveError PERMISSION_DENIED if authentication is enabled and the user lacks permission
   */
  async listRoles(options: CallOptions = {}): Promise<readonly string[]> {
    checkSurplus(arguments, 1);
    return (await this.#call(Auth.RoleList, {}, "read", options)).roles;
  }

  /**
   * Grants a role access to a key or a range. Replaces any earlier permission for the same target.
   * @throws TypeError for an invalid `kind`; ConclaveError FAILED_PRECONDITION if the role does not exist
   */
  async grantPermission(
    role: string,
    kind: PermissionKind,
    target: Target,
    options: CallOptions = {},
  ): Promise<void> {
    checkSurplus(arguments, 4);
    const permType = TYPE_OF_KIND[kind];
    must(permType !== undefined, "kind", '"read", "write" or "readwrite"', kind);
    const perm = { permType, ...this.#namespace.rangeOf(target) };
    const request = { name: nameOf(role, "role"), perm };
    await this.#call(Auth.RoleGrantPermission, request, "idempotent", options, { role });
  }

  /**
   * Revokes a permission. `target` must exactly match the target that was granted.
   * @throws ConclaveError FAILED_PRECONDITION if the role does not exist, or has no permission for that target
   */
  async revokePermission(role: string, target: Target, options: CallOptions = {}): Promise<void> {
    checkSurplus(arguments, 3);
    const request = { role: nameOf(role, "role"), ...this.#namespace.rangeOf(target) };
    await this.#call(Auth.RoleRevokePermission, request, "once", options, { role });
  }
}

/** A missing password would be sent as an empty one. @throws TypeError, whose message omits the value */
function checkPassword(password: unknown, orElse = ""): void {
  const isRight = typeof password === "string" || (password === null && orElse !== "");
  if (!isRight) throw new TypeError(`password must be a string${orElse}`);
}

function permissionFrom({ permType, key, rangeEnd }: WirePermission): Permission {
  const kinds = Object.keys(TYPE_OF_KIND) as PermissionKind[];
  const kind = kinds.find((each) => TYPE_OF_KIND[each] === permType) ?? "read";
  return printed({ kind, key, rangeEnd });
}
