import { isFullSuite } from "../../support/full.ts";
import { LAST_RELEASE } from "../../support/releases.mjs";
import { type RecordedSdk, recordedSdks } from "./releases.ts";

/** The first release with shards. */
export const EARLY_RELEASE = "0.2.0+shards";

/** The SDKs that run beside the current one. Only the full suite has time for all of them. */
export function sideBySideSdks(): readonly RecordedSdk[] {
  return isFullSuite ? recordedSdks() : recordedSdks([EARLY_RELEASE, LAST_RELEASE.version]);
}
