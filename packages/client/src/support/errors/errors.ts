import { escapedLines } from "@conclave/base";
import { NO_AUTHENTICATION } from "@conclave/wire";
import { recognizeCopies } from "./copies.ts";
import { SDK_WORDING, type Wording } from "./wording.ts";

/**
 * Whether a failed request took effect. `"unknown"` means that it may have been applied, or may still be. In that case, retry the request only
 * if it is idempotent.
 */
export type Outcome = "not-applied" | "unknown";

/**
 * All error codes of the SDK. Each is described in docs/reference/errors.md. Codes are stable; messages may change between releases.
 *
 * @example
 * ```ts
 * import { ERROR_CODES } from "conclave/client";
 *
 * const failures = new Map(ERROR_CODES.map((code) => [code, 0])); // one counter per code, starting at 0
 * console.log(failures.size);
 * ```
 */
export const ERROR_CODES = [
  "ABORTED",
  "ALREADY_EXISTS",
  "BARRIER_BROKEN",
  "CANCELLED",
  "CLOSED",
  "COMPACTED",
  "CONFLICT",
  "CORRUPT",
  "DEADLOCK",
  "FAILED_PRECONDITION",
  "FUTURE_REVISION",
  "INTERNAL",
  "INVALID_ARGUMENT",
  "INVALID_VALUE",
  "KEY_NOT_FOUND",
  "LEADERSHIP_LOST",
  "LEASE_NOT_FOUND",
  "LOCAL_QUEUE_FULL",
  "LOCK_LOST",
  "NO_ENDPOINT",
  "NO_LEADER",
  "NO_SPACE",
  "PERMISSION_DENIED",
  "PROTOCOL",
  "REVISION_REGRESSED",
  "SESSION_LOST",
  "TIMEOUT",
  "TOO_LARGE",
  "TOO_MANY_REQUESTS",
  "UNAUTHENTICATED",
  "UNAVAILABLE",
  "UNIMPLEMENTED",
  "UNKNOWN",
] as const;

/** One of {@link ERROR_CODES}. */
export type ErrorCode = (typeof ERROR_CODES)[number];

/**
 * The holder that kept a lock request, a campaign or `once` waiting until its timeout. Properties that are not known are `null`: other etcd
 * clients do not name their process, and a holder may have released the lock just after the timeout.
 *
 * @example
 * ```ts
 * import { type BlockingHolder, ConclaveError } from "conclave/client";
 *
 * const describe = ({ name, label, host, pid, since, fence, key }: BlockingHolder) =>
 *   `${name} is held by ${label} on ${host} (pid ${pid}) since ${since}, with fence ${fence} and key ${key}`;
 *
 * await using _lock = await client.locks.acquire("order/42", { label: "pay" });
 * try {
 *   await client.locks.acquire("order/42", { timeout: "100ms" });
 * } catch (error) {
 *   if (!(error instanceof ConclaveError) || error.holder === undefined) throw error;
 *   console.log(describe(error.holder));
 * }
 * ```
 */
export interface BlockingHolder {
  /** The name that is held. It may be nested under the requested name. */
  readonly name: string;
  /** The host name of the holding process. */
  readonly host: string | null;
  /** The ID of the holding process. */
  readonly pid: number | null;
  /** The `label` of its request. */
  readonly label: string | null;
  /** The time of its request, according to its own clock. */
  readonly since: Date | null;
  /** The revision of its fence, which `conclave unlock --fence` accepts. */
  readonly fence: number | null;
  /** The key of its entry. */
  readonly key: string | null;
}

/**
 * The base class of the SDK's errors. Invalid arguments are reported immediately as a TypeError or RangeError instead.
 *
 * @example
 * ```ts
 * import { ConclaveError } from "conclave/client";
 *
 * try {
 *   await client.kv.put("stock/42", "7");
 * } catch (error) {
 *   if (!(error instanceof ConclaveError) || error.outcome !== "unknown") throw error;
 *   // The write may have been applied, or may still be. Check before retrying.
 *   if ((await client.kv.get("stock/42"))?.text !== "7") throw error;
 * }
 * ```
 */
export class ConclaveError extends Error {
  override readonly name: string = "ConclaveError";
  /** The error code. See docs/reference/errors.md. */
  readonly code: ErrorCode;
  /** Whether the request took effect. */
  readonly outcome: Outcome;
  /**
   * Set on a `TIMEOUT` if the name was busy: the request had to wait for this holder. It is absent if the time ran out for another reason,
   * such as an outage.
   */
  declare readonly holder?: BlockingHolder;

  constructor(code: ErrorCode, outcome: Outcome, message: string, options?: ErrorOptions) {
    // Messages quote the names and labels of other clients, and end up on terminals.
    super(typeof message === "string" ? escapedLines(message) : message, options);
    this.code = code;
    this.outcome = outcome;
  }
}

export function hasCode<Code extends ErrorCode>(
  error: unknown,
  code: Code,
): error is ConclaveError & { readonly code: Code } {
  return error instanceof ConclaveError && error.code === code;
}

export const messageOf = (thrown: unknown): string =>
  thrown instanceof Error ? thrown.message : String(thrown);

/**
 * The requested revision has been compacted. The code is `COMPACTED`.
 *
 * @example
 * ```ts
 * import { CompactedError } from "conclave/client";
 *
 * const { revision } = await client.kv.put("config", "1");
 * await client.kv.put("config", "2");
 * await client.kv.compact(revision + 1);
 * try {
 *   await client.kv.get("config", { revision });
 * } catch (error) {
 *   if (!(error instanceof CompactedError)) throw error;
 *   console.log(`history before ${error.compactRevision ?? "the current revision"} was compacted`);
 *   console.log((await client.kv.get("config"))?.text); // the current state is still readable
 * }
 * ```
 */
export class CompactedError extends ConclaveError {
  override readonly name = "CompactedError";
  /** The oldest revision that can still be read or watched, or `null` if the server did not report it. */
  readonly compactRevision: number | null;

  constructor(message: string, compactRevision: number | null, options?: ErrorOptions) {
    super("COMPACTED", "not-applied", message, options);
    this.compactRevision = compactRevision;
  }
}

/**
 * The reason why a session, lock or leadership term was lost.
 * - `expired`: no lease renewal was acknowledged in time, so the lease may have expired.
 * - `stalled`: like `expired`, but because this process was paused or its event loop was blocked.
 *   The message says why the standby thread did not renew the lease.
 * - `revoked`: the server reported that the lease ended early, or the cluster was restored from a backup.
 * - `deleted`: the key that represents the hold was deleted.
 * - `stolen`: that key was overwritten, and no longer belongs to this session.
 * - `max-hold`: the hold exceeded its `maxHold` and was given up.
 * - `session`: the application closed the session that the hold depended on.
 * - `shutdown`: the client was closed.
 */
export type LossReason =
  "expired" | "stalled" | "revoked" | "deleted" | "stolen" | "max-hold" | "session" | "shutdown";

/**
 * The session's lease can no longer be relied on. A lost session never recovers. The code is `SESSION_LOST`.
 *
 * @example
 * ```ts
 * import { SessionLostError } from "conclave/client";
 *
 * await client.session.open();
 * client.session.signal.addEventListener("abort", () => {
 *   const error = client.session.signal.reason;
 *   if (error instanceof SessionLostError) console.log(`lost: ${error.reason}`);
 * });
 * ```
 */
export class SessionLostError extends ConclaveError {
  override readonly name = "SessionLostError";
  /** The reason why the session was lost. */
  readonly reason: LossReason;

  constructor(reason: LossReason, options?: ErrorOptions) {
    const message = `the session was lost: ${reason}${causeText(options?.cause)}`;
    super("SESSION_LOST", "unknown", message, options);
    this.reason = reason;
  }
}

/** The cause of a stall, if the usual explanation does not apply. Its message has the remedy. */
export class StallCause extends Error {
  override readonly name = "StallCause";
}

/** What the cause of a lost session adds to its message. */
export function causeText(cause: unknown): string {
  return cause instanceof StallCause ? `; ${cause.message}` : refusalText(cause);
}

/** Describes causes that a longer TTL would not have prevented: a restore, a failed release, or a rejected certificate or renewal. */
function refusalText(cause: unknown): string {
  if (!(cause instanceof ConclaveError)) return "";
  const { code, message } = cause;
  if (code === "REVISION_REGRESSED" || code === "ABORTED") return `; ${message}`;
  if (code === "UNAVAILABLE" && message.includes("certificate")) return `; ${message}`;
  if (code !== "PERMISSION_DENIED" && code !== "UNAUTHENTICATED") return "";
  const remedy =
    code === "PERMISSION_DENIED" && !message.includes(NO_AUTHENTICATION)
      ? "; its user needs write permission for every key attached to it"
      : "";
  return `; the server refused to renew the lease: ${message}${remedy}`;
}

/** The explanation and the remedy for a reason, unless it is self-explanatory. */
export function explanationOf(reason: LossReason, { ttl, surviveStalls }: Wording): string {
  const explanations: Partial<Record<LossReason, string>> = {
    expired: `; the lease was not renewed in time: a longer ${ttl} survives longer outages`,
    stalled: `; this process was blocked or paused for too long: ${surviveStalls}`,
    stolen: "; another client took it with { steal: true }, or wrote to its key: stop the work",
    "max-hold": "; it was held for longer than its maxHold: raise maxHold, or split the work",
  };
  return explanations[reason] ?? "";
}

/**
 * A lock (code `LOCK_LOST`) or a leadership (code `LEADERSHIP_LOST`) was lost.
 *
 * As the abort reason of the hold's `signal`, the error has the outcome `"unknown"`: the holder's in-flight work may have taken effect. When a
 * guarded write is rejected, it has the outcome `"not-applied"`.
 *
 * @example
 * ```ts
 * import { LockLostError } from "conclave/client";
 *
 * try {
 *   await client.locks.request("order/42", async (lock) => {
 *     await client.kv.deleteAll("order/42/"); // an administrator removes the lock
 *     await lock.verify();
 *   });
 * } catch (error) {
 *   if (!(error instanceof LockLostError)) throw error;
 *   console.log(`another client may have held the lock: ${error.reason}`);
 * }
 * ```
 */
export class LockLostError extends ConclaveError {
  override readonly name = "LockLostError";
  /** The reason why the lock or leadership was lost. */
  readonly reason: LossReason;

  constructor(
    code: "LOCK_LOST" | "LEADERSHIP_LOST",
    outcome: Outcome,
    holdName: string,
    reason: LossReason,
    options?: ErrorOptions & { readonly explanation?: string | undefined },
  ) {
    const what = code === "LOCK_LOST" ? "lock" : "leadership of";
    const cause = options?.cause;
    const ofSession = cause instanceof SessionLostError ? causeText(cause.cause) : "";
    const remedy = ofSession || options?.explanation || explanationOf(reason, SDK_WORDING);
    const message = `${what} ${JSON.stringify(holdName)} was lost: ${reason}${remedy}`;
    super(code, outcome, message, options);
    this.reason = reason;
  }
}

/** A waiting lock request that is part of a deadlock cycle. */
export interface WaitingLock {
  /** The name of the requested lock. */
  readonly name: string;
  /** The key of the request's entry in the lock's queue. */
  readonly key: string;
  /** The host name of the waiting process, or `null` if unknown. */
  readonly host: string | null;
  /** The ID of the waiting process, or `null` if unknown. */
  readonly pid: number | null;
  /** The `label` of the request, or `null` if it has none. */
  readonly label: string | null;
  /** The keys of the entries that block this request. */
  readonly waitingOn: readonly string[];
}

function whoWaits({ label, host, pid }: WaitingLock): string {
  if (label !== null) return label;
  return pid === null ? "another client" : `process ${pid} on ${host ?? "an unknown host"}`;
}

const REENTRANT_REMEDY = "make both requests { reentrant: true }";

function selfDeadlockText({ name, waitingOn }: WaitingLock, remedy = REENTRANT_REMEDY): string {
  const held = waitingOn.map((key) => key.slice(0, key.lastIndexOf("/")));
  if (held.length === 0 || held.includes(name)) {
    return `the requesting task already holds it. Release it first, or ${remedy}`;
  }
  return `the task holds ${JSON.stringify(held[0])}, and a lock waits for every lock below its own name. Use names that are not nested`;
}

/** The maximum number of tasks listed in the message of a {@link DeadlockError}. */
const SHOWN_MAX = 10;

/**
 * Tasks are waiting for each other's locks in a cycle. This request was the most recent in the cycle, and was aborted so that the others can
 * proceed. Release the locks that you hold, then retry. The code is `DEADLOCK`.
 *
 * @example
 * ```ts
 * import { DeadlockError } from "conclave/client";
 *
 * try {
 *   await client.locks.request("a", { label: "import" }, async (held) => {
 *     await client.locks.request("b", { within: held, label: "import" }, async () => {});
 *   });
 * } catch (error) {
 *   if (!(error instanceof DeadlockError)) throw error;
 *   for (const { name, label, host, pid, key, waitingOn } of error.cycle) {
 *     console.log(`${label} (${host}, ${pid}) waits for ${name} as ${key}, behind ${waitingOn.join()}`);
 *   }
 * }
 * ```
 */
export class DeadlockError extends ConclaveError {
  override readonly name = "DeadlockError";
  /** The requests in the cycle. Each waits for the next, and the last waits for the first. */
  readonly cycle: readonly WaitingLock[];

  /** @param remedy what a task that waits for its own lock can do, if it cannot reenter it */
  constructor(lockName: string, cycle: readonly WaitingLock[], remedy?: string) {
    const path = cycle.slice(0, SHOWN_MAX).map((task) => `${whoWaits(task)} for ${task.name}`);
    if (cycle.length > SHOWN_MAX) path.push(`and ${cycle.length - SHOWN_MAX} more`);
    const why =
      cycle.length === 1
        ? selfDeadlockText(cycle[0]!, remedy)
        : `each waits for the next: ${path.join(", ")}`;
    const message = `waiting for ${JSON.stringify(lockName)} would deadlock: ${why}`;
    super("DEADLOCK", "not-applied", message);
    this.cycle = cycle;
  }
}

recognizeCopies({ ConclaveError, CompactedError, SessionLostError, LockLostError, DeadlockError });
