/** Bursts of calls that concern one object. */
import { randomBytes } from "node:crypto";
import {
  AlarmAction,
  Auth,
  Cluster,
  Election,
  KV,
  Lease,
  Limits,
  Lock,
  Maintenance,
  Watch,
  WatchResponse,
} from "@conclave/wire";
import { expect, onTestFinished } from "vitest";
import { freePorts } from "../../support/free-ports.ts";
import type { LimitedRun } from "./limited-run.ts";
import { addLargeRole, addRoles, addUsers, grantAll, leaseAt, tenantAt } from "./populations.ts";
import { RawConnection } from "./raw-connection.ts";
import { watchOf } from "./requests.ts";

const bytes = (text: string): Buffer => Buffer.from(text);
const _prefixOf = (name: string) => ({ key: bytes(`${name}/`), rangeEnd: bytes(`${name}0`) });
/** The pause of one very large write is documented, and has no limit. */
const _ONE_LARGE_WRITE = Number.POSITIVE_INFINITY;
const PATIENT = { timeout: 120_000 };

/** Enables authentication, and makes the further calls as root, which also has these roles. */
async function protect(run: LimitedRun, ...roles: readonly string[]): Promise<void> {
  await run.send(Auth.UserAdd, 1, () => ({ name: "root", password: "secret" }));
  for (const role of ["root", ...roles]) {
    await run.send(Auth.UserGrantRole, 1, () => ({ user: "root", role }));
  }
  await run.send(Auth.AuthEnable, 1, () => ({}));
  run.caller.metadata = { authorization: `Basic ${btoa("root:secret")}` };
  await run.send(Auth.AuthStatus, 1, () => ({}));
}

export async function changeOneRole(run: LimitedRun, count: number): Promise<void> {
  await run.phase("grants", () => addLargeRole(run, count));
  await protect(run, "large");
  const grantAt = (at: number) => ({ name: "large", perm: tenantAt(at) });
  await run.phase("repeated grants", () => run.send(Auth.RoleGrantPermission, count, grantAt));
  await run.phase("reads", () => run.send(Auth.RoleGet, count / 50, () => ({ role: "large" })));
  await run.phase("revocations", () =>
    run.send(Auth.RoleRevokePermission, count, (at) => ({ role: "large", ...tenantAt(at) })),
  );
  await run.phase("replay", async () => {
    await run.member.kill();
    await run.member.restart();
  });
}

export async function changeOneUser(run: LimitedRun, count: number): Promise<void> {
  await addUsers(run, count);
  await addRoles(run, count);
  await protect(run);
  const grantRoles = () =>
    run.send(Auth.UserGrantRole, count, (at) => ({ user: "u0", role: `r${at}` }));
  await run.phase("grants", grantRoles);
  await run.phase("limits", () =>
    run.send(Limits.SetLimits, count, (at) => ({ user: "u0", limits: { leases: at + 1 } })),
  );
  await run.phase("passwords", () =>
    run.send(Auth.UserChangePassword, count, () => ({ name: "u0" })),
  );
  await run.phase("revocations", () =>
    run.send(Auth.UserRevokeRole, count, (at) => ({ name: "u0", role: `r${at}` })),
  );
  await grantRoles();
  await run.phase("deletions of its roles", () =>
    run.send(Auth.RoleDelete, count, (at) => ({ role: `r${at}` })),
  );
  await run.phase("deletions of users", () =>
    run.send(Auth.UserDelete, count, (at) => ({ name: `u${at}` })),
  );
}

export async function changeOneKey(run: LimitedRun, count: number): Promise<void> {
  const key = bytes("key");
  const value = randomBytes(1_000);
  await run.phase("puts", () => run.send(KV.Put, count, () => ({ key, value, prevKv: true })));
  await run.phase("transactions", () =>
    run.send(KV.Txn, count, () => ({
      success: [{ requestPut: { key, ignoreValue: true } }, { requestRange: { key } }],
    })),
  );
  await run.phase("deletes", () => run.send(KV.DeleteRange, count, () => ({ key, prevKv: true })));
  const from = (await run.revision()) - 2 * count;
  await run.phase("compactions", () =>
    run.send(KV.Compact, count, (at) => ({ revision: from + at, physical: true })),
  );
  await run.phase("alarms", () =>
    run.send(Maintenance.Alarm, count, (at) => ({
      action: at % 2 === 0 ? AlarmAction.ACTIVATE : AlarmAction.DEACTIVATE,
      memberID: 1n,
      alarm: 9,
    })),
  );
}

export async function changeOneLease(run: LimitedRun, count: number): Promise<void> {
  const ID = leaseAt(0);
  await grantAll(run, 1);
  await run.phase("puts", () =>
    run.send(KV.Put, count, (at) => ({ key: bytes(`${at}`), lease: ID })),
  );
  await run.phase("lists of its keys", () =>
    run.send(Lease.LeaseTimeToLive, count / 50, () => ({ ID, keys: true })),
  );
  const successes = async (path: string, body: Uint8Array): Promise<number> => {
    const ends = await Promise.all(
      Array.from({ length: count }, () => run.caller.call(path, body)),
    );
    return ends.filter(({ status }) => status === 0).length;
  };
  await run.phase("revocations and grants", async () => {
    const { LeaseRevoke: revoke, LeaseGrant: grant } = Lease;
    expect(await successes(revoke.path, revoke.request.encode({ ID }))).toBe(1);
    expect(await successes(grant.path, grant.request.encode({ ID, TTL: 60 }))).toBe(1);
  });
}

/** The services of locks and elections, each with one queue. */
export async function joinOneQueue(run: LimitedRun, count: number): Promise<void> {
  await grantAll(run, count);
  const name = bytes("name");
  const keyAt = (at: number): Buffer => bytes(`name/${leaseAt(at).toString(16)}`);
  const { path, request } = Lock.Lock;
  const takeTurn = async (at: number): Promise<void> => {
    const { status } = await run.caller.call(path, request.encode({ name, lease: leaseAt(at) }));
    expect(status).toBe(0);
    await run.send(Lock.Unlock, 1, () => ({ key: keyAt(at) }));
  };
  await run.phase("locks", () =>
    Promise.all(Array.from({ length: count }, (_, at) => takeTurn(at))),
  );
  const lease = leaseAt(0);
  const leader = { name, key: keyAt(0), rev: (await run.revision()) + 1, lease };
  await run.phase("campaigns", () => run.send(Election.Campaign, count, () => ({ name, lease })));
  await run.phase("proclamations", () =>
    run.send(Election.Proclaim, count, (at) => ({ leader, value: bytes(`${at}`) })),
  );
  await run.phase("resignations", () => run.send(Election.Resign, count, () => ({ leader })));
}

/** Each sign-in gets a token of its own. Wrong passwords, which are never cached, are refused. */
export async function signIn(run: LimitedRun, count: number): Promise<void> {
  const root = { name: "root", password: "secret" };
  await run.send(Auth.UserAdd, 1, () => root);
  await run.send(Auth.RoleAdd, 1, () => ({ name: "root" }));
  await run.send(Auth.UserGrantRole, 1, () => ({ user: "root", role: "root" }));
  await run.send(Auth.AuthEnable, 1, () => ({}));
  await run.send(Auth.Authenticate, 1, () => root);
  await run.phase("sign-ins", () => run.send(Auth.Authenticate, count, () => root, 5_000));
  await run.member.terminate();
  await run.phase("start", () => run.member.restart());
  const { path, request } = Auth.Authenticate;
  const mistype = (at: number) =>
    run.caller.call(path, request.encode({ ...root, password: `${at}` }));
  await run.phase("wrong passwords", async () => {
    const ends = await Promise.all(Array.from({ length: count / 1_000 }, (_, at) => mistype(at)));
    expect(ends.filter(({ status }) => status === 0)).toEqual([]);
  });
}

/** Learners are added and removed in turn. Of simultaneous changes, some may be refused. */
export async function changeMembers(run: LimitedRun, count: number): Promise<void> {
  const peerURLs = (await freePorts(1)).map((port) => `http://127.0.0.1:${port}`);
  const post = async (route: string, request: object) => {
    const asked = { method: "POST", body: JSON.stringify(request) };
    const response = await fetch(`http://${run.member.endpoint}/v3/cluster/member/${route}`, asked);
    expect(response.status, route).toBe(200);
    return (await response.json()) as { member: { ID: string }; members: unknown[] };
  };
  await run.phase("in turn", async () => {
    for (let changes = 0; changes < count; changes += 2) {
      await post("remove", (await post("add", { peerURLs, isLearner: true })).member);
    }
  });
  const { path, request } = Cluster.MemberAdd;
  const add = () => run.caller.call(path, request.encode({ peerURLs, isLearner: true }));
  await run.phase("at once", async () => {
    const ends = await Promise.all(Array.from({ length: count }, add));
    expect(ends.filter(({ status }) => status === 0)).toHaveLength(1);
  });
  expect((await post("list", {})).members).toHaveLength(2);
}

/** Clients leak watches until they are refused. Another one then adds a few dozen. */
export async function leakWatches(run: LimitedRun, clientCount: number): Promise<void> {
  const { member } = run;
  const open = async () => {
    const seen = { responses: 0, refusals: 0 };
    let rest = Buffer.alloc(0);
    const onData = (_id: number, payload: Buffer): void => {
      rest = Buffer.concat([rest, payload]);
      while (rest.length >= 5 && rest.length >= 5 + rest.readUInt32BE(1)) {
        const end = 5 + rest.readUInt32BE(1);
        seen.responses += 1;
        seen.refusals += Number(WatchResponse.decode(rest.subarray(5, end)).canceled);
        rest = rest.subarray(end);
      }
    };
    const connection = await RawConnection.open(member.settings.clientPort, { onData });
    onTestFinished(() => connection[Symbol.dispose]());
    const id = connection.open(Watch.Watch.path);
    const add = async (count: number): Promise<void> => {
      const first = seen.responses;
      const keyAt = (at: number): string => `${"routes/".repeat(20)}${first + at}`;
      connection.sendMessages(id, ...Array.from({ length: count }, (_, at) => watchOf(keyAt(at))));
      await expect.poll(() => seen.responses, { ...PATIENT, interval: 5 }).toBe(first + count);
    };
    return { seen, add, port: connection.socket.localPort };
  };
  const leakers = await Promise.all(Array.from({ length: clientCount }, open));
  await run.phase("leak", async () => {
    while (leakers.some(({ seen }) => seen.refusals === 0)) {
      await Promise.all(leakers.map(({ add }) => add(500)));
    }
    const ordinary = await open();
    await ordinary.add(50);
    expect(ordinary.seen).toEqual({ responses: 50, refusals: 0 });
  });
  const named = /"resource":"watches","client":"127\.0\.0\.1:(\d+)"/.exec(member.log())?.[1];
  expect(leakers.map(({ port }) => port)).toContain(Number(named));
}
