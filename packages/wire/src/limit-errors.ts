/** Message prefixes for requests that exceed a per-user limit. Nothing was applied. etcd has no such errors. */
export const LIMIT_EXCEEDED = {
  storedBytes: "storage limit exceeded",
  leases: "lease limit exceeded",
  watches: "watch limit exceeded",
  requestsPerSecond: "request rate limit exceeded",
} as const;
