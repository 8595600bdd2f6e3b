import { isInHistory } from "../../support/built-release.ts";
import { PARTNER_RELEASES } from "../../support/releases.mjs";

export { builtRelease } from "../../support/built-release.ts";

/**
 * The partner releases. `missing` is empty, or the reason for skipping a test that builds the
 * release.
 */
export const RELEASES = PARTNER_RELEASES.map(({ version, commit }) => ({
  version,
  commit,
  missing: isInHistory(commit) ? "" : " (not in this clone's history)",
}));
