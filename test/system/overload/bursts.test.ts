// @module-tag limits
// @module-tag needs/cores
// @module-tag repeat/overload

import { Auth } from "@conclave/wire";
import { expect, test } from "vitest";
import { builtRelease, isInHistory } from "../../support/built-release.ts";
import { hasMemoryCgroups, takeExtremes } from "../../support/limited-cluster.ts";
import { releaseIndex } from "../../support/releases.ts";
import { conclaveServer, missingOf } from "../../support/tools.ts";
import * as bursts from "./bursts.ts";
import * as large from "./large-responses.ts";
import { LimitedRun } from "./limited-run.ts";
import { addLargeRole } from "./populations.ts";
import { isFull } from "./sizes.ts";

const missing = missingOf([conclaveServer]);

// At a smaller size, the sample in memory-sample.test.ts is enough.
test.skipIf(missing !== "" || !isFull).for([
  { count: 10_000, what: "changes of one role", send: bursts.changeOneRole },
  { count: 10_000, what: "changes of one user", send: bursts.changeOneUser },
  { count: 20_000, what: "changes of one key", send: bursts.changeOneKey },
  { count: 20_000, what: "changes of one lease", send: bursts.changeOneLease },
  { count: 5_000, what: "requests for one lock or election", send: bursts.joinOneQueue },
  { count: 100_000, what: "sign-ins of one user", send: bursts.signIn },
  { count: 1_000, what: "changes of the membership", send: bursts.changeMembers },
  { count: 20, what: "transactions of 74,088 reads", send: large.sendManyReads },
  { count: 33, what: "MB of events for each of two watchers", send: large.deleteWatched },
  { count: 33, what: "MB of events for each of six over HTTP", send: large.deleteWatchedOverHttp },
  { count: 100_000, what: "Server-Sent Events of one delete", send: large.deleteFollowed },
  { count: 200, what: "MB of values that transactions copy", send: large.copyValues },
  // Just below the limit on copies.
  { count: 15, what: "MB that each of three transactions copies", send: large.copyInTurn },
  { count: 15, what: "MB of copies with a watcher and a follower", send: large.copyWatched },
  { count: 20, what: "clients that leak watches, and another one", send: bursts.leakWatches },
])(
  `a member of 512 MiB serves $count $what${missing}`,
  { timeout: 600_000 },
  async ({ count, send }) => {
    await using run = await LimitedRun.start(512);
    await send(run, count);
  },
);

/** The last release that stored a whole role for each of its changes. */
const STORES_EACH_VERSION = releaseIndex.releases.find(
  ({ version }) => version === "1.0.0",
)!.commit;

test.skipIf(missing !== "" || !isFull || !hasMemoryCgroups || !isInHistory(STORES_EACH_VERSION))(
  `a member starts with the data of 1.0.0 after a burst of grants has ended that${missing}`,
  { timeout: 900_000 },
  async () => {
    const release = await builtRelease(STORES_EACH_VERSION);
    await using run = await LimitedRun.start(512);
    const { name, settings } = run.member;
    await run.member.terminate();
    const command = settings.command!.map((word) =>
      word === conclaveServer.path ? release : word,
    );
    const earlier = run.cluster.reconfigure(name, { command });
    await earlier.restart();
    await expect(addLargeRole(run, 5_000)).rejects.toThrow();
    await earlier.ended(300_000);
    takeExtremes(earlier);
    const current = run.cluster.reconfigure(name, settings);
    await run.phase("start", () => current.restart());
    await run.send(Auth.RoleGet, 1, () => ({ role: "large" }));
  },
);
