/** Traefik merges services whose names differ only in case under one spelling, which breaks the routers of the other. */
import type { ClientContext } from "../../etcd/context.ts";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { NO_NAMESPACE, textOf } from "../../etcd/kv/keys.ts";
import { op, type RangeResult } from "../../etcd/kv/op.ts";
import { Txn } from "../../etcd/kv/txn.ts";
import { isKind } from "../../support/runtime/retry.ts";
import { type Publication, TRAEFIK_SERVERS } from "./publish.ts";

/** Letters of a name that are compared, and keys that are read for each. Counts. */
const LETTERS_MAX = 64;
const KEYS_MAX = 100;

/**
 * Finds a server of a service that already has the name in another spelling. Null if there is none, if our spelling has servers too, or
 * if the cluster refuses the read, for example because the user may not read other services.
 */
export async function findRival(
  { transport }: ClientContext,
  { prefix, name }: NonNullable<Publication["caseless"]>,
  signal: AbortSignal,
): Promise<KeyValue | null> {
  const keyOf = (rest: string): Uint8Array => Buffer.concat([prefix, Buffer.from(rest)]);
  // One range for each position at which another spelling can first differ. These ranges are usually empty.
  const others = [...name.matchAll(/[a-z]/gi)].slice(0, LETTERS_MAX).map(({ 0: letter, index }) => {
    const swapped = letter < "a" ? letter.toLowerCase() : letter.toUpperCase();
    const [start, rest] = [name.slice(0, index) + swapped, name.slice(index + 1)];
    const range = {
      from: keyOf(`${start}${rest.toUpperCase()}/`),
      to: keyOf(`${start}${rest.toLowerCase()}0`),
    };
    return op.getAll(range, { keysOnly: true, limit: KEYS_MAX });
  });
  const servers = name + TRAEFIK_SERVERS;
  const own = op.getAll({ prefix: keyOf(servers) }, { keysOnly: true, limit: 1 });
  try {
    const { results } = await new Txn(transport, NO_NAMESPACE)
      .then(own, ...others)
      .commit({ signal });
    const [ours, ...theirs] = results as RangeResult[];
    const isServer = ({ key }: KeyValue): boolean =>
      textOf(key.subarray(prefix.length)).toLowerCase().startsWith(servers.toLowerCase());
    return ours!.count > 0 ? null : (theirs.flatMap(({ items }) => items).find(isServer) ?? null);
  } catch (error) {
    if (isKind(error, "outage", "stopped")) throw error;
    return null;
  }
}
