// @module-tag leases
// @module-tag needs/node
// @module-tag slow

import { Status, seededPrng } from "@conclave/base";
import { KV, Lease } from "@conclave/wire";
import { expect, test } from "vitest";
import { LockLostError, SessionLostError } from "../../support/errors/errors.ts";
import type { Runtime } from "../../support/runtime/runtime.ts";
import { ScriptedCaller, StoppableClock, settle } from "../../testing/scripted-caller.ts";
import { Transport } from "../transport/transport.ts";
import { Bindings } from "./bindings.ts";
import { Losses } from "./losses.ts";
import { Recovery } from "./recovery.ts";
import { Renewer } from "./renewer.ts";
import { Session, type SessionParts } from "./session.ts";
import {
  type ResolvedSessionOptions,
  resolveSessionOptions,
  type SessionOptions,
} from "./session-options.ts";

/** TTL 9 s, margin 3 s: renewed every 3 s, late after 1.5 s, lost 6 s after the last acknowledged renewal. */
function newSession(options: SessionOptions = {}) {
  const clock = new StoppableClock();
  const caller = new ScriptedCaller();
  const runtime = { clock, prng: seededPrng(1) };
  const retry = { retriesMax: 0, delayMinMs: 1, delayMaxMs: 1 };
  const transport = new Transport(caller, runtime, { timeoutMs: 5_000, retry });
  const settings = resolveSessionOptions({ ttl: "9s", margin: "3s", ...options });
  return { clock, caller, transport, session: new Session(partsOf(transport, runtime), settings) };
}

/** The lease is renewed by this thread. */
function partsOf(transport: Transport, runtime: Runtime): SessionParts {
  const parts: SessionParts = {
    transport,
    runtime,
    bindings: new Bindings(runtime, null, transport),
    recovery: new Recovery(transport, runtime),
    losses: new Losses({ ...runtime, onOutage: () => {} }),
    prepareKeepAlive:
      async ({ renewWhile }) =>
      (lease, listener) =>
        new Renewer(transport, runtime, lease, listener, renewWhile),
    whyNoThread: () => null,
    revokeLater: () => {},
    finishBeforeClose: () => {},
    makeFork: (forked: ResolvedSessionOptions) => new Session(parts, forked),
  };
  return parts;
}

type Parts = ReturnType<typeof newSession>;

async function openSession(
  options: SessionOptions = {},
): Promise<Parts & { readonly leaseId: bigint }> {
  const parts = newSession(options);
  const opened = parts.session.open();
  const grant = parts.caller.takeUnary();
  const { ID } = grant.request(Lease.LeaseGrant);
  grant.reply(Lease.LeaseGrant, { ID, TTL: 9 });
  return { ...parts, leaseId: await opened };
}

const lossOf = (session: Session): unknown => (session.signal.reason as SessionLostError).reason;

test("a session is idle and has no lease until its first use", () => {
  const { caller, session } = newSession();
  expect(session.state).toBe("idle");
  expect(session.remaining()).toBe(0);
  expect(caller.unaryCalls).toEqual([]);
});

test("concurrent calls to open() share one grant", async () => {
  const { caller, session } = newSession();
  const both = Promise.all([session.open(), session.open()]);
  const grant = caller.takeUnary();
  const { ID } = grant.request(Lease.LeaseGrant);
  grant.reply(Lease.LeaseGrant, { ID, TTL: 9 });
  expect(await both).toEqual([ID, ID]);
  expect(caller.unaryCalls).toEqual([]);
});

// Failure mode 2.
test("the TTL of a grant counts from the request, not from the response", async () => {
  const { clock, caller, session } = newSession();
  const opened = session.open();
  clock.advance(2_000);
  const grant = caller.takeUnary();
  grant.reply(Lease.LeaseGrant, { ID: grant.request(Lease.LeaseGrant).ID, TTL: 9 });
  await opened;
  expect(session.remaining()).toBe(4_000);
});

test("the lease is renewed after a third of its TTL, and validity counts from the renewal's send time", async () => {
  const { clock, caller, session, leaseId } = await openSession();
  clock.advance(3_000);
  expect(caller.lastStream.options.metadata).toEqual({ hasleader: "true" });
  expect(caller.lastStream.takeSent(Lease.LeaseKeepAlive)).toEqual([{ ID: leaseId }]);
  clock.advance(1_000);
  caller.lastStream.push(Lease.LeaseKeepAlive, { ID: leaseId, TTL: 9 });
  expect(session.remaining()).toBe(3_000 + 6_000 - 4_000);
});

// Failure mode 15: a cluster that is electing a leader is slow, not down.
test("a late renewal puts the session in doubt until it is acknowledged", async () => {
  const { clock, caller, session, leaseId } = await openSession();
  clock.advance(4_499);
  expect(session.state).toBe("held");
  clock.advance(1);
  expect(session.state).toBe("doubt");
  expect(session.signal.aborted).toBe(false);
  caller.streams[0]!.push(Lease.LeaseKeepAlive, { ID: leaseId, TTL: 9 });
  expect(session.state).toBe("held");
});

test("a session lost after rejected renewals reports that cause, and so does its lock", async () => {
  const { clock, caller, session } = await openSession();
  clock.advance(3_000);
  caller.lastStream.end(Status.PERMISSION_DENIED, "etcdserver: permission denied");
  clock.advance(3_000);
  const { reason: loss } = session.signal;
  expect(loss).toMatchObject({
    reason: "expired",
    message: expect.stringContaining(
      "refused to renew the lease: Lease/LeaseKeepAlive: etcdserver",
    ),
    cause: { code: "PERMISSION_DENIED" },
  });
  const { message } = new LockLostError("LOCK_LOST", "unknown", "k", "expired", { cause: loss });
  expect(message).toContain(
    "permission denied; its user needs write permission for every key attached to it",
  );
  expect(message).not.toContain("session.ttl");
});

test("a rejection followed by a successful renewal is not reported as the cause of a loss", async () => {
  const { clock, caller, session, leaseId } = await openSession();
  clock.advance(3_000);
  caller.lastStream.end(Status.PERMISSION_DENIED, "etcdserver: permission denied");
  clock.advance(1_000);
  caller.lastStream.push(Lease.LeaseKeepAlive, { ID: leaseId, TTL: 9 });
  clock.advance(10_000);
  expect(session.signal.reason).toMatchObject({ message: "the session was lost: expired" });
});

// Failure mode 3: the renewal hangs without an error.
test("a late renewal is resent on a second stream, and the first response wins", async () => {
  const { clock, caller, session, leaseId } = await openSession();
  clock.advance(4_500);
  const [first, second] = caller.streams;
  expect(second!.takeSent(Lease.LeaseKeepAlive)).toEqual([{ ID: leaseId }]);
  second!.push(Lease.LeaseKeepAlive, { ID: leaseId, TTL: 9 });
  expect(session.remaining()).toBe(6_000);
  expect(first!.cancelled).toBe(true);
  expect(second!.options.avoidEndpoint).toBe(first!.endpoint);
});

// `keepAliveLoop` in etcd's grpcproxy/lease.go.
test.each([
  { ttl: 9, margin: 3 },
  { ttl: 5, margin: 2 },
])(
  "the session survives behind a proxy that renews a TTL of $ttl s on its own schedule and batches the responses",
  async (row) => {
    const { clock, caller, session } = newSession({ ttl: `${row.ttl}s`, margin: `${row.margin}s` });
    const opened = session.open();
    const grant = caller.takeUnary();
    const { ID } = grant.request(Lease.LeaseGrant);
    grant.reply(Lease.LeaseGrant, { ID, TTL: row.ttl });
    await opened;
    const renewsEveryMs = (row.ttl * 1_000) / 3 + 490; // It polls twice a second.
    for (let passedMs = 0, renewedMs = 0; passedMs < 300_000; passedMs += 10) {
      clock.advance(10);
      expect(session.signal.aborted).toBe(false);
      if (passedMs - renewedMs < renewsEveryMs) continue;
      renewedMs = passedMs;
      for (const stream of caller.streams) {
        if (stream.cancelled) continue;
        for (const _ of stream.takeSent(Lease.LeaseKeepAlive)) {
          stream.push(Lease.LeaseKeepAlive, { ID, TTL: row.ttl });
        }
      }
    }
  },
);

test("without responses the session is lost at its deadline, before the lease can expire on the server", async () => {
  const { clock, session } = await openSession();
  clock.advance(5_999);
  expect(session.signal.aborted).toBe(false);
  clock.advance(1);
  expect(session.signal.aborted).toBe(true);
  expect(session.signal.reason).toBeInstanceOf(SessionLostError);
  expect(lossOf(session)).toBe("expired");
});

test("a loss is final: a response after the deadline changes nothing", async () => {
  const { clock, caller, session, leaseId } = await openSession();
  clock.advance(6_000);
  caller.streams[0]!.push(Lease.LeaseKeepAlive, { ID: leaseId, TTL: 9 });
  expect(session.state).toBe("lost");
  expect(session.remaining()).toBe(0);
  await expect(session.open()).rejects.toMatchObject({ code: "SESSION_LOST" });
});

// Failure mode 1: code that resumes after a pause must not read a stale flag.
test("after a pause the session is lost according to the clock, before any timer has run", async () => {
  const { clock, session } = await openSession();
  clock.stopFor(20_000);
  expect(() => session.assert()).toThrow(SessionLostError);
  expect(lossOf(session)).toBe("stalled");
});

test("a block that ends between the deadline and the expiry is reported as stalled", async () => {
  const { clock, session } = await openSession();
  clock.stopFor(5_999);
  expect(session.state).toBe("held");
  clock.stopFor(1);
  expect([session.state, lossOf(session)]).toEqual(["lost", "stalled"]);
});

test("a lease that the server no longer has after a block is reported as stalled", async () => {
  const { clock, caller, session, leaseId } = await openSession();
  clock.advance(3_000);
  clock.stopFor(20_000);
  caller.lastStream.push(Lease.LeaseKeepAlive, { ID: leaseId, TTL: 0 });
  expect(lossOf(session)).toBe("stalled");
});

test("a margin that leaves no time to repeat a renewal does not turn an outage into a stall", async () => {
  const { clock, session } = await openSession({ margin: "5900ms" });
  clock.advance(3_100);
  expect(lossOf(session)).toBe("expired");
});

// Failure mode 1: a busy loop never lets the timer run.
test("a signal is aborted when read after a pause, even if it was obtained before the pause", async () => {
  const parts = await openSession();
  const { signal } = parts.session;
  const fired: unknown[] = [];
  signal.addEventListener("abort", () => fired.push(signal.reason));
  parts.clock.stopFor(20_000);
  expect(fired).toEqual([]);
  expect(signal.aborted).toBe(true);
  expect(fired).toEqual([expect.any(SessionLostError)]);
  expect(() => signal.throwIfAborted()).toThrow(SessionLostError);
});

test("throwIfAborted() throws the loss, even if nothing else has detected it", async () => {
  const { clock, session } = await openSession();
  const { signal } = session;
  signal.throwIfAborted();
  clock.stopFor(20_000);
  expect(() => signal.throwIfAborted()).toThrow(SessionLostError);
});

test("a response with TTL 0 before the lease could have expired means that it was revoked", async () => {
  const { clock, caller, session, leaseId } = await openSession();
  clock.advance(3_000);
  caller.lastStream.push(Lease.LeaseKeepAlive, { ID: leaseId, TTL: 0 });
  expect(lossOf(session)).toBe("revoked");
});

test("a broken stream is reopened in the same round", async () => {
  const { clock, caller, session, leaseId } = await openSession();
  clock.advance(3_000);
  caller.lastStream.end(Status.UNAVAILABLE, "gone");
  clock.advance(50);
  expect(caller.streams).toHaveLength(2);
  caller.lastStream.push(Lease.LeaseKeepAlive, { ID: leaseId, TTL: 9 });
  expect(session.state).toBe("held");
  expect(session.remaining()).toBeGreaterThan(5_900);
});

test("the next renewal uses the stream that answered the previous one", async () => {
  const { clock, caller, leaseId } = await openSession();
  clock.advance(3_000);
  caller.lastStream.push(Lease.LeaseKeepAlive, { ID: leaseId, TTL: 9 });
  clock.advance(3_000);
  expect(caller.streams).toHaveLength(1);
  expect(caller.lastStream.takeSent(Lease.LeaseKeepAlive)).toHaveLength(2);
});

// Failure mode 7: the client chose the ID, so "already exists" after a lost response means that the first grant arrived.
test("a retried grant that already exists is accepted, and its TTL counts from the first request", async () => {
  const { clock, caller, session } = newSession();
  const opened = session.open();
  clock.advance(1_000);
  caller.takeUnary().fail(Status.FAILED_PRECONDITION, "etcdserver: lease already exists");
  await settle();
  caller.takeUnary().reply(Lease.LeaseTimeToLive, { TTL: 7, grantedTTL: 9 });
  await opened;
  expect(session.remaining()).toBe(5_000);
});

test("if the grant fails the session stays idle, and the next use retries", async () => {
  const { caller, session } = newSession();
  const failed = session.open();
  caller.takeUnary().fail(Status.UNAVAILABLE, "down", false);
  await expect(failed).rejects.toMatchObject({ code: "UNAVAILABLE", outcome: "not-applied" });
  expect(session.state).toBe("idle");
  void session.open();
  expect(caller.unaryCalls).toHaveLength(1);
});

test("after an outage a session waits for a prompt response, which does not shorten its lease", async () => {
  const { clock, caller, session } = newSession();
  const first = session.open();
  clock.advance(2_000);
  caller.takeUnary().fail(Status.UNAVAILABLE, "down", false);
  await expect(first).rejects.toMatchObject({ code: "UNAVAILABLE" });

  const second = session.open();
  clock.advance(5_000);
  caller.takeUnary().fail(Status.DEADLINE_EXCEEDED, "", true);
  await expect(second).rejects.toMatchObject({ code: "UNAVAILABLE", outcome: "not-applied" });

  const third = session.open();
  clock.advance(4_000);
  caller.takeUnary().reply(Lease.LeaseTimeToLive, { TTL: -1 });
  await new Promise(setImmediate);
  while (caller.unaryCalls.length === 0) {
    clock.advance(100);
    await new Promise(setImmediate);
  }
  caller.takeUnary().reply(Lease.LeaseTimeToLive, { TTL: -1 }); // The cluster is not overloaded.
  await new Promise(setImmediate);
  caller.takeUnary().reply(Lease.LeaseGrant, { TTL: 9 });
  await third;
  expect(session.remaining()).toBe(6_000);
});

test("a restore that only shows in the revision is noticed before a new session starts", async () => {
  const { caller, transport, session } = newSession();
  const states: string[] = [];
  transport.restores.onRestore = () => states.push(session.state);
  transport.restores.mark = { clusterId: 1n, clusterIdentity: 0n, raftTerm: 2, revision: 100 };
  const header = { clusterId: 1n, clusterIdentity: 0n, raftTerm: 2, revision: 7 };
  const opened = session.open();
  caller.takeUnary().reply(Lease.LeaseGrant, { header, TTL: 9 });
  await new Promise(setImmediate);
  caller.takeUnary().reply(KV.Txn, { header });
  await opened;
  expect([states, transport.restores.mark]).toEqual([["idle"], header]);
});

test("renewals skip the connection backoff only shortly before the deadline", async () => {
  const { clock, caller, session } = await openSession();
  const urgentAtMs: number[] = [];
  for (let ms = 1; session.state !== "lost"; ms += 1) {
    clock.advance(1);
    for (const stream of caller.streams.splice(0)) {
      if (stream.options.isUrgent) urgentAtMs.push(ms);
      stream.end(Status.UNAVAILABLE, "down");
    }
  }
  expect(urgentAtMs[0]).toBeGreaterThanOrEqual(4_200);
  expect(urgentAtMs.length).toBeGreaterThanOrEqual(5);
});

// Failure mode 20: a graceful end must not leave locks behind until their TTL.
test("closing aborts the signal first and then revokes the lease in one call", async () => {
  const { caller, session, leaseId } = await openSession();
  const closed = session.close();
  expect(lossOf(session)).toBe("session");
  const revoke = caller.takeUnary();
  expect(revoke.request(Lease.LeaseRevoke)).toEqual({ ID: leaseId });
  revoke.reply(Lease.LeaseRevoke, {});
  await closed;
});

test("a session that is closed while its lease is being granted revokes it", async () => {
  const { caller, session } = newSession();
  const opened = session.open();
  const closed = session.close();
  const grant = caller.takeUnary();
  const { ID } = grant.request(Lease.LeaseGrant);
  grant.reply(Lease.LeaseGrant, { ID, TTL: 9 });
  await settle();
  const revoke = caller.takeUnary();
  expect(revoke.request(Lease.LeaseRevoke)).toEqual({ ID });
  revoke.reply(Lease.LeaseRevoke, {});
  await closed;
  await expect(opened).rejects.toBeInstanceOf(SessionLostError);
});

// Failure mode 18: the lease of hung work must not be renewed forever.
test("while renewWhile returns false the session is not renewed, enters doubt, and is lost at its deadline", async () => {
  const { clock, caller, session } = await openSession({ renewWhile: () => false });
  clock.advance(4_500);
  expect(session.state).toBe("doubt");
  clock.advance(1_500);
  expect(caller.streams).toEqual([]);
  expect(lossOf(session)).toBe("expired");
});

test("when renewWhile returns true again in time, the session is held again", async () => {
  let isHealthy = false;
  const { clock, caller, session, leaseId } = await openSession({
    margin: "2s",
    renewWhile: () => isHealthy,
  });
  clock.advance(4_500);
  expect(session.state).toBe("doubt");
  isHealthy = true;
  clock.advance(1_000);
  caller.lastStream.push(Lease.LeaseKeepAlive, { ID: leaseId, TTL: 9 });
  expect(session.state).toBe("held");
});

test("a block may last for 5 minutes, or for stallLimit, and renewWhile needs a stallLimit", () => {
  const limitOf = (options: SessionOptions) => resolveSessionOptions(options).blockLimitMs;
  const renewWhile = () => true;
  expect([limitOf({}), limitOf({ keepalive: "worker" })]).toEqual([300_000, 300_000]);
  expect([limitOf({ stallLimit: "5s" }), limitOf({ stallLimit: "1h" })]).toEqual([
    5_000, 3_600_000,
  ]);
  expect([limitOf({ renewWhile }), limitOf({ renewWhile, stallLimit: "5s" })]).toEqual([0, 5_000]);
  expect(() => resolveSessionOptions({ keepalive: "worker", stallLimit: 100 })).toThrow(RangeError);
  expect(resolveSessionOptions({ keepalive: "worker", ttl: "7s" }).stallLimitMs).toBe(7_000);
});

test("invalid keepalive and renewWhile options are rejected immediately", () => {
  expect(() => resolveSessionOptions({ keepalive: "other" as "main" })).toThrow(TypeError);
  expect(() => resolveSessionOptions({ renewWhile: true as unknown as () => boolean })).toThrow(
    TypeError,
  );
});

test("a fork inherits the options that it does not override", () => {
  const renewWhile = () => true;
  const settings = resolveSessionOptions({
    ttl: "9s",
    margin: "1s",
    keepalive: "worker",
    renewWhile,
  });
  expect(resolveSessionOptions({}, settings)).toEqual(settings);
  const longer = { ttlMs: 20_000, marginMs: 6_000, stallLimitMs: 20_000 };
  expect(resolveSessionOptions({ ttl: "20s" }, settings)).toEqual({ ...settings, ...longer });
});

test.each([{ ttl: "9s", margin: "6s" } as const, { ttl: "9s", margin: 0 } as const, { ttl: 500 }])(
  "options that leave no time for a renewal are rejected: %o",
  (options) => {
    expect(() => resolveSessionOptions(options)).toThrow(RangeError);
  },
);
