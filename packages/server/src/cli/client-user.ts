import { randomBytes } from "node:crypto";
import { type Client, ConclaveError, type Permission } from "@conclave/client";
import type { ClientArguments } from "./client-arguments.ts";
import { limitUser } from "./client-limits.ts";
import { UsageError } from "./usage.ts";

type Users = Client["users"];

/** The role with full access. */
const ROOT = "root";

const SAVE_IT = "Save the password now: the cluster keeps only a hash of it.";

const newPassword = (): string => randomBytes(18).toString("base64url");

/**
 * Adds a user, and a role of the same name that may read and write the keys below a prefix.
 * @returns the lines to print, with the credentials
 */
export async function addUser(
  client: Client,
  { endpoints, connection, prefix, limits, hasNoPassword }: ClientArguments,
  name: string,
): Promise<readonly string[]> {
  const isRoot = name === ROOT;
  const { users } = client;
  const isLimited = Object.values(limits).some((limit) => limit !== null);
  if (isRoot && isLimited) throw new UsageError("no limit applies to root: omit the --max options");
  if (isRoot !== (prefix === "")) {
    throw new UsageError(
      isRoot
        ? "root has access to all keys: omit --prefix"
        : `--prefix is required: the keys that ${name} may access, such as --prefix ${name}/`,
    );
  }
  const keys = `${connection.namespace ?? ""}${prefix}`;
  // A colon ends the name in --user and in Basic authentication. Such names come from providers: system:serviceaccount:shop:api.
  const password = hasNoPassword || name.includes(":") ? null : newPassword();
  await users.add(name, password);
  try {
    if (isLimited) await users.setLimits(name, limits);
    if (!isRoot) await provideRole(users, name, prefix, keys);
    await users.grantRole(name, name);
  } catch (error) {
    await users.remove(name);
    throw error;
  }
  // The password must be printed even if the usage cannot be read.
  const table = isLimited ? await limitUser(client, name, {}).catch(() => []) : [];
  const facts = [
    `user      ${name}`,
    `password  ${password ?? "none: the user signs in with a certificate or a provider's token"}`,
    `keys      ${isRoot ? "all" : keys}`,
    ...(table.length > 0 ? ["", ...table] : []),
  ];
  if (password === null) return facts;
  const address = JSON.stringify(endpoints.length === 1 ? endpoints[0] : endpoints);
  const namespace = isRoot ? "" : `namespace: ${JSON.stringify(keys)}, `;
  const auth = `auth: { username: ${JSON.stringify(name)}, password: ${JSON.stringify(password)} }`;
  return [
    ...facts,
    "",
    `TypeScript       connect(${address}, { ${namespace}${auth} })`,
    `Command line     --user ${name}:${password}`,
    "",
    SAVE_IT,
  ];
}

/** Reuses the role of an earlier user of that name if it covers the same keys. */
async function provideRole(users: Users, name: string, prefix: string, keys: string) {
  if ((await users.listRoles()).includes(name)) {
    if (prefixOf(await users.permissionsOf(name)) === keys) return;
    const problem = `role ${JSON.stringify(name)} already exists, with different permissions`;
    const remedy = `choose another name, or delete the role: etcdctl role delete ${name}`;
    throw new ConclaveError("FAILED_PRECONDITION", "not-applied", `${problem}; ${remedy}`);
  }
  await users.addRole(name);
  try {
    await users.grantPermission(name, "readwrite", { prefix });
  } catch (error) {
    await users.removeRole(name);
    throw error;
  }
}

/** The prefix, if the role's only permission is read and write access to one prefix; otherwise null. */
function prefixOf([permission, ...others]: readonly Permission[]): string | null {
  if (permission?.kind !== "readwrite" || others.length > 0) return null;
  const { key, rangeEnd } = permission;
  const end = Buffer.from(key);
  end[end.length - 1]! += 1; // No text in UTF-8 ends with 0xff.
  return end.equals(rangeEnd) ? Buffer.from(key).toString() : null;
}

/** Deletes a user, and the role that {@link addUser} created for it unless another user has that role. */
export async function deleteUser({ users }: Client, name: string): Promise<readonly string[]> {
  const hadRole = (await users.rolesOf(name)).includes(name);
  await users.remove(name);
  const deleted = `User ${name} deleted`;
  if (!hadRole || name === ROOT) return [deleted];
  const isOwn = prefixOf(await users.permissionsOf(name)) !== null;
  if (!isOwn || (await isGrantedToAnyUser(users, name))) {
    return [`${deleted}; role ${name} is kept: it has other permissions or other users`];
  }
  await users.removeRole(name);
  return [`${deleted}, with its role`];
}

async function isGrantedToAnyUser(users: Users, role: string): Promise<boolean> {
  for (const user of await users.list()) {
    if ((await users.rolesOf(user)).includes(role)) return true;
  }
  return false;
}

/** Generates a new password for a user. @returns the lines to print */
export async function renewPassword({ users }: Client, name: string): Promise<readonly string[]> {
  const password = newPassword();
  await users.changePassword(name, password);
  return [`user      ${name}`, `password  ${password}`, "", SAVE_IT];
}
