// @module-tag console
// @module-tag needs/processes

import { hostname } from "node:os";
import { type Client, connect, type Term } from "@conclave/client";
import { ShardKeys } from "@conclave/client/internal";
import type { QueueDetail } from "@conclave/console";
import { Election, encodeRevokeAfterExit, Lease } from "@conclave/wire";
import { expect, test, vi } from "vitest";
import { openConsole, startConsole } from "../../../../test/support/open-console.ts";
import { clusterOf } from "../testing/restorable-cluster.ts";
import { runConclave } from "../testing/run-conclave.ts";
import { bytes, clientOf } from "../testing/running-member.ts";

vi.setConfig({ testTimeout: 60_000 });

const THROW = { onError: "throw" } as const;

const PROCESS = { host: hostname(), pid: process.pid };

/** The terms, oldest first. */
const outcomesOf = ({ terms }: QueueDetail) =>
  terms!.rows
    .map(({ owner, end }) => `${owner.text} ${end?.result ?? end?.ending ?? "leading"}`)
    .reverse();

const leaseOf = (key: string) => BigInt(`0x${/\/([0-9a-f]+)-[^/]+$/.exec(key)![1]}`);

test("an election's terms say how each ended, although no page was open", async () => {
  const { server, client, read, act } = await startConsole();
  const { call } = clientOf(server);
  const election = client.election("billing");
  const lead = (value: string) => election.campaign({ value, session: "own" });

  await (await lead("a")).resign();
  await lead("b");
  await runConclave("unlock", "billing", "--endpoints", server.clientUrls[0]!);
  await client.leases.revoke(leaseOf((await lead("c")).key));
  await client.kv.delete((await lead("d")).key);
  const request = { ...Lease.LeaseRevoke.request, encode: encodeRevokeAfterExit };
  await call({ ...Lease.LeaseRevoke, request } as never, leaseOf((await lead("e")).key) as never);
  await lead("f");
  await (await client.locks.acquire("billing", { steal: true })).release();
  const resumed = await election.resume((await lead("g")).token);
  await resumed!.proclaim("h");
  expect((await read("queue", { name: "billing" })).held).toHaveLength(1);
  const key = Buffer.from(resumed!.key).toString("base64");
  await act({ kind: "delete-key", key, createRevision: resumed!.fence.revision });

  // Candidates of other clients.
  const campaign = async (value: string, ttl: "2s" | "1m") => {
    const { leaseId: lease } = await client.leases.grant(ttl);
    return call(Election.Campaign, { name: bytes("billing"), lease, value: bytes(value) });
  };
  await call(Election.Resign, { leader: (await campaign("i", "1m")).leader });
  await campaign("j", "2s");
  await lead("k");

  const view = await read("queue", { name: "billing" });
  expect(outcomesOf(view)).toEqual([
    ...["a resigned", "b removed", "c revoked", "d deleted", "e exited", "f removed"],
    ...["g resumed", "h removed", "i resigned", "j expired", "k leading"],
  ]);
  const [current, expired] = view.terms!.rows;
  expect(current).toMatchObject({ owner: PROCESS, start: { ms: expired!.end!.ms, isExact: true } });
  expect(expired!.end!.ms - expired!.start.ms).toBeGreaterThan(1_000);
  expect(view.terms!.rows.at(-1)!.owner).toMatchObject(PROCESS);
});

test("a term says whether its callback threw, returned, or was asked to stop", async () => {
  const { server, client, read } = await startConsole();
  const broken = () => Promise.reject(new Error("broken"));
  const electionOf = (value: string, of = client) => of.election("billing", { value });
  await expect(electionOf("a").lead(broken, THROW)).rejects.toThrow("broken");
  const stop = new AbortController();
  let terms = 0;
  await electionOf("b").lead(() => (++terms === 2 ? stop.abort() : client.sleep(1)), {
    signal: stop.signal,
  });

  // In a shutdown, a callback may return, throw the reason, be refused a wait, or really fail.
  const bodies: Record<string, (term: Term, own: Client) => Promise<unknown>> = {
    c: (term) => term.until(),
    d: (term) => term.until().then(() => term.signal.throwIfAborted()),
    e: (_, own) => own.locks.acquire("taken"),
    f: (term) => term.until().then(broken),
  };
  await client.locks.acquire("taken");
  for (const [value, body] of Object.entries(bodies)) {
    const [own, started] = [await connect(server.clientUrls), Promise.withResolvers<void>()];
    const leading = electionOf(value, own).lead(async (term) => {
      started.resolve();
      await body(term, own);
    });
    const ended = leading.catch(() => {});
    await started.promise;
    await Promise.all([own.close({ grace: "30s" }), ended]);
  }
  const own = await connect(server.clientUrls);
  const term = await electionOf("g", own).campaign();
  await Promise.all([own.close({ grace: "30s" }), term.until().then(() => term.resign())]);

  expect(outcomesOf(await read("queue", { name: "billing" }))).toEqual([
    ...["a failed", "b returned", "b stopped", "c stopped", "d stopped", "e stopped"],
    ...["f failed", "g stopped"],
  ]);
});

test("a term that fails while it yields to a higher priority is shown as failed", async () => {
  const { client, read } = await startConsole();
  const started = Promise.withResolvers<void>();
  const body = async (term: Term) => {
    started.resolve();
    await term.until();
    throw new Error("broken");
  };
  const leading = client.election("billing", { value: "low" }).lead(body, { settle: 0, ...THROW });
  const rejected = expect(leading).rejects.toThrow("broken");
  await started.promise;
  await client.election("billing", { value: "high", priority: 1 }).campaign();
  await rejected;
  const view = await read("queue", { name: "billing" });
  expect(outcomesOf(view)).toEqual(["low failed", "high leading"]);
});

test("the overview lists the readable elections that keep failing, until they stop", async () => {
  const { client, read, signInToRead } = await startConsole();
  for (const name of ["shop/once", "shop/twice", "shop/twice", "bank/twice", "bank/twice"]) {
    const leading = client.election(name).lead(() => Promise.reject(new Error("broken")), THROW);
    await expect(leading).rejects.toThrow("broken");
  }
  const failing = async () => (await read("overview")).failures.elections;
  expect(await failing()).toEqual({ total: 2, names: ["bank/twice", "shop/twice"] });
  await signInToRead("shop/");
  expect(await failing()).toEqual({ total: 1, names: ["shop/twice"] });
  using _ = vi.spyOn(Date, "now").mockReturnValue(Date.now() + 60_000);
  await expect.poll(failing, { timeout: 10_000 }).toEqual({ total: 0, names: [] });
});

test("an election is not listed as failing after a term that worked for days", async () => {
  const { client, read } = await startConsole();
  const { now } = Date;
  let aheadMs = 0;
  using _ = vi.spyOn(Date, "now").mockImplementation(() => now() + aheadMs);
  const fail = async (afterMs: number) => {
    const body = async () => {
      await read("queue", { name: "billing" }); // The member has seen the term start.
      aheadMs += afterMs;
      throw new Error("broken");
    };
    await expect(client.election("billing").lead(body, THROW)).rejects.toThrow("broken");
  };
  const failing = async () => (await read("overview")).failures.elections?.names;
  await fail(3 * 86_400_000);
  await fail(60_000);
  await expect.poll(failing, { timeout: 10_000 }).toEqual(["billing"]);
  await fail(4 * 86_400_000);
  await expect.poll(failing, { timeout: 10_000 }).toEqual([]);
});

test("every member names the process of a term that failed at once", async () => {
  const cluster = await clusterOf(3);
  await using client = await connect(cluster.clientUrl(0), { session: { ttl: "1m" } });
  const leading = client.election("billing").lead(() => Promise.reject(new Error("broken")), THROW);
  await expect(leading).rejects.toThrow("broken");
  for (const at of [0, 1, 2]) {
    const { read } = await openConsole(cluster.clientUrl(at));
    const rows = async () => (await read("queue", { name: "billing" })).terms!.rows;
    await expect
      .poll(rows, { timeout: 10_000 })
      .toMatchObject([{ owner: PROCESS, end: { ending: "resigned", result: "failed" } }]);
  }
});

test("a transfer gives no term to the candidates that it passes, and a lock has no terms", async () => {
  const { client, read } = await startConsole();
  const election = client.election("billing");
  const term = await election.campaign({ value: "old" });
  for (const [at, value] of ["passed", "new"].entries()) {
    election.campaign({ value }).catch(() => {});
    await vi.waitUntil(async () => (await election.candidates()).length === at + 2, 10_000);
  }
  await term.transfer((await election.candidates())[2]!);
  expect(outcomesOf(await read("queue", { name: "billing" }))).toEqual([
    "old resigned",
    "new leading",
  ]);
  await client.locks.request("order", () => {});
  expect(outcomesOf(await read("queue", { name: "order" }))).toEqual([]);
});

test("a user sees only the terms of the elections that it may read", async () => {
  const { client, read, signInToRead } = await startConsole();
  for (const name of ["shop/billing", "bank/billing"]) {
    await (await client.election(name).campaign({ value: name })).resign();
  }
  await signInToRead("shop/");
  expect(outcomesOf(await read("queue", { name: "shop/billing" }))).toEqual([
    "shop/billing resigned",
  ]);
  expect(outcomesOf(await read("queue", { name: "bank/billing" }))).toEqual([]);
  const only = [{ name: "shop/billing", leader: null, ending: "resigned" }];
  expect((await read("overview")).elections).toMatchObject({ total: 1, lacking: 1, rows: only });
  expect((await read("queues", { kind: "election" })).leaderless).toMatchObject(only);
});

test("every member names the leader's process, and one that restarts says what it does not know", async () => {
  const cluster = await clusterOf(3);
  await using client = await connect(cluster.clientUrl(0), { session: { ttl: "1m" } });
  const term = await client.election("billing").campaign({ value: "a" });
  const { output } = await runConclave("locks", "--endpoints", cluster.clientUrl(1));
  expect(output).toContain(`${PROCESS.host} (pid ${PROCESS.pid})`);
  await cluster.stop([2]);
  const stoppedMs = Date.now();
  await cluster.start([2]);
  const [other, restarted] = [
    await openConsole(cluster.clientUrl(1)),
    await openConsole(cluster.clientUrl(2)),
  ];
  const isNamed = ({ terms }: QueueDetail) => terms?.rows[0]?.owner.pid === PROCESS.pid;
  const { terms } = await restarted.read("queue", { name: "billing" }, isNamed);
  expect(terms!.knownSinceMs).toBeGreaterThanOrEqual(stoppedMs);
  expect(terms!.rows).toMatchObject([{ start: { isExact: false }, end: null }]);
  await term.resign();
  const ended = await other.read("queue", { name: "billing" }, ({ held }) => held.length === 0);
  expect(ended.terms!.rows).toMatchObject([
    { owner: PROCESS, end: { ending: "resigned", isExact: true } },
  ]);
});

test("the overview lists first what has no leader, no owner or no instance that is up", async () => {
  const { client, read } = await startConsole();
  await client.election("a-led").campaign();
  await (await client.election("z-unled").campaign()).resign();
  await client.services.register("a-up", { addr: "127.0.0.1:1" });
  await client.services.register("z-drained", { addr: "127.0.0.1:2" });
  await runConclave(
    "services",
    "drain",
    "z-drained",
    "127.0.0.1:2",
    "--endpoints",
    client.context.transport.where,
  );
  const owned = client.shards("a-owned", { count: 2 });
  void owned.run((shard) => shard.until());
  // Until the worker has stored the group, no shard is unowned either.
  await expect
    .poll(() => owned.status(), { timeout: 30_000 })
    .toMatchObject({ total: 2, unowned: [] });
  await client.kv.put(new ShardKeys("z-unowned").config, JSON.stringify({ count: 2 }));
  const view = await read(
    "overview",
    {},
    (each) => each.locks !== null && each.shardGroups.total === 2,
  );
  const summaries = [view.elections, view.shardGroups, view.services];
  expect(summaries.map(({ lacking, rows }) => [lacking, ...rows.map(({ name }) => name)])).toEqual([
    [1, "z-unled", "a-led"],
    [1, "z-unowned", "a-owned"],
    [1, "z-drained", "a-up"],
  ]);
});

test("a forced resignation spares a process that has resumed the term since", async () => {
  const { client, read, act } = await startConsole();
  const election = client.election("billing");
  const { token } = await election.campaign({ session: "own" });
  const { key, createRevision, lease } = (await read("queue", { name: "billing" })).held[0]!;
  await election.resume(token);
  const response = await act({
    kind: "delete-key",
    key: key.base64,
    createRevision,
    lease: lease.id,
  });
  expect([response.ok, (await election.leader())?.key]).toEqual([false, key.text]);
});

test("without a majority, a sign-in names the cause, and status shows a user the revision", async () => {
  const cluster = await clusterOf(3, { bcryptCost: 4 });
  const url = cluster.clientUrl(0);
  const { read, signInToRead } = await openConsole(url);
  await signInToRead("shop/");
  const statusAs = (user: string) =>
    runConclave("status", "-w", "json", "--endpoints", url, "--user", user);
  const [{ revision }] = JSON.parse((await statusAs("viewer:password")).output);
  expect(revision).toBeGreaterThan(0);
  await cluster.stop([1, 2]);
  await read("members", {}, ({ members }) => members.every(({ role }) => role !== "leader"));
  const body = JSON.stringify({ name: "viewer", password: "password" });
  const [response, right, wrong] = await Promise.all([
    fetch(`${url}/ui/api/session`, { method: "POST", body }),
    statusAs("viewer:password"),
    statusAs("viewer:wrong"),
  ]);
  expect(await response.text()).toContain("has no leader");
  expect([right.code, JSON.parse(right.output)], right.output).toMatchObject([
    1,
    [{ revision, leaderId: "0" }],
  ]);
  expect(wrong.output).not.toContain("revision");
});

test("a standby that withdraws as its turn comes gets no term", async () => {
  const { client, read } = await startConsole();
  const term = await client.election("billing").campaign({ value: "leader" });
  const { leaseId } = await client.leases.grant("1m");
  const key = `billing/${leaseId.toString(16)}`;
  await client.kv.put(key, "standby", { leaseId });
  const frozen = vi.spyOn(Date, "now").mockReturnValue(Date.now());
  await term
    .resign()
    .then(() => client.kv.delete(key))
    .finally(() => frozen.mockRestore());
  const view = await read("queue", { name: "billing" });
  expect(outcomesOf(view)).toEqual(["leader resigned"]);
  expect(view.terms!.unconfirmed).toMatchObject([{ owner: { text: "standby" } }]);
  expect((await read("overview")).elections.rows).toMatchObject([{ ending: "resigned" }]);
});
