import { isDeepStrictEqual } from "node:util";
import { countChecked } from "../../simulation/checks/coverage.ts";
import { check } from "../../simulation/checks/violation.ts";
import { eventually } from "../../support/eventually.ts";
import type { ChaosCluster } from "../cluster.ts";
import { listMembers } from "../membership.ts";

const AGREE_TIMEOUT_MS = 20_000;

/** R13: every member lists exactly the running members, all of them are voters, and removed members have exited. */
export async function checkMembers(cluster: ChaosCluster): Promise<void> {
  await eventually(async () => {
    const statuses = await Promise.all(cluster.members.map((member) => member.status()));
    const running = cluster.members.map(({ name }, at) => {
      check(statuses[at]?.isLearner === false, () => `R13: ${name} is not a voter`);
      return `${statuses[at]?.header?.memberId.toString(16)} ${name} ${cluster.peerUrlOf(name)}`;
    });
    for (const { name, channel } of cluster.members) {
      const members = await listMembers(channel, false);
      const listed = members.map(
        ({ ID, name, peerURLs }) => `${ID.toString(16)} ${name} ${peerURLs}`,
      );
      check(
        isDeepStrictEqual(listed.sort(), running.sort()),
        () =>
          `R13: ${name} lists ${listed.join(", ")}, but the running members are ${running.join(", ")}`,
      );
    }
  }, AGREE_TIMEOUT_MS);
  countChecked("members", cluster.members.length + cluster.retired.length);
  for (const { name, process } of cluster.retired) {
    const code = await process.ended(AGREE_TIMEOUT_MS).catch(() => "none");
    check(
      code === 0,
      () => `${name} was removed, but its exit code is ${code}\n${process.logTail()}`,
    );
  }
}
