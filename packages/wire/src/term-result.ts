/**
 * A leader says why it resigns with the comparison `modRevision != N` on its own key. No key has a
 * negative revision, so the comparison is true on every server. Only the console uses it.
 * It does not compare the version, which members take as the sign of a forced removal.
 * - `failed`: the callback of `lead` threw
 * - `stopped`: the leader was asked to stop, by a shutdown, its signal or a higher priority
 * - `returned`: the callback of `lead` returned by itself
 */
export const TERM_RESULT_REVISIONS = { failed: -111, stopped: -112, returned: -113 } as const;

export type TermResult = keyof typeof TERM_RESULT_REVISIONS;
