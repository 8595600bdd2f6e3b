/** The names under which the Redlock adapter stores its locks. */

export const REDLOCK_PREFIX = "redlock/=";

export const redlockNameOf = (resource: string): string =>
  REDLOCK_PREFIX + encodeURIComponent(resource);

/** The ordinary lock that keeps the waiters for the stored name in order. */
export const redlockQueueOf = (name: string): string => `${name}:waiting`;
