import { isInHistory } from "../../support/built-release.ts";
import { recordedOffers } from "../golden/releases.ts";

export { builtRelease } from "../../support/built-release.ts";

export const RELEASES = recordedOffers().map(({ commit }) => ({
  commit,
  title: isInHistory(commit) ? commit : `${commit} (not in this clone's history)`,
}));

export const LAST_RELEASE = "fa27a82";
