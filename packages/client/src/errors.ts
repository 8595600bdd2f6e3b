import { recognizeCopies } from "./copies.ts";

/**
 * Whether a request took effect. `"unknown"`: it may have, or may still. Only a request that is safe to
 * repeat may be repeated on `"unknown"`.
 */
export type Outcome = "not-applied" | "unknown";

/**
 * Every code an error of this SDK can carry, each explained in docs/reference/errors.md (a test keeps the two equal).
 * Codes are stable; messages are for people and may change.
 *
 * @example
 * ```ts
 * import { ERROR_CODES } from "conclave/client";
 *
 * const failures = new Map(ERROR_CODES.map((code) => [code, 0])); // a counter for each, from the start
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
 * The one error class of the SDK. A wrong argument is a TypeError or RangeError instead, thrown at once.
 *
 * @example
 * ```ts
 * import { ConclaveError } from "conclave/client";
 *
 * try {
 *   await client.kv.put("stock/42", "7");
 * } catch (error) {
 *   if (!(error instanceof ConclaveError) || error.outcome !== "unknown") throw error;
 *   // It may have been written, or may still be: look before doing it again.
 *   if ((await client.kv.get("stock/42"))?.text !== "7") throw error;
 * }
 * ```
 */
export class ConclaveError extends Error {
  override readonly name: string = "ConclaveError";
  /** What happened; see docs/reference/errors.md. */
  readonly code: ErrorCode;
  /** Whether the request took effect. */
  readonly outcome: Outcome;

  constructor(code: ErrorCode, outcome: Outcome, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
    this.outcome = outcome;
  }
}

/**
 * The revision asked for is no longer in the store: it was compacted away. Code `COMPACTED`.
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
 *   console.log(`nothing before ${error.compactRevision ?? "now"} is left`);
 *   console.log((await client.kv.get("config"))?.text); // the present state is all there is
 * }
 * ```
 */
export class CompactedError extends ConclaveError {
  override readonly name = "CompactedError";
  /** The oldest revision that can still be read or watched; null if the server did not say. */
  readonly compactRevision: number | null;

  constructor(message: string, compactRevision: number | null, options?: ErrorOptions) {
    super("COMPACTED", "not-applied", message, options);
    this.compactRevision = compactRevision;
  }
}

/**
 * Why a session, lock or term was lost.
 * - `expired`: no renewal was acknowledged in time, so validity could no longer be proven
 * - `stalled`: as `expired`, and this process was not running when the deadline passed (pause, busy event loop); or, renewed
 *   by a worker, its main thread was silent for longer than the `stallLimit`
 * - `revoked`: the server said that the lease is gone before its time, or the cluster was restored
 * - `deleted`: someone deleted the key that stands for the hold
 * - `stolen`: someone overwrote that key, so it no longer belongs to this session
 * - `max-hold`: it was held for longer than its `maxHold`, and given up
 * - `session`: the session was closed by its owner while the hold rested on it
 * - `shutdown`: the client was closed
 */
export type LossReason =
  | "expired"
  | "stalled"
  | "revoked"
  | "deleted"
  | "stolen"
  | "max-hold"
  | "session"
  | "shutdown";

/**
 * The session's lease can no longer be relied on, and never again: a lost session stays lost. Code `SESSION_LOST`.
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
  /** Why. */
  readonly reason: LossReason;

  constructor(reason: LossReason, options?: ErrorOptions) {
    const message = `the session was lost: ${reason}${causeText(options?.cause)}`;
    super("SESSION_LOST", "unknown", message, options);
    this.reason = reason;
  }
}

/** The cause of a stall although a worker thread renews the lease. */
export class MainThreadStall extends Error {
  override readonly name = "MainThreadStall";

  constructor(stallLimitMs: number) {
    super(
      `the main thread was busy or at a breakpoint for longer than session.stallLimit (${stallLimitMs} ms), ` +
        "or the whole process was paused: raise stallLimit for the first, and ttl for the second",
    );
  }
}

function causeText(cause: unknown): string {
  return cause instanceof MainThreadStall ? `; ${cause.message}` : refusalText(cause);
}

/** Names a cause against which a longer TTL would not have helped: a restore, or a refusal to renew the lease. */
function refusalText(cause: unknown): string {
  if (!(cause instanceof ConclaveError)) return "";
  const { code, message } = cause;
  if (code === "REVISION_REGRESSED") return `; ${message}`;
  if (code !== "PERMISSION_DENIED" && code !== "UNAUTHENTICATED") return "";
  const remedy =
    code === "PERMISSION_DENIED"
      ? "; its user needs write permission for every key attached to it"
      : "";
  return `; the server refused to renew the lease: ${message}${remedy}`;
}

/** What a reason means, and what to do, where its word does not say so. */
const REMEDY: Readonly<Partial<Record<LossReason, string>>> = {
  expired: "; the lease was not renewed in time: a longer session.ttl survives longer outages",
  stalled:
    '; this process was blocked or paused for too long: split long computations, raise session.ttl, or set session.keepalive to "worker"',
  stolen: "; another client took it with { steal: true }, or wrote to its key: stop the work",
  "max-hold": "; it was held for longer than its maxHold: raise maxHold, or split the work",
};

/**
 * A lock (code `LOCK_LOST`) or a leadership (code `LEADERSHIP_LOST`) is no longer ours. It is the reason with which
 * the `signal` of the hold aborts, with outcome `"unknown"`: what the holder had under way may have taken effect.
 * With outcome `"not-applied"` it is the refusal of a guarded write.
 *
 * @example
 * ```ts
 * import { LockLostError } from "conclave/client";
 *
 * try {
 *   await client.locks.request("order/42", async (lock) => {
 *     await client.kv.deleteAll("order/42/"); // an administrator takes the lock away
 *     await lock.verify();
 *   });
 * } catch (error) {
 *   if (!(error instanceof LockLostError)) throw error;
 *   console.log(`another may have had the lock meanwhile: ${error.reason}`);
 * }
 * ```
 */
export class LockLostError extends ConclaveError {
  override readonly name = "LockLostError";
  /** Why. */
  readonly reason: LossReason;

  constructor(
    code: "LOCK_LOST" | "LEADERSHIP_LOST",
    outcome: Outcome,
    holdName: string,
    reason: LossReason,
    options?: ErrorOptions,
  ) {
    const what = code === "LOCK_LOST" ? "lock" : "leadership of";
    const cause = options?.cause;
    const explanation = cause instanceof SessionLostError ? causeText(cause.cause) : "";
    const remedy = explanation || (REMEDY[reason] ?? "");
    const message = `${what} ${JSON.stringify(holdName)} was lost: ${reason}${remedy}`;
    super(code, outcome, message, options);
    this.reason = reason;
  }
}

/**
 * A place in a circle of tasks that wait for each other.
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
export interface WaitingLock {
  /** What is waited for. */
  readonly name: string;
  /** The entry that waits. */
  readonly key: string;
  /** Who waits, as far as the entry says so. */
  readonly host: string | null;
  /** Its process, on that host. */
  readonly pid: number | null;
  /** What the lock was asked for with. */
  readonly label: string | null;
  /** Keys of the entries that keep it out. */
  readonly waitingOn: readonly string[];
}

function whoWaits({ label, host, pid }: WaitingLock): string {
  if (label !== null) return label;
  return pid === null ? "another client" : `process ${pid} on ${host ?? "an unknown host"}`;
}

function selfDeadlockText({ name, waitingOn }: WaitingLock): string {
  const held = waitingOn.map((key) => key.slice(0, key.lastIndexOf("/")));
  if (held.length === 0 || held.includes(name)) {
    return "the requesting task already holds it. Release it first, or make both requests { reentrant: true }";
  }
  return `the task holds ${JSON.stringify(held[0])}, and a lock waits for every lock below its own name. Use names that are not nested`;
}

/** Tasks of a circle that the message of a {@link DeadlockError} names. Count. */
const SHOWN_MAX = 10;

/**
 * Tasks wait for each other's locks in a circle, and this one gave up so that the others can go on: of all that wait, it
 * asked last. Free what you hold, and begin anew. Code `DEADLOCK`.
 *
 * @example
 * ```ts
 * import { DeadlockError } from "conclave/client";
 *
 * try {
 *   await client.locks.request("a", async (held) => {
 *     await client.locks.request("b", { within: held }, async () => {});
 *   });
 * } catch (error) {
 *   if (!(error instanceof DeadlockError)) throw error;
 *   console.log(error.cycle.map(({ name, label }) => `${label} waits for ${name}`).join(", "));
 * }
 * ```
 */
export class DeadlockError extends ConclaveError {
  override readonly name = "DeadlockError";
  /** Who waits for whom: each for the next, the last for the first. */
  readonly cycle: readonly WaitingLock[];

  constructor(lockName: string, cycle: readonly WaitingLock[]) {
    const path = cycle.slice(0, SHOWN_MAX).map((task) => `${whoWaits(task)} for ${task.name}`);
    if (cycle.length > SHOWN_MAX) path.push(`and ${cycle.length - SHOWN_MAX} more`);
    const why =
      cycle.length === 1
        ? selfDeadlockText(cycle[0]!)
        : `each waits for the next: ${path.join(", ")}`;
    const message = `waiting for ${JSON.stringify(lockName)} would never end: ${why}`;
    super("DEADLOCK", "not-applied", message);
    this.cycle = cycle;
  }
}

recognizeCopies({ ConclaveError, CompactedError, SessionLostError, LockLostError, DeadlockError });
