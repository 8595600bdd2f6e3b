/**
 * Neither check is enough by itself: `instanceof` misses the errors of another realm, as in Jest,
 * and `Error.isError()` misses those that Node rebuilds for the `error` event of a worker thread.
 */
export function isError(value: unknown): value is Error {
  return Error.isError(value) || value instanceof Error;
}
