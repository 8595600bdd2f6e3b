/** The row that does not run in the SDK's worker processes. It returns one figure per round. */
import { tmpdir } from "node:os";
import { type Scope, SdkProcess } from "../../support/hosts/sdk-process.ts";
import type { ServerKind } from "../../support/member-process.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import type { Effort } from "../section.ts";

export const ROUND_TRIP_MS = 50;
const LOCKS_PER_ROUND = 3;

/** The mean time to acquire a free lock, in round trips between members, for a client without a delay to the leader. */
export async function roundTrips(kind: ServerKind, { rounds }: Effort): Promise<number[]> {
  const options = { kind, members: 3, hasHosts: true, dataPlace: tmpdir() };
  await using cluster = await ProcessCluster.start(options);
  const app = await SdkProcess.start(cluster.network, "app");
  const followers = cluster.othersThan(await cluster.leader());
  const delay = { kind: "delay", delayMs: ROUND_TRIP_MS / 2 } as const;
  await cluster.network.impose(
    ...followers.flatMap(({ name }) => [
      { ...delay, from: name },
      { ...delay, to: name },
    ]),
  );
  const timesMs = await app.run(meanTimesMs, cluster.urls, rounds, LOCKS_PER_ROUND);
  return timesMs.map((ms) => ms / ROUND_TRIP_MS);
}

/** Runs on the client's host. */
async function meanTimesMs(
  { sdk, now }: Scope<object>,
  urls: string[],
  rounds: number,
  count: number,
): Promise<number[]> {
  const client = await sdk.connect(urls);
  await client.locks.request("opens the session", () => {});
  const timesMs: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    let sumMs = 0;
    for (let at = 0; at < count; at += 1) {
      const startMs = now();
      sumMs += (await client.locks.request("lock", now)) - startMs;
    }
    timesMs.push(sumMs / count);
  }
  await client.close();
  return timesMs;
}
