// @module-tag membership
// @module-tag needs/node

import { Cluster, PROBE_INTERVAL_TRAILER, Watch } from "@conclave/wire";
import { expect, test } from "vitest";
import { runningMember } from "../testing/running-member.ts";

test("a member with many streams asks for two milliseconds between probes for each stream beyond 800", async () => {
  const { channel } = await runningMember();
  const requestedInterval = () =>
    new Promise((resolve) => {
      const request = Cluster.MemberList.request.encode({ linearizable: true });
      channel.unary(Cluster.MemberList.path, request, {}, ({ trailers }) =>
        resolve(trailers.get(PROBE_INTERVAL_TRAILER)),
      );
    });
  expect(await requestedInterval()).toBeUndefined();
  for (let count = 0; count < 900; count += 1) {
    channel.stream(Watch.Watch.path, {}, { onMessage: () => {}, onEnd: () => {} });
  }
  await expect.poll(requestedInterval, { timeout: 15_000 }).toBe("1000");
});
