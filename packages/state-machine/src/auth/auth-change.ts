import { DecodeError } from "@conclave/wire";

/** The operation of an AUTH command, stored in the first byte of its body. The rest of the body is the request. */
export const AuthChange = {
  /** etcdserverpb.AuthEnableRequest. All bodies except SIGN_IN are etcd's requests, with passwords replaced by their bcrypt hashes. */
  ENABLE: 1,
  DISABLE: 2,
  USER_ADD: 3,
  USER_DELETE: 4,
  USER_CHANGE_PASSWORD: 5,
  USER_GRANT_ROLE: 6,
  USER_REVOKE_ROLE: 7,
  ROLE_ADD: 8,
  ROLE_DELETE: 9,
  ROLE_GRANT_PERMISSION: 10,
  ROLE_REVOKE_PERMISSION: 11,
  /** Signs in the command's user. See {@link encodeSignIn}. */
  SIGN_IN: 12,
} as const;
export type AuthChange = (typeof AuthChange)[keyof typeof AuthChange];

export function encodeAuthChange(change: AuthChange, request: Uint8Array): Uint8Array {
  const body = new Uint8Array(1 + request.length);
  body[0] = change;
  body.set(request, 1);
  return body;
}

/** A token for a user whose password was verified. */
export interface SignIn {
  /** The revision of the password that was verified. See `UserDirectory.since`. */
  readonly since: number;
  /** Only the hash is stored, so that the log and backups contain no usable token. */
  readonly tokenHash: Uint8Array;
}

/** Revision (8 bytes, big-endian), then the hash. */
export function encodeSignIn({ since, tokenHash }: SignIn): Uint8Array {
  const bytes = new Uint8Array(8 + tokenHash.length);
  new DataView(bytes.buffer).setBigUint64(0, BigInt(since));
  bytes.set(tokenHash, 8);
  return bytes;
}

/** @throws DecodeError */
export function decodeSignIn(bytes: Uint8Array): SignIn {
  if (bytes.length < 8) throw new DecodeError("truncated sign-in command", bytes.length);
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  return { since: Number(view.getBigUint64(0)), tokenHash: new Uint8Array(bytes.subarray(8)) };
}
