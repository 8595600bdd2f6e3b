import { textOf } from "../../etcd/kv/keys.ts";
import type { Op } from "../../etcd/kv/op.ts";
import { ONCE, warn } from "../../support/errors/warn.ts";
import { queuePrefix } from "../mutex/order.ts";

/**
 * Warns about a write below a held name. This SDK's waiters ignore a key without a lease, but Go's `concurrency` package,
 * `etcdctl lock` and `elect`, and the `v3lock` and `v3election` services wait until every older key below the name is gone.
 */
export function warnOfKeysBelow(names: readonly string[], ops: readonly Op<unknown>[]): void {
  for (const { written } of ops) {
    if (written === undefined) continue;
    const key = typeof written === "string" ? written : textOf(written);
    const name = names.find((each) => key.startsWith(queuePrefix(each)));
    if (name === undefined) continue;
    const message =
      `the key "${key}" is nested under the name of the lock or election that guards it, "${name}". etcdctl, Go and other clients ` +
      `of etcd treat such a key as a waiter, and cannot acquire "${name}" while it exists. Keep it elsewhere: "state/${name}"`;
    warn("CONCLAVE_KEY_BELOW_LOCK", message, ONCE);
    return;
  }
}
