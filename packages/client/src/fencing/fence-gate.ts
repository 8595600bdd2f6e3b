import { rejectionOf } from "./fence-scope.ts";
import { type FenceToken, fenceRevision, StaleFenceError } from "./fence-token.ts";
import { must } from "./must.ts";

/**
 * Stores the highest fence of each resource for a {@link FenceGate}. The store must outlive the lock holders.
 *
 * @example
 * ```ts
 * import { type FenceStore, fenceGate } from "conclave/client/fencing";
 *
 * // Stores fences in the cluster, for a resource that several processes guard.
 * const store: FenceStore = {
 *   async read(resource) {
 *     const pair = await client.kv.get(`fences/${resource}`);
 *     return pair === null ? null : Number(pair.text);
 *   },
 *   async compareAndSet(resource, expected, next) {
 *     return await client.transact(async (tx) => {
 *       const found = await tx.get(`fences/${resource}`);
 *       if ((found === null ? null : Number(found)) !== expected) return false;
 *       tx.put(`fences/${resource}`, String(next));
 *       return true;
 *     });
 *   },
 * };
 * await fenceGate(store).admit("printer/1", 42);
 * ```
 */
export interface FenceStore {
  /**
   * Returns the highest fence of a resource, or `null` if none is stored.
   * @throws any error of the underlying database, which is passed on to the caller of `admit`
   */
  read(resource: string): Promise<number | null> | number | null;
  /**
   * Atomically replaces `expected` with `next`.
   * @returns `false`, without changing anything, if the stored fence is not `expected`
   * @throws the same errors as {@link read}
   */
  compareAndSet(
    resource: string,
    expected: number | null,
    next: number,
  ): Promise<boolean> | boolean;
}

/** Rejects requests from previous lock holders. Created by {@link fenceGate}. */
export interface FenceGate {
  /**
   * Accepts and records a fence if it is at least as high as all earlier fences for the resource.
   *
   * The check is not atomic with the write that follows it, so a higher fence can arrive in between. If the resource can compare fences
   * itself, prefer that (see {@link sqlFence} and {@link objectPrecondition}).
   *
   * @throws StaleFenceError for a lower fence; RangeError for an invalid token; any error of the store
   */
  admit(resource: string, token: FenceToken): Promise<void>;
}

/** Each lost race means that a higher fence was stored. This many in one call indicate a broken store. */
const RACES_MAX = 100;

/**
 * Creates a gate for a resource that cannot compare fences itself. It rejects a previous holder
 * that arrives after its successor. **It does not stop a holder that is paused after `admit`,**
 * because the check is not atomic with the write. For a database, use {@link sqlFence} or
 * {@link presentFence}.
 *
 * @example
 * ```ts
 * import { fenceGate, memoryFenceStore } from "conclave/client/fencing";
 *
 * const gate = fenceGate(memoryFenceStore());
 * await client.locks.request("printer/1", async (lock) => {
 *   await gate.admit("printer/1", lock.fence); // throws StaleFenceError
 *   console.log("prints"); // after a pause here, a previous holder still prints
 * });
 * ```
 */
export function fenceGate(store: FenceStore): FenceGate {
  const isStore = typeof store?.read === "function" && typeof store.compareAndSet === "function";
  must(isStore, "store", "an object with read() and compareAndSet()", store);
  return {
    async admit(resource, token) {
      const fence = fenceRevision(token);
      for (let race = 0; race < RACES_MAX; race += 1) {
        const found = await store.read(resource);
        // Database drivers return a BIGINT as a string or a bigint, and a missing row as undefined.
        const highest = found == null ? null : Number(found);
        if (highest !== null && fence < highest) {
          throw rejectionOf(token, new StaleFenceError(resource, fence, highest));
        }
        if (highest === fence || (await store.compareAndSet(resource, highest, fence))) return;
      }
      throw new Error(
        `compareAndSet() of the fence store failed ${RACES_MAX} times for ${JSON.stringify(resource)}`,
      );
    },
  };
}

/**
 * Creates an in-memory store, for tests and for resources that live only as long as this process. It keeps one entry per resource, and never
 * evicts any.
 *
 * @example
 * ```ts
 * import { fenceGate, memoryFenceStore } from "conclave/client/fencing";
 *
 * const gate = fenceGate(memoryFenceStore());
 * await gate.admit("printer/1", 42);
 * ```
 */
export function memoryFenceStore(): FenceStore {
  const highest = new Map<string, number>();
  return {
    read: (resource) => highest.get(resource) ?? null,
    compareAndSet(resource, expected, next) {
      if ((highest.get(resource) ?? null) !== expected) return false;
      highest.set(resource, next);
      return true;
    },
  };
}
