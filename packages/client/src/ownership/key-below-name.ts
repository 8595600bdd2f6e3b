import { type Bytes, textOf } from "../kv/keys.ts";
import type { Op } from "../kv/op.ts";
import { queuePrefix } from "./entry.ts";

let hasWarned = false;

/**
 * Warns, once in a process, of a write below a name that is held. Our own waiters pass over a key without a lease. Go's
 * `concurrency` package, `etcdctl lock` and `elect`, and the `v3lock` and `v3election` services wait until every older key
 * below the name is gone.
 */
export function warnOfKeysBelow(names: readonly string[], ops: readonly Op<unknown>[]): void {
  if (hasWarned) return;
  for (const { written } of ops) {
    if (written === undefined) continue;
    const key = textFrom(written);
    const name = names.find((each) => key.startsWith(queuePrefix(each)));
    if (name === undefined) continue;
    hasWarned = true;
    const message =
      `the key "${key}" lies below the name of the lock or election that guards it, "${name}". etcdctl, Go and other clients ` +
      `of etcd take such a key for a waiter, and never get "${name}" while it is there. Keep it elsewhere: "state/${name}"`;
    process.emitWarning(message, { code: "CONCLAVE_KEY_BELOW_LOCK" });
    return;
  }
}

const textFrom = (key: Bytes): string => (typeof key === "string" ? key : textOf(key));
