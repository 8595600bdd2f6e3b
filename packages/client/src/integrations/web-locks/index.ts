import type { Client } from "../../client.ts";
import type { LockOwner } from "../../ownership/acquisition/queued-entries.ts";
import type { Lock } from "../../recipes/locks/locks.ts";
import type { QueuedLock } from "../../recipes/locks/query.ts";
import { checkOptions, type Rules } from "../../support/arguments/arguments.ts";
import { checkSurplus } from "../../support/arguments/surplus.ts";
import { onAbort } from "../../support/async/abort.ts";
import { LockLostError } from "../../support/errors/errors.ts";
import { originOf } from "../../support/runtime/runtime.ts";
import { checkSameRelease } from "../adapters/same-release.ts";
import { OwnRequests, type RequestSettings } from "./requests.ts";

/** The mode of a lock, as in the Web Locks API. */
export type WebLockMode = "exclusive" | "shared";

/** A granted lock, as passed to the callback. */
export interface WebLock {
  /** The requested name. */
  readonly name: string;
  /** The requested mode. */
  readonly mode: WebLockMode;
}

/**
 * The options of a lock request, as in the Web Locks API.
 *
 * @example
 * ```ts
 * import { webLocks } from "conclave/client/web-locks";
 *
 * const locks = webLocks(client, { prefix: "app/" });
 * const giveUp = AbortSignal.timeout(60_000);
 * await locks.request("report", { mode: "shared", signal: giveUp }, async (lock) => {
 *   console.log(`${lock?.name} is held, ${lock?.mode}`);
 *   await locks.request("report", { ifAvailable: true }, (free) => console.log(free)); // null
 * });
 * await locks.request("report", { steal: true }, () => {}); // preempts the current holder
 * ```
 */
export interface WebLockOptions {
  /** The lock mode. Default `"exclusive"`. */
  readonly mode?: WebLockMode | undefined;
  /** If the lock is not available, calls the callback with `null` instead of waiting. */
  readonly ifAvailable?: boolean | undefined;
  /**
   * Preempts the current holders. Their requests reject with an `AbortError`. Waiting clients join
   * the queue again, in any order.
   */
  readonly steal?: boolean | undefined;
  /** Cancels the request while it is waiting. It has no effect once the lock is granted. */
  readonly signal?: AbortSignal | undefined;
}

/** A held or requested lock, as reported by {@link WebLockManager.query}. */
export interface WebLockInfo {
  /** The requested name. */
  readonly name: string;
  /** The requested mode. */
  readonly mode: WebLockMode;
  /** Identifies the requesting host and process. */
  readonly clientId: string;
}

/** A snapshot of held and pending locks, as in the Web Locks API. */
export interface WebLockManagerSnapshot {
  /** The held locks, ordered by name. */
  readonly held: WebLockInfo[];
  /** The waiting requests. Those for the same name are in request order. */
  readonly pending: WebLockInfo[];
}

/** The interface of `navigator.locks`: exactly the Web Locks API. */
export interface WebLockManager {
  /**
   * Acquires the lock, calls the callback, and releases the lock when the callback's result has settled.
   * @returns the result of the callback
   * @throws any error thrown by the callback; DOMException AbortError if the lock was lost or stolen, or NotSupportedError for incompatible
   * options; TypeError; the signal's abort reason
   */
  request<Result>(
    name: string,
    callback: (lock: WebLock) => Result | PromiseLike<Result>,
  ): Promise<Result>;
  request<Result>(
    name: string,
    options: WebLockOptions | undefined,
    callback: (lock: WebLock | null) => Result | PromiseLike<Result>,
  ): Promise<Result>;
  /**
   * Returns the locks that are currently held or requested, across all processes.
   * @throws ConclaveError if the query fails
   */
  query(): Promise<WebLockManagerSnapshot>;
}

/**
 * Validates a request in the order that the specification defines (Web Locks API, "request() method").
 * @throws TypeError for an invalid callback, mode or signal; DOMException NotSupportedError for incompatible options; the signal's reason if
 * it has aborted
 */
function checkedRequest(
  name: string,
  options: WebLockOptions | undefined,
  callback: unknown,
): RequestSettings {
  if (typeof callback !== "function") throw new TypeError("callback must be a function");
  if (options != null && Object(options) !== options)
    throw new TypeError("options must be an object");
  const { mode = "exclusive", signal } = options ?? {};
  const [ifAvailable, steal] = [Boolean(options?.ifAvailable), Boolean(options?.steal)];
  if (mode !== "exclusive" && mode !== "shared")
    throw new TypeError(`mode must be "exclusive" or "shared"; received ${mode}`);
  if (signal !== undefined && !(signal instanceof AbortSignal)) {
    throw new TypeError("signal must be an AbortSignal");
  }
  if (name.startsWith("-")) throw notSupported("names cannot start with '-'");
  if (steal && ifAvailable) throw notSupported("steal and ifAvailable are mutually exclusive");
  if (steal && mode !== "exclusive") throw notSupported("steal requires exclusive mode");
  if (signal && (steal || ifAvailable)) {
    throw notSupported("signal cannot be combined with steal or ifAvailable");
  }
  signal?.throwIfAborted();
  return { mode, ifAvailable, steal, signal };
}

function notSupported(message: string): DOMException {
  return new DOMException(message, "NotSupportedError");
}

/** Configures where the locks are stored. */
export interface WebLocksOptions {
  /** The prefix of all lock names, within the client's namespace. Default `"web-locks/"`. */
  readonly prefix?: string | undefined;
}

/**
 * Returns an implementation of `navigator.locks` that works across processes and machines. Code written for the Web Locks API
 * (w3c.github.io/web-locks) runs on it unchanged.
 *
 * If a lock is lost because its lease expired or it was stolen, its request rejects with an `AbortError` whose `cause` gives the reason. Use
 * `client.locks` if you need a fence or a signal. `query` shows every request of this client, but not
 * those that wait inside another client.
 *
 * @example
 * ```ts
 * import { webLocks } from "conclave/client/web-locks";
 *
 * const locks = webLocks(client);
 * await locks.request("report", async () => {
 *   const { held, pending } = await locks.query();
 *   for (const { name, mode, clientId } of held) console.log(`${clientId} holds ${name}, ${mode}`);
 *   console.log(`${pending.length} waiting`);
 * });
 * ```
 */
export function webLocks(client: Client, options: WebLocksOptions = {}): WebLockManager {
  checkSurplus(arguments, 2);
  checkOptions(options, { prefix: 0 } satisfies Rules<WebLocksOptions>);
  checkSameRelease(client, "webLocks");
  const prefix = options.prefix ?? "web-locks/";
  const requests = requestsByClient.getOrInsertComputed(client, () => new OwnRequests(client));
  return {
    async request<Result>(given: string, ...rest: readonly unknown[]): Promise<Result> {
      const [settings, body] = rest.length === 1 ? [{}, rest[0]] : rest;
      const name = `${given}`; // Unlike String(), this refuses a symbol, as Web IDL does.
      const request = checkedRequest(name, settings as WebLockOptions | undefined, body);
      const callback = body as (lock: WebLock | null) => Result | Promise<Result>;
      return await requests.run(`${prefix}${encodedName(name)}`, request, (lock) => {
        if (lock === null) return callback(null);
        const running = client.locks.runUnder(lock, () => callback({ name, mode: request.mode }));
        return Promise.race([running, untilLost(lock)]).catch(rethrowAsAbort);
      });
    },
    async query() {
      const { held, pending, unlisted } = await requests.query(prefix);
      const infoOf = ({ name, mode, owner, leaseId }: QueuedLock) =>
        lockInfo(prefix, name, mode, owner?.host ? clientIdOf(owner) : leaseId.toString(16));
      const local = unlisted.map(({ name, settings }) =>
        lockInfo(prefix, name, settings.mode, clientIdOf(originOf(client.context.runtime))),
      );
      return { held: held.map(infoOf), pending: [...pending.map(infoOf), ...local] };
    },
  };
}

const requestsByClient = new WeakMap<Client, OwnRequests>();

const clientIdOf = ({ host, pid }: Omit<LockOwner, "label">): string => `${host}/${pid}`;

/** Rejects when the lock is lost; stays pending after a release. */
function untilLost(lock: Lock): Promise<never> {
  const { lost } = lock;
  return new Promise((_, reject) => {
    onAbort(lost, () => {
      if (lost.reason instanceof LockLostError) reject(lost.reason);
    });
  });
}

/** Any string is a valid name. Slashes are escaped, because in keys they separate queues. */
function encodedName(name: string): string {
  return `=${encodeURIComponent(Buffer.from(name).toString())}`;
}

function lockInfo(prefix: string, name: string, mode: string, clientId: string): WebLockInfo {
  const decoded = decodeURIComponent(name.slice(prefix.length + 1));
  return { name: decoded, mode: mode === "shared" ? "shared" : "exclusive", clientId };
}

/** The Web Locks API reports a lost lock as an AbortError. */
function rethrowAsAbort(cause: unknown): never {
  if (!(cause instanceof LockLostError)) throw cause;
  const error = new DOMException("the lock was lost", "AbortError");
  throw Object.defineProperty(error, "cause", { value: cause, configurable: true });
}
