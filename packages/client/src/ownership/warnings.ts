/** Process warnings about two common mistakes with holds. Each is emitted once per process. */
import { textOf } from "../kv/keys.ts";
import type { Op } from "../kv/op.ts";
import { queuePrefix } from "./order.ts";

const warned = { blindHold: false, keyBelowName: false };

/** Whether development checks are on. */
export const isDevelopment = (): boolean => process.env.NODE_ENV !== "production";

/** Warns about a holder that has worked for a whole lease TTL without reading anything that would reveal a loss. */
export function warnOfBlindHold(name: string, heldMs: number): void {
  if (warned.blindHold) return;
  warned.blindHold = true;
  const message =
    `"${name}" has been held for ${Math.round(heldMs / 1_000)} s, and neither its signal nor its fence has been used. If it is lost, ` +
    "this work runs concurrently with the next holder's. Pass signal or lost to work that can be cancelled, and fence to resources that can check it";
  process.emitWarning(message, { code: "CONCLAVE_BLIND_HOLD" });
}

/**
 * Warns about a write below a held name. This SDK's waiters ignore a key without a lease, but Go's `concurrency` package,
 * `etcdctl lock` and `elect`, and the `v3lock` and `v3election` services wait until every older key below the name is gone.
 */
export function warnOfKeysBelow(names: readonly string[], ops: readonly Op<unknown>[]): void {
  if (warned.keyBelowName) return;
  for (const { written } of ops) {
    if (written === undefined) continue;
    const key = typeof written === "string" ? written : textOf(written);
    const name = names.find((each) => key.startsWith(queuePrefix(each)));
    if (name === undefined) continue;
    warned.keyBelowName = true;
    const message =
      `the key "${key}" is nested under the name of the lock or election that guards it, "${name}". etcdctl, Go and other clients ` +
      `of etcd treat such a key as a waiter, and cannot acquire "${name}" while it exists. Keep it elsewhere: "state/${name}"`;
    process.emitWarning(message, { code: "CONCLAVE_KEY_BELOW_LOCK" });
    return;
  }
}
