/** A fencing token in any of its forms: a `Fence`, its revision number, or its string form. */
export type FenceToken = { readonly revision: number } | number | string;

const TOKEN_TEXT = /^\d{1,16}$/;

/** The string form has a fixed width, so that fences sort lexicographically. */
const TEXT_DIGITS = 16;

/**
 * Returns the revision number of a fencing token.
 * @throws RangeError if the token is not a positive safe integer, or the decimal digits of one
 * @example
 * ```ts
 * import { fenceRevision } from "conclave/client/fencing";
 *
 * console.log(fenceRevision("0000000000000042")); // 42
 * ```
 */
export function fenceRevision(token: FenceToken): number {
  const revision = typeof token === "object" ? token?.revision : numberOf(token);
  if (!Number.isSafeInteger(revision) || revision < 1) {
    throw new RangeError(`${JSON.stringify(token)} is not a valid fence`);
  }
  return revision;
}

/**
 * Returns the string form of a fencing token: 16 digits, which sort in numeric order.
 * @throws RangeError if the token is invalid
 * @example
 * ```ts
 * import { fenceText } from "conclave/client/fencing";
 *
 * await client.locks.request("printer/1", async (lock) => {
 *   console.log(`printed-by-${fenceText(lock.fence)}.pdf`); // file names sort in the order of the holders
 * });
 * ```
 */
export function fenceText(token: FenceToken): string {
  return String(fenceRevision(token)).padStart(TEXT_DIGITS, "0");
}

function numberOf(token: number | string): number {
  if (typeof token === "number") return token;
  return TOKEN_TEXT.test(token) ? Number(token) : Number.NaN;
}

/**
 * A resource has seen a higher fence, so the sender is a previous holder.
 * The refused request wrote nothing. If a driver has repeated it after a lost response, its first
 * attempt may be stored. `sqlFence` also throws this error if the row does not exist.
 * It is not a `ConclaveError`, because this entry point does not depend on the client.
 *
 * @example
 * ```ts
 * import { fenceGate, memoryFenceStore, StaleFenceError } from "conclave/client/fencing";
 *
 * const gate = fenceGate(memoryFenceStore());
 * await gate.admit("printer/1", 43);
 * await gate.admit("printer/1", 42).catch((error) => {
 *   if (!(error instanceof StaleFenceError)) throw error;
 *   const { code, resource, fence, highest } = error;
 *   console.log(`${code}: ${resource} rejected ${fence}; the highest fence is ${highest}`);
 * });
 * ```
 */
export class StaleFenceError extends Error {
  override readonly name = "StaleFenceError";
  /** Identifies this error where `instanceof` does not work, such as in JSON or across copies of the package. */
  readonly code = "STALE_FENCE";
  /** The name of the resource that rejected the fence. */
  readonly resource: string;
  /** The rejected fence. */
  readonly fence: number;
  /** The highest fence that the resource has seen, or `null` if the resource does not report it. */
  readonly highest: number | null;

  /** @param reason replaces the default explanation in the message */
  constructor(resource: string, fence: number, highest: number | null, reason?: string) {
    const why = reason ?? `it has already seen ${highest === null ? "a higher one" : highest}`;
    super(`${JSON.stringify(resource)} rejected fence ${fence}: ${why}`);
    this.resource = resource;
    this.fence = fence;
    this.highest = highest;
  }
}
