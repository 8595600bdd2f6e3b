/** Bursts of writes that concern one object, and of responses that must be built as a whole. */
import { randomBytes } from "node:crypto";
import { readdirSync } from "node:fs";
import {
  AlarmAction,
  Auth,
  Cluster,
  CompareTarget,
  Election,
  KV,
  Lease,
  Limits,
  Lock,
  Maintenance,
  RangeRequest,
  type RequestOpInit,
  SortTarget,
  TxnRequest,
  Watch,
  WatchRequest,
  WatchResponse,
} from "@conclave/wire";
import { expect, onTestFinished } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { freePorts } from "../../support/free-ports.ts";
import { callAll } from "./channel-caller.ts";
import type { LimitedRun } from "./limited-run.ts";
import {
  addLargeRole,
  addRoles,
  addUsers,
  grantAll,
  leaseAt,
  putAll,
  tenantAt,
} from "./populations.ts";
import { RawConnection } from "./raw-connection.ts";
import { watchOf } from "./requests.ts";
import { addMember } from "./sweep.ts";

const bytes = (text: string): Buffer => Buffer.from(text);
const prefixOf = (name: string) => ({ key: bytes(`${name}/`), rangeEnd: bytes(`${name}0`) });
/** The pause of one very large write is documented, and has no limit. */
const ONE_LARGE_WRITE = Number.POSITIVE_INFINITY;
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
  await run.phase("compactions", () =>
    run.send(KV.Compact, count, (at) => ({ revision: at + 1, physical: true })),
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
  await run.phase("campaigns", () => run.send(Election.Campaign, count, () => ({ name, lease })));
  // Each lock took two revisions.
  const leader = { name, key: keyAt(0), rev: 2 * count + 2, lease };
  await run.phase("proclamations", () =>
    run.send(Election.Proclaim, count, (at) => ({ leader, value: bytes(`${at}`) })),
  );
  await run.phase("resignations", () => run.send(Election.Resign, count, () => ({ leader })));
}

/** Transactions that count as writes, each of 42 × 42 × 42 reads, or of 128. */
export async function sendManyReads(run: LimitedRun, count: number): Promise<void> {
  await putAll(run, 100, (at) => ({ key: bytes(`data/${at}`), value: bytes("x") }));
  const read: RequestOpInit = { requestRange: { ...prefixOf("data"), limit: 1 } };
  const times = (length: number, operation: RequestOpInit) => ({
    success: Array<RequestOpInit>(length).fill(operation),
  });
  const nested = TxnRequest.encode(
    times(42, { requestTxn: times(42, { requestTxn: times(42, read) }) }),
  );
  await run.phase(
    "nested",
    () => callAll(run.caller, KV.Txn.path, Array(count).fill(nested)),
    ONE_LARGE_WRITE,
  );
  const flat = times(127, read);
  const put = { requestPut: { key: bytes("other") } };
  await run.phase("flat", () =>
    run.send(KV.Txn, 250 * count, () => ({ success: [...flat.success, put] })),
  );
  // Every second one waits for memory, and each fails unless all earlier ones were applied.
  // They are small, because a client that runs out of window interleaves its requests.
  const reads = Array<RequestOpInit>(127).fill({ requestRange: { key: bytes("x") } });
  const inOrderAt = (version: number) => ({
    compare: [{ key: bytes("order"), target: CompareTarget.VERSION, version }],
    success: [...(version % 2 ? [] : reads), { requestPut: { key: bytes("order") } }],
    failure: [{ requestPut: { key: bytes("missing"), ignoreValue: true } }],
  });
  await run.phase("in order", () => run.send(KV.Txn, 100 * count, inOrderAt));
  await run.phase("read-only", () => run.send(KV.Txn, 250 * count, () => flat));
}

/** Two watchers of overlapping prefixes see the previous values, while a third client sorts them. */
export async function deleteWatched(run: LimitedRun, megabytes: number): Promise<void> {
  const value = randomBytes(1_000_000);
  await run.send(KV.Put, megabytes, (at) => ({ key: bytes(`app/reports/${at}`), value }), 1);
  const received = [0, 0];
  for (const [at, name] of ["app", "app/reports"].entries()) {
    const onData = (_id: number, { length }: Buffer): void => {
      received[at]! += length;
    };
    const connection = await RawConnection.open(run.member.settings.clientPort, { onData });
    onTestFinished(() => connection[Symbol.dispose]());
    const create = WatchRequest.encode({ createRequest: { ...prefixOf(name), prevKv: true } });
    connection.sendMessages(connection.open(Watch.Watch.path), create);
  }
  await expect.poll(() => Math.min(...received), PATIENT).toBeGreaterThan(0);
  const reports = prefixOf("app/reports");
  const sort = { ...reports, sortTarget: SortTarget.VALUE, sortOrder: 1, limit: 1 };
  const sorted = RangeRequest.encode({ ...sort, revision: megabytes + 1 });
  await run.phase(
    "delete",
    async () => {
      await run.send(KV.DeleteRange, 1, () => reports);
      await callAll(run.caller, KV.Range.path, [sorted, sorted]);
      await expect.poll(() => Math.min(...received), PATIENT).toBeGreaterThan(megabytes * 1e6);
    },
    ONE_LARGE_WRITE,
  );
}

/** The same over HTTP, where each watcher needs its own copy of the events, as JSON. */
export async function deleteWatchedOverHttp(run: LimitedRun, megabytes: number): Promise<void> {
  const value = randomBytes(1_000_000);
  await run.send(KV.Put, megabytes, (at) => ({ key: bytes(`app/${at}`), value }), 1);
  const create_request = { key: btoa("app/"), range_end: btoa("app0"), prev_kv: true };
  const asked = { method: "POST", body: JSON.stringify({ create_request }) };
  const watch = () => fetch(`http://${run.member.endpoint}/v3/watch`, asked);
  const responses = await Promise.all(Array.from({ length: 6 }, watch));
  const readEvents = async ({ body }: Response): Promise<void> => {
    let left = (4 / 3) * megabytes * 1e6;
    for await (const { length } of body!) {
      left -= length;
      if (left <= 0) return;
    }
    throw new Error("the watch has ended");
  };
  const deleting = () => run.send(KV.DeleteRange, 1, () => prefixOf("app"));
  await run.phase(
    "delete",
    () => Promise.all([deleting(), ...responses.map(readEvents)]),
    ONE_LARGE_WRITE,
  );
}

/** Only the last event of the revision has an id. */
export async function deleteFollowed(run: LimitedRun, count: number): Promise<void> {
  await putAll(run, count, (at) => ({ key: bytes(`app/${at}`) }));
  const { body } = await fetch(`http://${run.member.endpoint}/v3/text/watch?prefix=app/`);
  const readEvents = async (): Promise<void> => {
    const id = `id: ${count / 100 + 2}\nevent: delete`;
    let [rest, deletes] = ["", 0];
    for await (const chunk of body!.pipeThrough(new TextDecoderStream())) {
      const events = (rest + chunk).split("\n\n");
      rest = events.pop()!;
      deletes += events.filter((event) => event.includes("event: delete")).length;
      if (events.some((event) => event.startsWith(id))) break;
    }
    expect(deletes).toBe(count);
  };
  const deleting = () => run.send(KV.DeleteRange, 1, () => prefixOf("app"));
  await run.phase("delete", () => Promise.all([deleting(), readEvents()]), ONE_LARGE_WRITE);
}

/** One transaction that would copy all values is refused, and those that copy ten are served. */
export async function copyValues(run: LimitedRun, megabytes: number): Promise<void> {
  const value = randomBytes(1_000_000);
  await run.send(KV.Put, megabytes, (at) => ({ key: bytes(`${at}`), value }), 1);
  const tenAt = (tenth: number) => ({
    success: Array.from({ length: 10 }, (_, at) => ({
      requestPut: { key: bytes(`${10 * tenth + at}`), ignoreValue: true },
    })),
  });
  const success = Array.from({ length: megabytes / 10 }, (_, at) => ({ requestTxn: tenAt(at) }));
  await run.phase("copies", async () => {
    await expect(run.send(KV.Txn, 1, () => ({ success }))).rejects.toThrow("member's memory");
    await run.send(KV.Txn, megabytes / 10, tenAt);
  });
}

const COPIED_BYTES = 1_250_000;

/** Writes values as fast as possible, and returns the operations that copy them all. */
async function copiesOf(run: LimitedRun, megabytes: number): Promise<RequestOpInit[]> {
  const [value, count] = [randomBytes(COPIED_BYTES), (megabytes * 1e6) / COPIED_BYTES];
  await run.send(KV.Put, count, (at) => ({ key: bytes(`app/${at}`), value }), 16);
  const fourAt = (first: number) =>
    [0, 1, 2, 3].map((at) => ({
      requestPut: { key: bytes(`app/${first + at}`), ignoreValue: true, prevKv: true },
    }));
  return Array.from({ length: count / 4 }, (_, at) => ({
    requestTxn: { success: fourAt(4 * at) },
  }));
}

async function copierOf(run: LimitedRun, megabytes: number): Promise<() => Promise<void>> {
  const success = await copiesOf(run, megabytes);
  return () => run.send(KV.Txn, 1, () => ({ success })).then(() => untilStored(run));
}

/** A member applies nothing while it stores a large write. A slow disk can exceed its timeout. */
const untilStored = (run: LimitedRun): Promise<void> =>
  eventually(() => run.send(KV.Put, 1, () => ({ key: bytes("after") })), PATIENT.timeout);

export async function copyInTurn(run: LimitedRun, megabytes: number): Promise<void> {
  const copy = await copierOf(run, megabytes);
  for (const nth of [1, 2, 3]) await run.phase(`copy ${nth}`, copy, ONE_LARGE_WRITE);
  await run.member.terminate();
  await run.phase("start", () => run.member.restart());
}

export async function copyWatched(run: LimitedRun, megabytes: number): Promise<void> {
  await addMember(run);
  const copy = await copierOf(run, megabytes);
  let received = 0;
  const onData = (_id: number, { length }: Buffer): void => {
    received += length;
  };
  const connection = await RawConnection.open(run.member.settings.clientPort, { onData });
  onTestFinished(() => connection[Symbol.dispose]());
  const create = WatchRequest.encode({ createRequest: prefixOf("app") });
  connection.sendMessages(connection.open(Watch.Watch.path), create);
  await expect.poll(() => received, PATIENT).toBeGreaterThan(0);
  for (const nth of [1, 2]) {
    const read = () => expect.poll(() => received, PATIENT).toBeGreaterThan(nth * megabytes * 1e6);
    await run.phase(`copy ${nth}`, () => copy().then(read), ONE_LARGE_WRITE);
  }
}

/**
 * The limit on copies misses these, because they depend on a write that is still in progress. The
 * member is killed twice: before it has logged them for its state, and while it stores them.
 */
export async function copyAndCrash(run: LimitedRun, megabytes: number): Promise<void> {
  const { member } = run;
  const success = await copiesOf(run, megabytes);
  const compare = [{ key: bytes("go"), target: CompareTarget.VERSION, version: 1 }];
  const txns = [{ success: [{ requestPut: { key: bytes("go") } }] }, { compare, success }];
  const killAt = async (file: RegExp): Promise<void> => {
    const files = () => readdirSync(member.settings.dataDir, { recursive: true }).join("\n");
    await expect.poll(files, { ...PATIENT, interval: 5 }).toMatch(file);
    await member.kill();
    member.start();
  };
  const copy = async (): Promise<void> => {
    const sent = run.send(KV.Txn, 2, (at) => txns[at]!).catch(() => {});
    await killAt(/\d{7}\.log\.tmp$/m);
    await killAt(/\d{7}\.log$/m);
    await sent;
    await untilStored(run);
  };
  await run.phase("copies", copy, ONE_LARGE_WRITE);
  const body = JSON.stringify({ key: btoa("app/"), range_end: btoa("app0"), keys_only: true });
  const response = await fetch(`http://${member.endpoint}/v3/kv/range`, { method: "POST", body });
  const { kvs } = (await response.json()) as { kvs: { version: string }[] };
  expect(kvs.map(({ version }) => version)).toEqual(Array(4 * success.length).fill("2"));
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
