// @module-tag locks
// @module-tag needs/cpu

import { seededPrng } from "@conclave/base";
import { Cluster } from "@conclave/testing/cluster";
import { expect, test } from "vitest";
import { History } from "../history.ts";
import { drawOptions } from "../options.ts";
import { Application } from "../workload/application.ts";
import { WorkClient } from "../workload/client.ts";
import { APP } from "../workload/users.ts";
import { takeCoverage } from "./coverage.ts";
import { LiveChecks } from "./live.ts";
import { checkSdkHolds } from "./locks.ts";
import { Replay } from "./replay.ts";

// Random runs rarely cut off a holder for a whole TTL under one leader with a fast clock.
test.each([
  { rate: 1.3, drift: "within", excused: 0 },
  { rate: 2, drift: "beyond", excused: 1 },
])(
  "of two holds, $excused are excused if the drift is $drift the margin",
  async ({ rate, excused }) => {
    const prng = seededPrng(3);
    const cluster: Cluster = new Cluster({
      ...drawOptions(3, prng),
      size: 1,
      onBooted: (member, node) => live.onBooted(member, node),
    });
    const live = new LiveChecks(cluster);
    const member = cluster.members[0]!;
    member.clockRate = rate;
    member.start();
    const history = new History();
    const client = new WorkClient(cluster, history, prng, "c1", APP);
    client.start(async () => {
      const [holder, waiter] = [new Application(client, "a"), new Application(client, "b")];
      await holder.sdk.locks.acquire("job");
      cluster.network.cut(holder.processName, member.name);
      await waiter.sdk.locks.request("job", () => waiter.sdk.sleep("2s"));
      await expect(holder.close()).rejects.toMatchObject({ code: "LOCK_LOST" });
      await waiter.close();
    });
    expect(await cluster.run(60_000, live, () => client.isDone)).toBe(true);
    takeCoverage();
    checkSdkHolds(history.sdkHolds, new Replay(live.state.ledger, () => {}), {
      appliedMs: (index) => live.state.appliedMs(index),
      longestMs: (fromMs, toMs) => live.clocks.longestMs(fromMs, toMs),
    });
    expect(takeCoverage().overlap).toEqual({ checked: 2 - excused, excused });
  },
);
