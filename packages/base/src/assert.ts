/**
 * An internal invariant was violated. Never catch this error to continue: the server logs it and exits, because inconsistent state must not
 * reach the disk or a peer.
 */
export class InvariantViolation extends Error {
  override readonly name = "InvariantViolation";
}

/** Throws {@link InvariantViolation} unless `condition` holds. Enabled in production, so keep conditions O(1). */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new InvariantViolation(message);
}

/** Exhaustiveness check for a `switch` over a tagged union. */
export function unreachable(value: never): never {
  throw new InvariantViolation(`unexpected value ${String(value)}`);
}

let scansEnabled = false;

/** Enables the checks of {@link verify}. They are on in tests and simulations, and off by default. */
export function enableVerification(enabled: boolean): void {
  scansEnabled = enabled;
}

/** Runs a check that is too slow for production. `check` throws through {@link assert}. */
export function verify(check: () => void): void {
  if (scansEnabled) check();
}
