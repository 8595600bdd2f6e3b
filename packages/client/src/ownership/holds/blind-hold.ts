import { ONCE, warn } from "../../support/errors/warn.ts";

/** Whether development checks are on. */
export const isDevelopment = (): boolean => process.env.NODE_ENV !== "production";

/**
 * Warns about a holder that has worked for a whole lease TTL without reading anything that would
 * reveal a loss.
 */
export function warnOfBlindHold(name: string, heldMs: number): void {
  const message =
    `"${name}" has been held for ${Math.round(heldMs / 1_000)} s, and neither its signal nor its fence has been used. If it is lost, ` +
    "this work runs concurrently with the next holder's. Pass signal or lost to work that can be cancelled, and fence to resources that can check it";
  warn("CONCLAVE_BLIND_HOLD", message, ONCE);
}
