import { rejectionOf } from "./fence-scope.ts";
import { type FenceToken, fenceRevision, fenceText, StaleFenceError } from "./fence-token.ts";
import { FENCE_HEADER } from "./http-fence.ts";

/** The current state of an object in an object store. */
export interface FoundObject {
  /** The object's user metadata. */
  readonly metadata?: Readonly<Record<string, string | undefined>> | undefined;
  /** Identifies the object's content: an ETag, or a generation number. */
  readonly version: string;
}

/** The metadata and preconditions to send with a write. */
export interface ObjectPrecondition {
  /** The user metadata to store with the object. It contains the fence. */
  readonly metadata: Readonly<Record<string, string>>;
  /** Headers for stores that compare ETags, such as S3. */
  readonly headers: { readonly "if-match"?: string; readonly "if-none-match"?: "*" };
  /** For stores that compare generations. `"0"` means that the object must not exist. */
  readonly ifGenerationMatch: string;
}

/**
 * Builds a conditional write that makes an object store reject previous lock holders. The object records the fence that it was written with,
 * and is replaced only if it is unchanged since it was read. Pass `null` as `found` if the object does not exist. If the store reports a
 * failed precondition, read the object again and retry.
 *
 * **Also put the fence into the object's body.** An ETag ignores metadata: if a successor writes
 * the same bytes, the previous holder's precondition still holds, and its write is accepted.
 * The store must allow a hyphen in the name of the metadata, `fence-token`.
 *
 * @throws StaleFenceError if the existing object has a higher fence; RangeError for an invalid token
 * @example
 * ```ts
 * import { type FoundObject, objectPrecondition } from "conclave/client/fencing";
 *
 * // From S3's HeadObject: its Metadata, and its ETag as the version. Use null for a 404.
 * const found: FoundObject = { metadata: { "fence-token": "0000000000000001" }, version: '"5eb6"' };
 * await client.locks.request("report.json", async (lock) => {
 *   const { headers, metadata, ifGenerationMatch } =
 *     objectPrecondition("report.json", found, lock.fence);
 *   const body = JSON.stringify({ total: 995, fence: lock.fence.revision });
 *   // For PutObject: { Body: body, Metadata: metadata,
 *   //   IfMatch: headers["if-match"], IfNoneMatch: headers["if-none-match"] }
 *   console.log(body, headers, metadata, ifGenerationMatch);
 * });
 * ```
 */
export function objectPrecondition(
  name: string,
  found: FoundObject | null,
  token: FenceToken,
): ObjectPrecondition {
  const fence = fenceRevision(token);
  const stored = found?.metadata?.[FENCE_HEADER];
  const highest = stored === undefined ? null : fenceRevision(stored);
  if (highest !== null && fence < highest) {
    throw rejectionOf(token, new StaleFenceError(name, fence, highest));
  }
  return {
    metadata: { [FENCE_HEADER]: fenceText(fence) },
    headers: found === null ? { "if-none-match": "*" } : { "if-match": found.version },
    ifGenerationMatch: found?.version ?? "0",
  };
}
