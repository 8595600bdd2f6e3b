import { type FenceToken, fenceRevision, fenceText, StaleFenceError } from "./fence-token.ts";
import { FENCE_HEADER } from "./http-fence.ts";

/** The current state of an object in an object store. */
export interface FoundObject {
  /** The object's user metadata. */
  readonly metadata?: Readonly<Record<string, string | undefined>> | undefined;
  /** Identifies the object's content: an ETag, or a Google Cloud Storage generation. */
  readonly version: string;
}

/** The metadata and preconditions to send with a write. */
export interface ObjectPrecondition {
  /** The user metadata to store with the object. It contains the fence. */
  readonly metadata: Readonly<Record<string, string>>;
  /** Headers for stores that compare ETags (S3, R2, Azure). */
  readonly headers: { readonly "if-match"?: string; readonly "if-none-match"?: "*" };
  /** The precondition for Google Cloud Storage. `"0"` means that the object must not exist. */
  readonly ifGenerationMatch: string;
}

/**
 * Builds a conditional write that makes an object store reject previous lock holders. The object records the fence that it was written with,
 * and is replaced only if it is unchanged since it was read. Pass `null` as `found` if the object does not exist. If the store reports a
 * failed precondition, read the object again and retry.
 *
 * @throws StaleFenceError if the existing object has a higher fence; RangeError for an invalid token
 * @example
 * ```ts
 * import { type FoundObject, objectPrecondition } from "conclave/client/fencing";
 *
 * // From S3's HeadObject: its Metadata, and its ETag as the version. Use null for a 404.
 * // From getMetadata() of Google Cloud Storage, use the generation as the version.
 * const found: FoundObject = { metadata: { "fence-token": "0000000000000001" }, version: '"5eb6"' };
 * await client.locks.request("report.pdf", async (lock) => {
 *   const { headers, metadata, ifGenerationMatch } = objectPrecondition("report.pdf", found, lock.fence);
 *   // For PutObject: { Metadata: metadata, IfMatch: headers["if-match"], IfNoneMatch: headers["if-none-match"] }
 *   // For file.save(): { metadata: { metadata }, preconditionOpts: { ifGenerationMatch } }
 *   console.log(headers, metadata, ifGenerationMatch);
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
  if (highest !== null && fence < highest) throw new StaleFenceError(name, fence, highest);
  return {
    metadata: { [FENCE_HEADER]: fenceText(fence) },
    headers: found === null ? { "if-none-match": "*" } : { "if-match": found.version },
    ifGenerationMatch: found?.version ?? "0",
  };
}
