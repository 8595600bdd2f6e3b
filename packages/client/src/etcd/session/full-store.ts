import { INDEX_FULL } from "@conclave/wire";
import { ConclaveError } from "../../support/errors/errors.ts";

/** Whether a write failed with NO_SPACE. It may still have been applied, as the last write that fit. */
export const isFull = (error: unknown): error is ConclaveError =>
  error instanceof ConclaveError && error.code === "NO_SPACE";

/** Whether a member's index refused a plain write. Workers still claim jobs then. */
export const isIndexFull = (error: unknown): boolean =>
  isFull(error) && error.message.includes(INDEX_FULL);

/**
 * Call this after a write failed with `error` and a later read showed that it was not applied. NO_SPACE is a final response: the
 * write is no longer in flight, and a retry would be rejected too.
 * @throws ConclaveError NO_SPACE, not applied, if `error` is NO_SPACE
 */
export function assertHadSpace(error: unknown): void {
  if (!isFull(error)) return;
  throw new ConclaveError("NO_SPACE", "not-applied", error.message, { cause: error });
}
