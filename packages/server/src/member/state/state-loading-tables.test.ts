// @module-tag storage
// @module-tag needs/node

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { AlarmAction, AlarmType, Auth, Cluster, KV, Lease, Maintenance } from "@conclave/wire";
import { expect, onTestFinished, test } from "vitest";
import { bytes, runningMember } from "../../testing/running-member.ts";

type Call = Awaited<ReturnType<typeof runningMember>>["call"];

async function allButKeys(call: Call) {
  return {
    roles: (await call(Auth.UserGet, { name: "ada" })).roles,
    rights: (await call(Auth.RoleGet, { role: "shop" })).perm,
    lease: (await call(Lease.LeaseTimeToLive, { ID: 7n })).grantedTTL,
    alarms: (await call(Maintenance.Alarm, { action: AlarmAction.GET })).alarms,
    members: (await call(Cluster.MemberList, {})).members.map(({ ID, name }) => [ID, name]),
  };
}

// Startup reads LevelDB's tables through two alternating buffers, and these records come before the keys.
test("users, roles, leases, alarms and members survive a restart with megabytes of keys", async () => {
  const dataDirectory = await mkdtemp(join(tmpdir(), "conclave-tables-"));
  onTestFinished(() => rm(dataDirectory, { recursive: true, force: true }));
  const { server, call } = await runningMember({ dataDirectory });
  await call(Auth.RoleAdd, { name: "shop" });
  await call(Auth.RoleGrantPermission, {
    name: "shop",
    perm: { key: bytes("a"), rangeEnd: bytes("b") },
  });
  await call(Auth.UserAdd, { name: "ada", password: "secret" });
  await call(Auth.UserGrantRole, { user: "ada", role: "shop" });
  const { header } = await call(Lease.LeaseGrant, { ID: 7n, TTL: 600 });
  const value = bytes("v".repeat(10_000));
  await Promise.all(
    Array.from({ length: 300 }, (_, at) => call(KV.Put, { key: bytes(`${at}`), value })),
  );
  await call(Maintenance.Alarm, {
    action: AlarmAction.ACTIVATE,
    alarm: AlarmType.NOSPACE,
    memberID: header?.memberId,
  });
  const before = await allButKeys(call);
  await server.close();

  const again = await runningMember({ dataDirectory });
  expect(await allButKeys(again.call)).toEqual(before);
});
