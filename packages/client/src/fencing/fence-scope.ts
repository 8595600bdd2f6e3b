/** What the fence of a holder applies to. */
export interface FenceScope {
  /** The namespace of the holder's client. */
  readonly namespace: { keyOf(name: string): Uint8Array };
  /** The names that are held, within the namespace. */
  readonly names: readonly string[];
  /** Why a resource must not store this fence, and what to do instead; null if it may. */
  readonly refusal: string | null;
  /** Whether the program has got a `StaleFenceError` for it, which shows it the loss. */
  isStale?: boolean;
}

/** The property of a `Fence` that has its scope. The symbol is registered, because each entry point is a separate bundle. */
export const FENCE_SCOPE: unique symbol = Symbol.for("conclave.FenceScope");

/** Records that the program gets `error` because `token` was rejected. @returns `error` */
export function rejectionOf(token: unknown, error: Error): Error {
  const scope: FenceScope | undefined = Object(token)[FENCE_SCOPE];
  if (scope !== undefined) scope.isStale = true;
  return error;
}
