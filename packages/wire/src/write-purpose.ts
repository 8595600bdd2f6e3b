/**
 * A transaction states its purpose with the comparison `version != N` on any key that it may read. No key has a negative version, so the
 * comparison is true on every server. Conclave uses the purpose for a user's storage limit, and
 * admits `finishing` writes to the reserve of a full index.
 * - `optional`: it starts work, or stores what can be omitted, and must fit within the limit
 * - `finishing`: it records the progress or the end of work that has started, and may use a reserve of its own
 */
export const WRITE_PURPOSE_VERSIONS = { optional: -101, finishing: -102 } as const;

/**
 * A transaction that records the outcome of work that has started says so in the same way, with or without a purpose. It may use a reserve
 * while the NOSPACE alarm is raised.
 */
export const OUTCOME_VERSION = -103;

export type WritePurpose = keyof typeof WRITE_PURPOSE_VERSIONS;
