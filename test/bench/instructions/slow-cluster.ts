/** Starts members whose clocks are slowed, so that their periodic work does not enter a count. */
import { fileURLToPath } from "node:url";
import { connect } from "@conclave/client";
import { eventually } from "../../support/eventually.ts";
import type { MemberProcess } from "../../support/member-process.ts";
import type { ProcessCluster } from "../../support/process-cluster.ts";

/** Node's arguments. */
export const SLOW_CLOCK: readonly string[] = [
  "--import",
  fileURLToPath(new URL("slow-clock.mjs", import.meta.url)),
];
const START_TIMEOUT_MS = 600_000;

/** Reads the log, because health checks would take much of the member's time. */
export async function startMember(member: MemberProcess): Promise<void> {
  member.start();
  await eventually(() => {
    const isSettled = !member.running || member.log().includes("ready to serve clients");
    if (!isSettled) throw new Error(`${member.name} has not started\n${member.logTail()}`);
  }, START_TIMEOUT_MS);
  if (!member.running) throw new Error(`${member.name} has exited\n${member.logTail()}`);
}

/** Followers join, because an election would take minutes on the slow clock. */
export async function addFollower(cluster: ProcessCluster, name: string): Promise<void> {
  const follower = await cluster.add(name);
  const client = await connect(cluster.member("leader").endpoint, { timeout: START_TIMEOUT_MS });
  await client.admin.addMember([`http://127.0.0.1:${follower.settings.peerPort}`]);
  await client.close();
  await startMember(follower);
}
