import { connect } from "@conclave/client";
import { countChecked } from "../../simulation/checks/coverage.ts";
import { Violation } from "../../simulation/checks/violation.ts";
import { eventually } from "../../support/eventually.ts";
import type { ChaosCluster } from "../cluster.ts";

/** Outlasts the network faults that may still be active. */
const SERVE_TIMEOUT_MS = 60_000;

/**
 * V1: a majority is enough for a new client to sign in and acquire a lock.
 * @returns the lock's fence
 */
export function checkServing(cluster: ChaosCluster, when: string): Promise<number> {
  countChecked("recovery");
  return eventually(
    async () => {
      await using client = await connect(cluster.endpoints, cluster.app);
      return await client.locks.request(
        "newcomer",
        { timeout: "5s" },
        ({ fence }) => fence.revision,
      );
    },
    SERVE_TIMEOUT_MS,
    500,
  ).catch((error: unknown) => {
    throw new Violation(`V1: a new client is not served ${when}: ${error}`);
  });
}
