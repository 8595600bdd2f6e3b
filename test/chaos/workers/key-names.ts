/** The key prefixes that workers use. */
export const PREFIX = {
  /** A few keys that all workers read and write. */
  shared: "k/",
  /** One key for each lease. */
  leased: "l/",
  /** Written only by lock holders and leaders. */
  fenced: "f/",
} as const;

export const SHARED_KEYS = 8;
