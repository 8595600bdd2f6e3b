import { countChecked } from "../../simulation/checks/coverage.ts";
import { check } from "../../simulation/checks/violation.ts";
import type { Grant } from "../operations.ts";
import type { LedgerStates } from "./ledger.ts";

/** At the revision of a response to Lock or Campaign, the caller's key is the oldest of its name. */
export function checkGrants(grants: readonly Grant[], states: LedgerStates): void {
  countChecked("grants", grants.length);
  for (const { client, name, key, revision } of grants) {
    const [first] = [...states.at(revision).values()]
      .filter((pair) => pair.key.startsWith(`${name}/`))
      .sort((a, b) => a.createRevision - b.createRevision);
    check(
      first?.key === key,
      () => `${client} was granted ${key} at revision ${revision}, when ${first?.key} was first`,
    );
  }
}
