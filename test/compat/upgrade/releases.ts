import { isInHistory } from "../../support/built-release.ts";
import { releaseIndex } from "../../support/releases.mjs";

export { builtRelease } from "../../support/built-release.ts";

/** All releases. `missing` is empty, or the reason for skipping a test that builds the release. */
export const RELEASES = releaseIndex.releases.map(({ version, commit }) => ({
  version,
  commit,
  missing: isInHistory(commit) ? "" : " (not in this clone's history)",
}));
