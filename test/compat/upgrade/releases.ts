import { isInHistory } from "../../support/built-release.ts";
import type { ProcessCluster } from "../../support/process-cluster.ts";
import { PARTNER_RELEASES } from "../../support/releases.ts";

export { builtRelease } from "../../support/built-release.ts";

const START_TIMEOUT_MS = 120_000;

/**
 * The partner releases. `missing` is empty, or the reason for skipping a test that builds the
 * release.
 */
export const RELEASES = PARTNER_RELEASES.map(({ version, commit }) => ({
  version,
  commit,
  missing: isInHistory(commit) ? "" : " (not in this clone's history)",
}));

/** Starts a stopped member with the command line at `cli`. Requires: it has a `command`. */
export function startWith(cluster: ProcessCluster, name: string, cli: string): Promise<void> {
  const command = cluster.member(name).settings.command!.with(-2, cli); // before "serve"
  const member = cluster.reconfigure(name, { command });
  member.start();
  return member.waitHealthy(START_TIMEOUT_MS);
}
