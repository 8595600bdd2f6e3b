import { createHash } from "node:crypto";
import { type ByteString, utf8ByteString } from "@conclave/base";
import { countAt, encodeCounts, TABLE } from "@conclave/state-machine";
import { Role, User } from "@conclave/wire";
import { serverDefaults } from "../config/options.ts";
import { REVISIONS_SKIPPED } from "../member/state/restart-revision.ts";
import { permissionFor } from "./initial-users.ts";
import { type InitialUser, readInitialUsers } from "./initial-users-file.ts";

type StateRecord = readonly [key: ByteString, value: Uint8Array];

const SALT_BYTES = 16;
/** A user's record starts with the revision of its password. Bytes. */
const SINCE_BYTES = 8;

/** Reads a file of initial users. Every member must restore the same state, so the salts derive from the backup's digest. @throws ConfigError */
export async function readRestoredUsers(
  path: string,
  digest: string,
): Promise<readonly InitialUser[]> {
  const { encodeBase64, hashSync } = await import("bcryptjs");
  const hash = async (password: string, name: string): Promise<string> => {
    const salt = createHash("sha256").update(`${digest} ${name}`).digest();
    return hashSync(password, `$2b$${serverDefaults.bcryptCost}$${encodeBase64(salt, SALT_BYTES)}`);
  };
  return readInitialUsers(path, { hash });
}

/** Sets the passwords of `users` in a backup's records, adds those that are missing as a first start would, and enables authentication. */
export function withUsers(
  restored: Iterable<StateRecord>,
  users: readonly InitialUser[],
): Iterable<StateRecord> {
  const records = new Map(restored);
  const settings = records.get(TABLE.auth);
  // The skip also invalidates the tokens that were issued after the backup.
  const revision = (settings === undefined ? 1 : countAt(settings, 1)) + REVISIONS_SKIPPED;
  records.set(TABLE.auth, encodeCounts(1, revision));
  for (const { name, prefix, passwordHash } of users) {
    const key = utf8ByteString(name);
    const stored = records.get(TABLE.user.concat(key));
    const roles = new Set(
      stored === undefined ? [name] : User.decode(stored.subarray(SINCE_BYTES)).roles,
    );
    if (prefix === null) roles.add(name);
    else if (stored === undefined && !records.has(TABLE.role.concat(key))) {
      records.set(
        TABLE.role.concat(key),
        Role.encode({ name: Buffer.from(name), keyPermission: [permissionFor(prefix)] }),
      );
    }
    const user = User.encode({
      name: Buffer.from(name),
      password: Buffer.from(passwordHash ?? ""),
      roles: [...roles].sort(),
      options: { noPassword: passwordHash === null },
    });
    records.set(TABLE.user.concat(key), Buffer.concat([encodeCounts(revision), user]));
  }
  return records;
}
