/** The tokens with which another process refers to a term or a timed lock. */
import { jsonOrNull } from "../kv/key-value.ts";
import { queuePrefix } from "../ownership/order.ts";

/** Identifies one entry. A restored cluster may repeat the revision, but not the random part of the key. */
export interface EntryId {
  readonly key: string;
  readonly createRevision: number;
}

export function tokenOf({ key, createRevision }: EntryId): string {
  return Buffer.from(JSON.stringify([key, createRevision])).toString("base64url");
}

/**
 * @param kind for messages: what has the token, and what has the name
 * @throws TypeError unless the token is that of an entry in the queue of `name`
 */
export function entryIdOf(
  name: string,
  token: string,
  kind: { readonly held: string; readonly named: string },
): EntryId {
  const decoded =
    typeof token === "string" && jsonOrNull(Buffer.from(token, "base64url").toString());
  const [key, createRevision] = Array.isArray(decoded) ? decoded : [];
  if (typeof key !== "string" || !Number.isSafeInteger(createRevision) || createRevision < 1) {
    throw new TypeError(`token must be the token of ${kind.held}`);
  }
  const prefix = queuePrefix(name);
  if (!key.startsWith(prefix) || key.indexOf("/", prefix.length) !== -1) {
    throw new TypeError(`token belongs to ${kind.named} other than ${JSON.stringify(name)}`);
  }
  return { key, createRevision };
}
