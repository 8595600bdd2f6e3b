import type { ClientContext } from "../context.ts";
import { LockRequests } from "./lock-requests.ts";
import type { Body, Lock, LockName, LockOptions, RequestOptions } from "./options.ts";
import type { LockQuery, LockQueryOptions } from "./query.ts";

export type { Lock, LockName } from "./options.ts";

/**
 * Locks by name, in the order of asking, across processes and across clients: Go's `concurrency.Mutex`,
 * `etcdctl lock` and the `v3lock` service stand in the same queues. That shared layout has two traps: a lock named `order`
 * waits for whoever holds `order/42` too, so do not name one lock as the parent of another. And data kept below the name
 * of a lock, such as `order/42/state`, is nobody's place for us if it has no lease, but Go and `etcdctl` wait for it: keep
 * it elsewhere, as `state/order/42`.
 *
 * A lock over a network is a strong hint and no more: pass `lock.fence` on to what it protects, and let that refuse
 * smaller fences.
 *
 * @example
 * ```ts
 * const done = await client.locks.request("order/42", { timeout: "5s" }, async (lock) => {
 *   await lock.kv.put("state/order/42", "paid");
 *   return true;
 * });
 * console.log(done);
 *
 * await using nightly = await client.locks.try("nightly"); // null if somebody else has it
 * if (nightly !== null) console.log(`fence ${nightly.fence}`);
 * ```
 */
export class Locks {
  readonly #context: ClientContext;
  /** Does the work. Null until the first call, which loads it. */
  #requests: LockRequests | null = null;

  /** @internal */
  constructor(context: ClientContext) {
    this.#context = context;
  }

  /**
   * Runs `body` while holding the lock.
   * @returns what `body` returned, if the lock was held to the end
   * @throws what `body` threw; else LockLostError if the lock was lost meanwhile, even though `body` returned;
   *   ConclaveError if the lock could not be had. A failure to release is never thrown: the lock frees itself
   * @example
   * ```ts
   * import { fenceHeaders } from "conclave/client/fencing";
   *
   * await client.locks.request("order/42", async (lock) => {
   *   const request = { headers: fenceHeaders(lock.fence), signal: lock.signal };
   *   console.log(request); // for the service that ships it
   *   await lock.kv.put("state/order/42", "shipped"); // commits only while held
   * });
   * ```
   */
  request<Result>(name: LockName, body: Body<Result>): Promise<Result>;
  request<Result>(name: LockName, options: RequestOptions, body: Body<Result>): Promise<Result>;
  request<Result>(
    name: LockName,
    ...rest: [body: Body<Result>] | [options: RequestOptions, body: Body<Result>]
  ): Promise<Result> {
    const [options, body] = rest.length < 2 ? [{}, ...rest] : rest;
    return this.#ask((requests) =>
      requests.request(name, (options ?? {}) as RequestOptions, body as Body<Result>),
    );
  }

  /**
   * Waits for the lock.
   * @throws ConclaveError TIMEOUT or CANCELLED, after which nothing is left in the queue; SessionLostError if the session
   *   was lost while waiting, and there is no `timeout` to wait for
   * @example
   * ```ts
   * await using lock = await client.locks.acquire("order/42", { timeout: "5s" });
   * ```
   */
  acquire(name: LockName, options: LockOptions = {}): Promise<Lock> {
    return this.#ask((requests) => requests.acquire(name, options));
  }

  /**
   * The lock if it is free now, else null. Writes nothing if it is not.
   * @throws ConclaveError if the server cannot be asked
   */
  try(name: LockName, options: LockOptions = {}): Promise<Lock | null> {
    return this.#ask((requests) => requests.try(name, options));
  }

  /**
   * Who holds and who waits, for every name that begins with `prefix`, by one linearizable read. Locks and elections of
   * other clients of etcd are among them.
   * @throws RangeError for a limit below 1; ConclaveError UNAVAILABLE, TIMEOUT, CANCELLED
   * @example
   * ```ts
   * await using lock = await client.locks.acquire("order/42", { label: "pay" });
   * const { held, pending } = await client.locks.query("order/");
   * for (const { name, owner, fence } of held) console.log(name, owner?.label, `${fence}`);
   * for (const { name, position } of pending) console.log(name, position);
   * ```
   */
  query(prefix = "", options: LockQueryOptions = {}): Promise<LockQuery> {
    return this.#ask((requests) => requests.query(prefix, options));
  }

  /** Runs `body` under a lock that was acquired, and frees it; as {@link request} does from there. @internal */
  runUnder<Result>(lock: Lock, body: () => Result | Promise<Result>): Promise<Result> {
    return this.#ask((requests) => requests.runUnder(lock, body));
  }

  #ask<Result>(act: (requests: LockRequests) => Promise<Result>): Promise<Result> {
    return this.#requests === null ? this.#askFirst(act) : act(this.#requests);
  }

  async #askFirst<Result>(act: (requests: LockRequests) => Promise<Result>): Promise<Result> {
    this.#requests ??= new LockRequests(this.#context);
    return await act(this.#requests); // With await, for a request inside a body finds by the stack who waits for it.
  }
}
