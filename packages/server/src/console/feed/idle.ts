/** A feed observes every write, so it is closed when no page has used it for this long. Milliseconds. */
export const IDLE_MS = 5_000;
/** How often feeds are checked for idleness. Milliseconds. */
export const IDLE_CHECK_MS = 1_000;
/**
 * How long a failed feed stays off, because its next scan may fail in the same way. Milliseconds.
 */
export const RETRY_MS = 5_000;
