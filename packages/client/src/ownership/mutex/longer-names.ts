/**
 * The entries of `a/b` lie in the queue of `a` too, where they block later entries, as in Go's
 * `concurrency` package. A lock may wait for them, and so may a candidate unless they are candidates
 * too. But nothing reports or removes them as entries of `a`, and a call that cannot wait fails if
 * they alone would keep it from succeeding.
 */
import { type ByteString, bytesOf } from "@conclave/base";
import type { KeyValue } from "../../etcd/kv/key-value.ts";
import { textOf } from "../../etcd/kv/keys.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import { isEntry, queuePrefix } from "./order.ts";

/** Requires: the key is in the queue of `name`. */
export const isKeyOf = (name: string, key: string): boolean =>
  !key.includes("/", queuePrefix(name).length);

export const isEntryOf = (name: string, pair: KeyValue): boolean =>
  isEntry(pair) && isKeyOf(name, pair.keyText);

export const keyTextOf = ({ key }: { readonly key: ByteString }): string => textOf(bytesOf(key));

/** @param key that of the entry which blocks `name` */
export function longerNameError(name: string, key: string): ConclaveError {
  const [own, other] = [name, key.slice(0, key.lastIndexOf("/"))].map((it) => JSON.stringify(it));
  const message = `${own} is blocked by ${other}, whose keys lie below its own; rename one of them, or use another separator than "/"`;
  const error = new ConclaveError("FAILED_PRECONDITION", "not-applied", message);
  refusals.add(error);
  return error;
}

const refusals = new WeakSet<object>();

export const isLongerNameError = (error: unknown): boolean => refusals.has(error as object);
