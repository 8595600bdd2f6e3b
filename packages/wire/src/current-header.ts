/**
 * Request metadata with which a Snapshot asks to be refused by a member that may lack acknowledged
 * writes. Unlike `hasleader`, it never ends a snapshot that has begun.
 */
export const WANTS_CURRENT_HEADER = "conclave-wants-current";
