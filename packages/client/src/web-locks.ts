import { onAbort } from "./abort.ts";
import type { Client } from "./client.ts";
import { ConclaveError, LockLostError } from "./errors.ts";
import type { Lock } from "./locks/locks.ts";
import type { QueuedLock } from "./locks/query.ts";

/** As in the Web Locks API. */
export type WebLockMode = "exclusive" | "shared";

/** A granted lock, as its callback gets it. */
export interface WebLock {
  /** As it was asked for. */
  readonly name: string;
  /** As it was asked for. */
  readonly mode: WebLockMode;
}

/**
 * As in the Web Locks API.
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
 * await locks.request("report", { steal: true }, () => {}); // from whoever has it
 * ```
 */
export interface WebLockOptions {
  /** Default `"exclusive"`. */
  readonly mode?: WebLockMode;
  /** Call back with `null` at once if the lock is not free. */
  readonly ifAvailable?: boolean;
  /** Take the lock from whoever holds it. Their requests reject with an `AbortError`. */
  readonly steal?: boolean;
  /** Gives the waiting up. It has no effect once the lock is granted. */
  readonly signal?: AbortSignal;
}

/**
 * A lock that is held or asked for, as {@link WebLockManager.query} shows it.
 *
 * @example
 * ```ts
 * import { webLocks } from "conclave/client/web-locks";
 *
 * const locks = webLocks(client);
 * await locks.request("report", async () => {
 *   const { held, pending } = await locks.query();
 *   for (const { name, mode, clientId } of held) console.log(`${clientId} has ${name}, ${mode}`);
 *   console.log(`${pending.length} wait`);
 * });
 * ```
 */
export interface WebLockInfo {
  /** As it was asked for. */
  readonly name: string;
  /** As it was asked for. */
  readonly mode: WebLockMode;
  /** Host and process. */
  readonly clientId: string;
}

/** As in the Web Locks API. */
export interface WebLockManagerSnapshot {
  /** Granted, in the order of their names. */
  readonly held: WebLockInfo[];
  /** Waiting, those of one name in the order in which they asked. */
  readonly pending: WebLockInfo[];
}

/** What `navigator.locks` is: everything of the Web Locks API, and nothing else. */
export interface WebLockManager {
  /**
   * Waits for the lock, calls back, and frees it when what came back has settled.
   * @returns what the callback returned
   * @throws what it threw; DOMException AbortError if the lock was lost or stolen, NotSupportedError for options that do not
   *   go together; TypeError; the signal's reason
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
   * What is held and what waits now, everywhere.
   * @throws ConclaveError if the server cannot be asked
   */
  query(): Promise<WebLockManagerSnapshot>;
}

/** A request that is in order. */
interface WebLockRequest {
  readonly name: string;
  readonly mode: WebLockMode;
  readonly ifAvailable: boolean;
  readonly steal: boolean;
  readonly signal: AbortSignal | null;
  readonly callback: (lock: WebLock | null) => unknown;
}

/**
 * Checks a request in the order of the specification (Web Locks API, "request() method").
 * @throws TypeError for what is no callback, mode or signal; DOMException NotSupportedError for what does not go together;
 *   the signal's reason if it has aborted
 */
function checkedRequest(
  name: string,
  options: WebLockOptions | undefined,
  callback: unknown,
): WebLockRequest {
  const text = `${name}`; // Unlike String(), this refuses a symbol, as Web IDL does.
  if (typeof callback !== "function") throw new TypeError("the callback is not a function");
  if (options != null && Object(options) !== options)
    throw new TypeError("the options are not an object");
  const { mode = "exclusive", signal } = options ?? {};
  const [ifAvailable, steal] = [Boolean(options?.ifAvailable), Boolean(options?.steal)];
  if (mode !== "exclusive" && mode !== "shared") throw new TypeError(`${mode} is not a lock mode`);
  if (signal !== undefined && !(signal instanceof AbortSignal)) {
    throw new TypeError("the signal is not an AbortSignal");
  }
  if (text.startsWith("-")) throw notSupported("names cannot start with '-'");
  if (steal && ifAvailable) throw notSupported("steal and ifAvailable are mutually exclusive");
  if (steal && mode !== "exclusive") throw notSupported("steal is for exclusive locks");
  if (signal && (steal || ifAvailable)) {
    throw notSupported("signal cannot be combined with steal or ifAvailable");
  }
  signal?.throwIfAborted();
  return {
    name: text,
    mode,
    ifAvailable,
    steal,
    signal: signal ?? null,
    callback: callback as WebLockRequest["callback"],
  };
}

function notSupported(message: string): DOMException {
  return new DOMException(message, "NotSupportedError");
}

/** Where the locks live. */
export interface WebLocksOptions {
  /** Put before every name, within the client's namespace. Default `"web-locks/"`. */
  readonly prefix?: string;
}

/**
 * `navigator.locks`, held across processes and machines: code that is written for the Web Locks API runs on it unchanged.
 * A lock that is lost (its lease ran out, or it was stolen) rejects its request with an `AbortError`, whose `cause` says why;
 * for a fence and a signal use `client.locks`. Of several requests of one client that wait for one name, `query` shows the
 * first: the others wait in their process. Source: w3c.github.io/web-locks.
 *
 * @example
 * ```ts
 * import { webLocks } from "conclave/client/web-locks";
 *
 * const locks = webLocks(client);
 * const answer = await locks.request("report", { mode: "shared" }, async (lock) => `${lock?.name} is held`);
 * console.log(answer, await locks.query());
 * ```
 */
export function webLocks(client: Client, options: WebLocksOptions = {}): WebLockManager {
  return new DistributedWebLocks(client, options.prefix ?? "web-locks/");
}

type Body = (lock: never) => unknown;

class DistributedWebLocks implements WebLockManager {
  readonly #client: Client;
  readonly #prefix: string;

  constructor(client: Client, prefix: string) {
    this.#client = client;
    this.#prefix = prefix;
  }

  async request<Result>(
    name: string,
    ...rest: readonly [Body] | readonly [WebLockOptions | undefined, Body]
  ): Promise<Result> {
    const [options, callback] = rest.length === 1 ? [{}, rest[0]] : rest;
    const request = checkedRequest(name, options, callback);
    const lock = await take(this.#client, `${this.#prefix}${encodedName(request.name)}`, request);
    if (lock === null) return (await request.callback(null)) as Result;
    const granted = { name: request.name, mode: request.mode };
    const body = () => request.callback(granted) as Result | Promise<Result>;
    return Promise.race([this.#client.locks.runUnder(lock, body), untilLost(lock)]).catch(
      (error: unknown) => {
        throw error instanceof LockLostError ? abortError("the lock was lost", error) : error;
      },
    );
  }

  async query(): Promise<WebLockManagerSnapshot> {
    const { held, pending } = await this.#client.locks.query(this.#prefix);
    const infoOf = (queued: QueuedLock) => lockInfo(this.#prefix, queued);
    return { held: held.map(infoOf), pending: pending.map(infoOf) };
  }
}

/** Rejects when the lock is lost; stays pending after a release. */
function untilLost(lock: Lock): Promise<never> {
  return new Promise((_, reject) => {
    onAbort(lock.lost, () => {
      if (lock.lost.reason instanceof LockLostError) reject(lock.lost.reason);
    });
  });
}

async function take(
  client: Client,
  name: string,
  { mode, ifAvailable, steal, signal }: WebLockRequest,
): Promise<Lock | null> {
  for (;;) {
    try {
      if (ifAvailable) return await client.locks.try(name, { mode });
      return await client.locks.acquire(name, { mode, steal, ...(signal && { signal }) });
    } catch (error) {
      if (signal?.aborted) throw signal.reason;
      // A thief removed all that waited, too; here a request keeps waiting until it is granted.
      const isOvertaken = error instanceof ConclaveError && error.code === "LOCK_LOST";
      if (!isOvertaken) throw error;
    }
  }
}

/** Any text is a name; in a key it has no slash, for there slashes part the queues. */
function encodedName(name: string): string {
  return `=${encodeURIComponent(Buffer.from(name).toString())}`;
}

function lockInfo(prefix: string, { name, mode, owner, leaseId }: QueuedLock): WebLockInfo {
  const clientId = owner?.host ? `${owner.host}/${owner.pid}` : leaseId.toString(16);
  const decoded = decodeURIComponent(name.slice(prefix.length + 1));
  return { name: decoded, mode: mode === "shared" ? "shared" : "exclusive", clientId };
}

function abortError(message: string, cause: unknown): DOMException {
  const error = new DOMException(message, "AbortError");
  Object.defineProperty(error, "cause", { value: cause, configurable: true });
  return error;
}
