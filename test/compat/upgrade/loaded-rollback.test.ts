// @module-tag compatibility
// @module-tag storage
// @module-tag needs/cores

/** Members of both versions apply the same bursts, and must arrive at the same state. */
import { connect } from "@conclave/client";
import { Auth, Lease } from "@conclave/wire";
import { expect, onTestFailed, test } from "vitest";
import { isInHistory } from "../../support/built-release.ts";
import type { MemberProcess } from "../../support/member-process.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { LAST_RELEASE } from "../../support/releases.ts";
import { conclaveServer } from "../../support/tools.ts";
import { WITNESS_OPTIONS, Witness } from "../../support/witness.ts";
import { ChannelCaller, callAll } from "../../system/overload/channel-caller.ts";
import { leaseAt, tenantAt } from "../../system/overload/populations.ts";
import { builtRelease } from "./releases.ts";

const LEASES = 500_000;
const GRANTS_PER_BURST = 2_000;
const PATIENCE_MS = 120_000;

async function grantLeases({ settings }: MemberProcess): Promise<void> {
  using caller = new ChannelCaller(settings.clientPort);
  const { path, request } = Lease.LeaseGrant;
  function* bodies(): Generator<Uint8Array> {
    for (let at = 0; at < LEASES; at += 1) yield request.encode({ ID: leaseAt(at), TTL: 3_600 });
  }
  await callAll(caller, path, bodies());
}

/**
 * Grants all permissions at once, and calls `interrupt` when the first has been acknowledged.
 * @returns the keys of the acknowledged permissions
 */
async function grantBurst(
  { settings }: MemberProcess,
  role: string,
  interrupt: () => Promise<void>,
): Promise<string[]> {
  using caller = new ChannelCaller(settings.clientPort);
  const { path, request } = Auth.RoleGrantPermission;
  await callAll(caller, Auth.RoleAdd.path, [Auth.RoleAdd.request.encode({ name: role })]);
  const grants = Array.from({ length: GRANTS_PER_BURST }, async (_, at) => {
    const perm = tenantAt(at);
    const { status } = await caller.call(path, request.encode({ name: role, perm }));
    return status === 0 ? [perm.key.toString("base64")] : [];
  });
  await Promise.race(grants);
  await interrupt();
  return (await Promise.all(grants)).flat();
}

async function post<Body>(member: MemberProcess, route: string, body = {}): Promise<Body> {
  const request = { method: "POST", body: JSON.stringify(body) };
  const response = await fetch(`http://${member.endpoint}/v3/${route}`, request);
  expect(response.status).toBe(200);
  return (await response.json()) as Body;
}

/** The sum of a counter over all members. */
async function countOf({ members }: ProcessCluster, name: string): Promise<number> {
  let count = 0;
  for (const { endpoint } of members) {
    const metrics = await (await fetch(`http://${endpoint}/metrics`)).text();
    count += Number(new RegExp(`^${name} (\\d+)$`, "m").exec(metrics)?.[1]);
  }
  return count;
}

/** Waits until a leader has compared the members' states again, and expects no difference. */
async function expectAgreement(cluster: ProcessCluster): Promise<void> {
  const comparisons = () => countOf(cluster, "conclave_state_comparisons_total");
  const before = await comparisons();
  await expect.poll(comparisons, { timeout: PATIENCE_MS, interval: 500 }).toBeGreaterThan(before);
  expect(await countOf(cluster, "conclave_state_differences_total")).toBe(0);
}

test.skipIf(!isInHistory(LAST_RELEASE.commit))(
  `a cluster with ${LEASES} leases returns to ${LAST_RELEASE.version} and is upgraded again during bursts of grants`,
  { timeout: 900_000 },
  async () => {
    const previous = await builtRelease(LAST_RELEASE.commit);
    await using cluster = await ProcessCluster.start({ members: 3 });
    onTestFailed(() => console.error(cluster.logTail()));
    await grantLeases(await cluster.leader());
    await using witness = await Witness.start(await connect(cluster.endpoints, WITNESS_OPTIONS));

    const acknowledged = new Map<string, readonly string[]>();
    for (const [phase, cli] of Object.entries({ back: previous, forth: conclaveServer.path })) {
      for (const name of cluster.names) {
        const role = `${phase}-${name}`;
        const replace = async (): Promise<void> => {
          expect(await cluster.member(name).terminate()).toBe(0);
          const member = cluster.reconfigure(name, { command: [process.execPath, cli, "serve"] });
          member.start();
          await member.waitHealthy(PATIENCE_MS);
        };
        const [other] = cluster.othersThan(cluster.member(name));
        acknowledged.set(role, await grantBurst(other!, role, replace));
        expect(await witness.check(), role).toEqual([]);
        await expectAgreement(cluster);
      }
    }

    for (const member of cluster.members) {
      for (const [role, keys] of acknowledged) {
        expect(keys.length, role).toBeGreaterThan(0);
        const { perm } = await post<{ perm: { key: string }[] }>(member, "auth/role/get", { role });
        const stored = new Set(perm.map(({ key }) => key));
        expect(keys.filter((key) => !stored.has(key))).toEqual([]);
      }
      const { leases } = await post<{ leases: unknown[] }>(member, "lease/leases");
      expect(leases.length).toBe(LEASES + 1); // and the witness's session
      expect(await post(member, "maintenance/alarm")).not.toHaveProperty("alarms");
      expect(member.log().match(/^.*(damaged|quarantine).*$/gm)).toBeNull();
    }
  },
);
