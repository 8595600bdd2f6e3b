// @module-tag compatibility
// @module-tag needs/processes

import { expect, onTestFailed, test } from "vitest";
import { isInHistory } from "../../support/built-release.ts";
import { separateHosts } from "../../support/hosts/network.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { releaseIndex } from "../../support/releases.ts";
import { conclaveServer, missingOf } from "../../support/tools.ts";
import { WITNESS_OPTIONS } from "../../support/witness.ts";
import { MixedFleet } from "./mixed-fleet.ts";
import { builtRelease, startWith } from "./releases.ts";
import { SNAPSHOT_COUNT } from "./secured-cluster.ts";

/** The last release that served other machines without users. */
const { version, commit } = releaseIndex.get("1.1.0");
const missing = isInHistory(commit)
  ? missingOf([conclaveServer, separateHosts])
  : " (not in this clone's history)";

// The clients' connections arrive from the router, so the members see another machine.
test.skipIf(missing !== "")(
  `an open cluster of ${version} is upgraded, rolled back and upgraded again while both SDKs work${missing}`,
  { timeout: 900_000 },
  async () => {
    const [previous, current] = [await builtRelease(commit), conclaveServer.path];
    await using cluster = await ProcessCluster.start({
      members: 3,
      hasHosts: true,
      command: [process.execPath, previous, "serve"],
      flags: [`--snapshot-count=${SNAPSHOT_COUNT}`],
      env: { ETCD_TRUST_NETWORK: "true" },
    });
    onTestFailed(() => console.error(cluster.logTail()));
    await using fleet = await MixedFleet.start(version, (sdk) =>
      sdk(cluster.endpoints, WITNESS_OPTIONS),
    );

    // A member that lacks the step does not start, and leaves its data to the previous release.
    await cluster.member("m1").terminate();
    cluster.reconfigure("m1", { env: {} });
    await expect(startWith(cluster, "m1", current)).rejects.toThrow("lets anyone who can reach");
    cluster.reconfigure("m1", { env: { ETCD_TRUST_NETWORK: "true" } });
    await startWith(cluster, "m1", previous);

    for (const cli of [current, previous, current]) await fleet.roll(cluster, cli);
    await fleet.finish();
    for (const member of cluster.members) {
      expect(member.log().match(/^.*(damaged|quarantine|refused a call).*$/gm)).toBeNull();
    }
  },
);
