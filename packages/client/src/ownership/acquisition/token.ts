/** The tokens with which another process refers to a term or a timed lock. */
import { crc32c } from "@conclave/base";
import { timedEntryLease } from "@conclave/wire";
import { jsonOrNull } from "../../etcd/kv/key-value.ts";
import type { EntryId } from "../mutex/entry.ts";
import { queuePrefix } from "../mutex/order.ts";

/** The keys of a timed lock, in the order of its names. They differ only in those names. */
export interface TimedLockId {
  readonly keys: readonly string[];
  readonly createRevision: number;
}

type Kind = "term" | "timed lock";

export function tokenOf({ key, createRevision }: EntryId): string {
  return encode(key, createRevision);
}

/**
 * For several names, the token has only the last segment of the keys and a checksum of the names.
 * That keeps it short.
 */
export function timedTokenOf(
  names: readonly string[],
  { keys, createRevision }: TimedLockId,
): string {
  if (names.length === 1) return encode(keys[0]!, createRevision);
  return encode(keys[0]!.slice(queuePrefix(names[0]!).length), createRevision, checksumOf(names));
}

/** @throws TypeError unless the token is that of an entry of this kind in the queue of `name` */
export function entryIdOf(name: string, token: string, kind: Kind): EntryId {
  const { key, createRevision } = decode(token, kind);
  const prefix = queuePrefix(name);
  if (!key.startsWith(prefix) || key.includes("/", prefix.length)) throw mismatch([name], kind);
  return { key, createRevision };
}

/** @throws TypeError unless the token is that of a timed lock on exactly these sorted names */
export function timedLockIdOf(names: readonly string[], token: string): TimedLockId {
  if (names.length === 1) {
    const { key, createRevision } = entryIdOf(names[0]!, token, "timed lock");
    return { keys: [key], createRevision };
  }
  const { key: segment, createRevision, checksum } = decode(token, "timed lock");
  if (segment.includes("/") || checksum !== checksumOf(names)) throw mismatch(names, "timed lock");
  return { keys: names.map((name) => queuePrefix(name) + segment), createRevision };
}

const checksumOf = (names: readonly string[]): number => crc32c(Buffer.from(JSON.stringify(names)));

function encode(...fields: readonly (string | number)[]): string {
  return Buffer.from(JSON.stringify(fields)).toString("base64url");
}

function decode(token: string, kind: Kind): EntryId & { readonly checksum: unknown } {
  const decoded =
    typeof token === "string" && jsonOrNull(Buffer.from(token, "base64url").toString());
  const [key, createRevision, checksum] = Array.isArray(decoded) ? decoded : [];
  const isOfKind =
    typeof key === "string" && (timedEntryLease(`/${key}`) === null) === (kind === "term");
  if (!isOfKind || !Number.isSafeInteger(createRevision) || createRevision < 1) {
    throw invalidToken(`token must be the token of a ${kind}`);
  }
  return { key, createRevision, checksum };
}

function mismatch(names: readonly string[], kind: Kind): TypeError {
  const owner = kind === "term" ? "an election" : "a lock";
  return invalidToken(`token belongs to ${owner} other than ${JSON.stringify(names.join(", "))}`);
}

/** A token may come from outside, so a program has to tell this error from its own mistakes. */
function invalidToken(message: string): TypeError {
  return Object.assign(new TypeError(message), { code: "INVALID_TOKEN" });
}
