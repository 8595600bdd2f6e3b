// @module-tag storage
// @module-tag needs/processes

import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { buildGoProgram, goWithEtcd } from "../../support/go-program.ts";
import { rawClientOf } from "../../support/member-clients.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { Started } from "../../support/started-process.ts";
import { conclaveServer, missingOf } from "../../support/tools.ts";
import { compileFaultyIo, FaultyIo } from "./faulty-io.ts";

const missing = missingOf([conclaveServer, goWithEtcd]);
const library = process.platform === "linux" && missing === "" ? compileFaultyIo() : null;

/** A TCP load balancer. @returns its endpoint */
async function balancer(choose: () => number): Promise<string> {
  const server = createServer((near) => {
    const far = connect(choose(), "127.0.0.1");
    for (const socket of [near, far])
      socket.on("error", () => {}).on("close", () => [near.destroy(), far.destroy()]);
    near.pipe(far).pipe(near);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test.skipIf(library === null)(
  `a follower with a stuck disk hands etcd's Go clients over, is not ready, and finally fails /livez (needs gcc)${missing}`,
  async () => {
    const program = buildGoProgram("system/disks/go-waiters", "go-waiters");
    const disks = new Map<string, FaultyIo>();
    await using cluster = await ProcessCluster.create({
      members: 3,
      each: ({ dataDir, name }) => {
        disks.set(name, new FaultyIo(library!, join(dataDir, `${name}.fault`)));
        return { env: disks.get(name)!.env };
      },
    });
    await cluster.startAll();
    const leader = await cluster.leader();
    const stuck = cluster.members.find((member) => member !== leader)!;
    const probe = async (path: string, { endpoint } = stuck): Promise<string> =>
      (await fetch(`http://${endpoint}${path}`)).text();
    const { ID } = await rawClientOf(leader).call("Lease.LeaseGrant", { TTL: 600 });
    await rawClientOf(leader).call("KV.Put", { key: "data", value: "old" });

    let backend = stuck;
    const front = await balancer(() => backend.settings.clientPort);
    await using listing = new Started([program, "a", leader.endpoint, cluster.endpoints.join()]);
    await using balanced = new Started([program, "b", leader.endpoint, front]);
    const step = (printed: RegExp) =>
      Promise.all(
        [listing, balanced].map((waiters) => {
          waiters.child.stdin?.write("\n");
          return waiters.printed(printed);
        }),
      );
    await Promise.all([listing.printed(/waiting/), balanced.printed(/waiting/)]);

    disks.get(stuck.name)!.delay(600_000);
    await rawClientOf(leader).call("KV.Put", { key: "data", value: "new" });
    await eventually(async () => expect(await probe("/readyz")).toContain("cannot apply"), 60_000);
    // Like a Kubernetes Service, the balancer takes some time to notice.
    await sleep(3_000);
    backend = leader;
    await step(/served/);

    const raw = rawClientOf(stuck);
    await expect(raw.call("Lease.LeaseTimeToLive", { ID, keys: true })).rejects.toThrow(
      "no leader",
    );
    expect((await raw.call("Lease.LeaseTimeToLive", { ID })).grantedTTL).toBe(600);
    const { kvs } = await raw.call("KV.Range", { key: "data", serializable: true });
    expect(kvs.map(({ value }) => value.toString())).toEqual(["old"]);

    const isDead = async () => expect(await probe("/livez")).toContain("has not returned");
    await eventually(isDead, 180_000, 500);
    expect(await probe("/livez", leader)).toBe("ok\n");
    await step(/alive/);
    await stuck.kill();
  },
  480_000,
);
