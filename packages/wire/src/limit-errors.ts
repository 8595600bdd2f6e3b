/**
 * Message prefixes for requests that exceed a limit of a user or a member. Nothing was applied.
 * etcd has no such errors.
 */
export const LIMIT_EXCEEDED = {
  storedBytes: "storage limit exceeded",
  leases: "lease limit exceeded",
  watches: "watch limit exceeded",
  requestsPerSecond: "request rate limit exceeded",
} as const;

/** How the message for a full index starts. Released SDKs take its prefix as NO_SPACE. */
export const INDEX_FULL: string = `${LIMIT_EXCEEDED.storedBytes}: the index of keys and leases has reached --max-index-bytes`;
