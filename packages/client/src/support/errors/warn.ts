/** The process warnings of the SDK. docs/reference/warnings.md gives the cause and the remedy of each code. */

import { escapedLines } from "@conclave/base";

export type WarningCode =
  | "CONCLAVE_BLIND_HOLD"
  | "CONCLAVE_CHAOS"
  | "CONCLAVE_DEADLOCK"
  | "CONCLAVE_FAILOVER"
  | "CONCLAVE_HOLD"
  | "CONCLAVE_JOB"
  | "CONCLAVE_KEEPALIVE_WORKER"
  | "CONCLAVE_KEY_BELOW_LOCK"
  | "CONCLAVE_LEAD"
  | "CONCLAVE_MIRROR"
  | "CONCLAVE_NEST"
  | "CONCLAVE_OBSERVE"
  | "CONCLAVE_OUTAGE"
  | "CONCLAVE_REGISTRATION"
  | "CONCLAVE_SESSION_LOST"
  | "CONCLAVE_SHARDS"
  | "CONCLAVE_SHUTDOWN"
  | "CONCLAVE_TLS"
  | "CONCLAVE_TRANSACT_CONFLICTS"
  | "CONCLAVE_TRANSACT_UNAWAITED"
  | "CONCLAVE_WORKER";

/** Identifies the repetitions of a warning, which are dropped. */
export interface Once {
  /** The object that the warning is about, such as a client. Default: the process. */
  readonly owner?: object;
  /** Separates the warnings that share a code. Requires: one of a bounded set. Default: none. */
  readonly topic?: string;
  /** The topic warns once for each key, such as the name of a lock. Default: once in all. */
  readonly key?: string;
  /** The most keys that the topic warns about. Count. Default {@link KEYS_MAX}. */
  readonly keysMax?: number;
}

/** Once for each code and process. */
export const ONCE: Once = {};

const KEYS_MAX = 100;

/** The keys that have been reported, by owner, and then by code and topic. */
const reported = new WeakMap<object, Map<string, Set<string>>>();

/** Emits a process warning: on every call, unless `once` is given. */
export function warn(code: WarningCode, message: string, once?: Once): void {
  if (once !== undefined) {
    if (!isWarningDue(code, once)) return;
    keysOf(code, once).add(once.key ?? "");
  }
  process.emitWarning(escapedLines(message), { code });
}

/** Whether {@link warn} would emit this warning. It spares a caller an expensive check or message. */
export function isWarningDue(code: WarningCode, once: Once): boolean {
  const keys = keysOf(code, once);
  return !keys.has(once.key ?? "") && keys.size < (once.keysMax ?? KEYS_MAX);
}

/** For a listener of the `exit` event. {@link warn} waits for the next tick, and there is none. */
export function warnAtExit(code: WarningCode, message: string): void {
  const text = escapedLines(message);
  // Node.js and Deno print warnings from a listener. Bun has none.
  if (process.versions.bun !== undefined && process.listenerCount("warning") === 0) {
    process.stderr.write(`[${code}] Warning: ${text}\n`);
  } else process.emit("warning", Object.assign(new Error(text), { name: "Warning", code }));
}

/** The most items that one warning names. Count. */
const NAMED_MAX = 10;

export function listOf(items: readonly string[]): string {
  const named = items.slice(0, NAMED_MAX).join(", ");
  return items.length > NAMED_MAX ? `${named} and ${items.length - NAMED_MAX} more` : named;
}

function keysOf(code: WarningCode, { owner = process, topic = "" }: Once): Set<string> {
  const topics = reported.getOrInsertComputed(owner, () => new Map());
  return topics.getOrInsertComputed(`${code} ${topic}`, () => new Set());
}
