import { must, mustCount, nameOf, type Rules } from "../arguments.ts";
import { CALL_RULES, type Duration, durationMs } from "../limits.ts";

/**
 * What a transaction is protected from. Its writes always appear at once, or not at all.
 * - `serializable-snapshot`: reads see one revision, and nothing that was read or is written changed until the commit
 * - `serializable`: the same, but a key that is written without being read may have changed: the last writer wins
 * - `repeatable-reads`: each read sees the latest, a second look at a key shows what the first did, and no key that was
 *   read changed until the commit; but keys may have appeared in a range that was read (phantoms, and with them write skew)
 * - `read-committed`: each read sees the latest, and nothing is checked: updates can be lost
 */
export type Isolation =
  | "serializable-snapshot"
  | "serializable"
  | "repeatable-reads"
  | "read-committed";

/** What an isolation means for reads and for the conditions of the commit. */
interface IsolationTerms {
  /** Every read is as of the first one's revision. */
  readonly isSnapshot: boolean;
  /** What was read is remembered, and must be unchanged. */
  readonly checksReads: boolean;
  /** No key may have appeared in a range that was read. */
  readonly checksPhantoms: boolean;
  /** Keys that are written without being read must be unchanged too. */
  readonly checksWrites: boolean;
}

const TERMS: Readonly<Record<Isolation, IsolationTerms>> = {
  "serializable-snapshot": {
    isSnapshot: true,
    checksReads: true,
    checksPhantoms: true,
    checksWrites: true,
  },
  serializable: {
    isSnapshot: true,
    checksReads: true,
    checksPhantoms: true,
    checksWrites: false,
  },
  "repeatable-reads": {
    isSnapshot: false,
    checksReads: true,
    checksPhantoms: false,
    checksWrites: false,
  },
  "read-committed": {
    isSnapshot: false,
    checksReads: false,
    checksPhantoms: false,
    checksWrites: false,
  },
};

/** @throws RangeError for a name that is none of the four */
function isolationTerms(isolation: Isolation): IsolationTerms {
  const terms = TERMS[isolation];
  must(terms !== undefined, "isolation", `one of ${Object.keys(TERMS).join(", ")}`, isolation);
  return terms;
}

/**
 * What becomes of a transaction that met another one.
 *
 * @example
 * ```ts
 * await client.kv.put("stock/42", "7");
 * await client.transact(
 *   async (tx) => tx.put("stock/42", String(Number(await tx.getOrThrow("stock/42")) - 1)),
 *   {
 *     retry: {
 *       retries: 50, // then CONFLICT
 *       max: "200ms", // between two of them
 *       jitter: true,
 *       escalate: "lock",
 *       escalateAfter: 3, // from the fourth on one after the other …
 *       lock: "stock-writers", // … in the queue of this lock
 *     },
 *   },
 * );
 * ```
 */
export interface TransactRetryOptions {
  /** Spread the pauses at random, so that transactions that met once do not meet again. Default true. */
  readonly jitter?: boolean;
  /** Longest pause between attempts. Default `"1s"`. The first repetition comes without a pause. */
  readonly max?: Duration;
  /** Attempts after the first, after which it rejects with CONFLICT. Count. Default: unlimited. */
  readonly retries?: number;
  /** Attempts including the first. Count. @deprecated Use `retries`, which is one less. */
  readonly attempts?: number;
  /**
   * What to do after `escalateAfter` conflicts: `"lock"`, the default, stands in the queue of a lock for the further
   * attempts, so that a long transaction gets its turn among short ones; `"never"` goes on trying.
   */
  readonly escalate?: "lock" | "never";
  /** Conflicts before it escalates. Count. Default 5. */
  readonly escalateAfter?: number;
  /** Name of that lock. Default: one that is derived from the key that changed. */
  readonly lock?: string;
}

/**
 * How {@link Client.transact} runs. All of it is optional.
 *
 * @example
 * ```ts
 * const giveUp = new AbortController();
 * const { value } = await client.transact(
 *   async (tx) => {
 *     if (tx.attempt > 1) console.log(`met another one, attempt ${tx.attempt}`);
 *     const expired = await tx.getAll({ prefix: "carts/expired/" });
 *     for (const { key, value } of expired) {
 *       tx.signal.throwIfAborted();
 *       tx.put(`archive/${key}`, value);
 *       tx.delete(key);
 *     }
 *     return expired.length;
 *   },
 *   {
 *     isolation: "serializable",
 *     timeout: "10s", // for all attempts
 *     signal: giveUp.signal,
 *     opsMax: 100, // for servers with --max-txn-ops=100
 *   },
 * );
 * console.log(value);
 * ```
 */
export interface TransactOptions {
  /** Default `"serializable-snapshot"`. */
  readonly isolation?: Isolation;
  /** What becomes of it when it meets another one. */
  readonly retry?: TransactRetryOptions;
  /** Gives it up. Nothing is written, unless the error says `outcome: "unknown"`. */
  readonly signal?: AbortSignal;
  /** For all attempts together. Default: as long as it takes. */
  readonly timeout?: Duration;
  /** Most operations and most conditions of a commit: what the servers' `--max-txn-ops` is set to. Count. Default 128. */
  readonly opsMax?: number;
}

export const TRANSACT_RULES: Rules<TransactOptions> = {
  ...CALL_RULES,
  isolation: 0,
  retry: {
    jitter: 0,
    max: 0,
    retries: 0,
    attempts: 0,
    escalate: ["lock", "never"],
    escalateAfter: 0,
    lock: 0,
  } satisfies Rules<TransactRetryOptions>,
  opsMax: 0,
};

/** Options, checked. */
export interface TransactTerms {
  readonly isolation: IsolationTerms;
  readonly isJittered: boolean;
  readonly pauseMaxMs: number;
  readonly attemptsMax: number;
  /** Infinity: never. */
  readonly escalateAfter: number;
  readonly lockName: string | null;
  readonly opsMax: number;
}

const PAUSE_MAX_DEFAULT: Duration = "1s";
const ESCALATE_AFTER_DEFAULT = 5;
/** etcd's default of `--max-txn-ops`. */
const OPS_MAX_DEFAULT = 128;

/** @throws RangeError naming the option that is wrong */
export function transactTerms(options: TransactOptions): TransactTerms {
  const { retry = {}, opsMax = OPS_MAX_DEFAULT } = options;
  if (retry.retries !== undefined && retry.attempts !== undefined) {
    throw new TypeError("give either retry.retries or the deprecated retry.attempts, not both");
  }
  const { retries = Number.POSITIVE_INFINITY, attempts = retries + 1, escalate = "lock" } = retry;
  mustCount(typeof retries === "number" && retries >= 0, "retry.retries", "0 or more", retries);
  const { escalateAfter = ESCALATE_AFTER_DEFAULT } = retry;
  mustCount(attempts >= 1, "retry.attempts", "1 or more", attempts);
  mustCount(escalateAfter >= 1, "retry.escalateAfter", "1 or more", escalateAfter);
  mustCount(opsMax >= 2, "opsMax", "2 or more", opsMax);
  return {
    isolation: isolationTerms(options.isolation ?? "serializable-snapshot"),
    isJittered: retry.jitter ?? true,
    pauseMaxMs: durationMs(retry.max ?? PAUSE_MAX_DEFAULT, "retry.max"),
    attemptsMax: attempts,
    escalateAfter: escalate === "lock" ? escalateAfter : Number.POSITIVE_INFINITY,
    lockName: retry.lock === undefined ? null : nameOf(retry.lock, "retry.lock"),
    opsMax,
  };
}
