import { ConclaveError } from "@conclave/client";

/** For a read that only adds to a report: null if it is not permitted, or its revision is gone. */
export async function optionalRead<Result>(read: Promise<Result>): Promise<Result | null> {
  try {
    return await read;
  } catch (error) {
    const code = error instanceof ConclaveError ? error.code : null;
    if (code === "PERMISSION_DENIED" || code === "COMPACTED") return null;
    throw error;
  }
}
