import { type Client, ConclaveError, type Permission } from "@conclave/client";
import { newPassword } from "../../auth/passwords.ts";
import { exitCodes } from "../../process/exit.ts";
import { UsageError } from "../usage.ts";
import { connectionLines } from "./connection-lines.ts";
import type { Connected } from "./context.ts";
import { limitUser } from "./limits.ts";
import type { ArgumentsOf } from "./usage.ts";

type Users = Client["users"];

/** The role with full access. */
const ROOT = "root";

const SAVE_IT = "Save the password now: the cluster keeps only a hash of it.";

/** `conclave auth` */
export async function runAuth({ client, args, print }: Connected<"auth">): Promise<number> {
  const [action] = args.words;
  if (action === "enable") await client.users.enableAuth();
  else await client.users.disableAuth();
  await print(
    action === "enable"
      ? "Authentication enabled: every client must sign in"
      : "Authentication disabled: every client has full access",
  );
  return exitCodes.succeeded;
}

/** `conclave user` */
export async function runUser({ client, args, print }: Connected<"user">): Promise<number> {
  const [action = "", name = ""] = args.words;
  if (args.isWithRole && action !== "delete")
    throw new UsageError(`user ${action} takes no --with-role`);
  if (action === "add") {
    await print(...(await addUser(client, args, name)));
    return exitCodes.succeeded;
  }
  refuseOptionsOfAdd(args);
  if (action === "limit") await print(...(await limitUser(client, name, args.limits)));
  else if (action === "delete") await print(...(await deleteUser(client, name, args.isWithRole)));
  else await print(...(await renewPassword(client, name)));
  return exitCodes.succeeded;
}

function refuseOptionsOfAdd(args: ArgumentsOf<"user">): void {
  const [action, name] = args.words;
  const prefixes = [...args.prefixes, ...args.readPrefixes];
  if (prefixes.some((prefix) => prefix !== ""))
    throw new UsageError(`user ${action} takes no --prefix`);
  if (args.hasNoPassword) throw new UsageError(`user ${action} takes no --no-password`);
  if (action !== "limit" && Object.keys(args.limits).length > 0) {
    throw new UsageError(`user ${action} sets no limits; use conclave user limit ${name}`);
  }
}

/** The access to each prefix. */
type Grants = ReadonlyMap<string, Permission["kind"]>;

/** @throws UsageError */
function grantsOf({ prefixes, readPrefixes }: ArgumentsOf<"user">, name: string): Grants {
  const grants = new Map(
    prefixes.map((prefix): [string, Permission["kind"]] => [prefix, "readwrite"]),
  );
  for (const prefix of readPrefixes) grants.getOrInsert(prefix, "read");
  const all = [...grants.keys()];
  if (name === ROOT) {
    if (all.join("") !== "") throw new UsageError("root has access to all keys: omit --prefix");
  } else if (all.length === 0 || all.includes("")) {
    throw new UsageError(
      `--prefix is required: the keys that ${name} may access, such as --prefix ${name}/`,
    );
  }
  return grants;
}

/**
 * Adds a user, and a role of the same name with access to the keys below some prefixes.
 * @returns the lines to print, with the credentials
 */
async function addUser(
  client: Client,
  args: ArgumentsOf<"user">,
  name: string,
): Promise<readonly string[]> {
  const { connection, limits, hasNoPassword } = args;
  const isRoot = name === ROOT;
  const { users } = client;
  const isLimited = Object.values(limits).some((limit) => limit !== null);
  if (isRoot && isLimited) throw new UsageError("no limit applies to root: omit the --max options");
  const grants = grantsOf(args, name);
  const namespace = String(connection.namespace ?? "");
  const keys = [...grants].map(
    ([prefix, kind]) => `${namespace}${prefix}${kind === "read" ? " (read only)" : ""}`,
  );
  // A colon ends the name in --user and in Basic authentication. Such names come from providers: system:serviceaccount:shop:api.
  const password = hasNoPassword || name.includes(":") ? null : newPassword();
  await users.add(name, password);
  try {
    if (isLimited) await users.setLimits(name, limits);
    if (!isRoot) await provideRole(users, name, grants, namespace);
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
    ...(isRoot ? ["all"] : keys).map((line) => `keys      ${line}`),
    ...(table.length > 0 ? ["", ...table] : []),
  ];
  if (password === null) return facts;
  const [only] = grants.size === 1 && !isRoot ? grants.keys() : [];
  const scope = isRoot ? "" : namespace + (only ?? "");
  return [...facts, "", ...connectionLines(args, { name, password }, scope), "", SAVE_IT];
}

/** Reuses the role of an earlier user of that name if it covers the same keys. */
async function provideRole(users: Users, name: string, grants: Grants, namespace: string) {
  if ((await users.listRoles()).includes(name)) {
    const held = (await users.permissionsOf(name)).map((each) => `${each.kind} ${prefixOf(each)}`);
    const wanted = [...grants].map(([prefix, kind]) => `${kind} ${namespace}${prefix}`);
    if (held.length === wanted.length && wanted.every((each) => held.includes(each))) return;
    const problem = `role ${JSON.stringify(name)} already exists, with different permissions`;
    const remedy = `choose another name, or delete the role: conclave user delete ${name} --with-role`;
    throw new ConclaveError("FAILED_PRECONDITION", "not-applied", `${problem}; ${remedy}`);
  }
  await users.addRole(name);
  try {
    for (const [prefix, kind] of grants) await users.grantPermission(name, kind, { prefix });
  } catch (error) {
    await users.removeRole(name);
    throw error;
  }
}

/** Null if the permission's keys are not those of a prefix. */
function prefixOf({ key, rangeEnd }: Permission): string | null {
  const end = Buffer.from(key);
  end[end.length - 1]! += 1; // No text in UTF-8 ends with 0xff.
  return end.equals(rangeEnd) ? Buffer.from(key).toString() : null;
}

/**
 * Deletes a user, and the role of the same name unless another user has it.
 * @param isWithRole whether to delete a role that someone may have extended, even after its user is gone
 */
async function deleteUser(
  { users }: Client,
  name: string,
  isWithRole: boolean,
): Promise<readonly string[]> {
  const isGone = isWithRole && name !== ROOT && !(await users.list()).includes(name);
  const hadRole = isGone || (await users.rolesOf(name)).includes(name);
  if (!isGone) await users.remove(name);
  const deleted = `User ${name} deleted`;
  if (!hadRole || name === ROOT) return [deleted];
  const [only, ...others] = await users.permissionsOf(name);
  const isPlain = only?.kind === "readwrite" && others.length === 0 && prefixOf(only) !== null;
  if (!(isPlain || isWithRole) || (await isGrantedToAnyUser(users, name))) {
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
async function renewPassword({ users }: Client, name: string): Promise<readonly string[]> {
  const password = newPassword();
  await users.changePassword(name, password);
  return [`user      ${name}`, `password  ${password}`, "", SAVE_IT];
}
