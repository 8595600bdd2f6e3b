import { assert } from "@conclave/base";
import { FENCE_SCOPE, type FenceScope } from "../fencing/fence-scope.ts";

/** Enough digits for every safe integer, so that fences of equal width sort as text. */
const TEXT_DIGITS = 16;
assert(String(Number.MAX_SAFE_INTEGER).length <= TEXT_DIGITS, "every fence must fit its text");

/**
 * A fencing token. It increases with each new holder of a name, so a resource that records the highest fence it has seen can reject a previous
 * holder that has not yet noticed losing its lock.
 *
 * The token is the revision at which the holder's queue entry was created. Use `revision` for a database column. The string form has 16 digits
 * and sorts in numeric order. Fences can be compared directly with `<` and `>`.
 *
 * @example
 * ```ts
 * const first = await client.locks.request("job", async (lock) => lock.fence);
 * const second = await client.locks.request("job", async (lock) => lock.fence);
 * console.log(second > first, `${second}` > `${first}`); // true true
 * console.log(JSON.stringify({ fence: first })); // the 16 digits
 * console.log(first.revision); // for a numeric column
 * ```
 */
export class Fence {
  /** The token as a number: a positive safe integer. */
  readonly revision: number;

  constructor(revision: number) {
    this.revision = revision;
    Object.freeze(this);
  }

  /** Returns the token as 16 digits, which sort in numeric order. */
  toString(): string {
    return String(this.revision).padStart(TEXT_DIGITS, "0");
  }

  /** Returns the string form. */
  toJSON(): string {
    return this.toString();
  }

  /** `pg` calls this for a parameter of a query, and would otherwise send JSON. @internal */
  toPostgres(): string {
    return this.toString();
  }

  /** Returns the revision, so that `<` and `>` compare fences. */
  valueOf(): number {
    return this.revision;
  }
}

/** Kept outside the fences, so that a holder's fence equals the same fence in a query's result. */
const scopes = new WeakMap<Fence, FenceScope>();

Object.defineProperty(Fence.prototype, FENCE_SCOPE, {
  get(this: Fence): FenceScope | undefined {
    return scopes.get(this);
  },
});

/** The fence of a holder, from which `presentFence` learns what is held. */
export function holderFence(revision: number, scope: FenceScope): Fence {
  const fence = new Fence(revision);
  scopes.set(fence, scope);
  return fence;
}

/** Whether the program has got a `StaleFenceError` for a holder's fence. */
export const isKnownStale = (fence: Fence): boolean => scopes.get(fence)?.isStale === true;
