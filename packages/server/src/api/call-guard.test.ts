// @module-tag limits
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { clockTurn, createRpcServer, memoryChannel, type ServerStream } from "@conclave/rpc";
import { Cluster, type EtcdError, KV, quarantined, Watch } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { expect, test } from "vitest";
import { CallGuard } from "./call-guard.ts";
import { MethodRegistry } from "./method-registry.ts";
import { StallRerouting } from "./stall-rerouting.ts";

const REQUIRING = { hasleader: "true" };

function guarded() {
  const clock = new VirtualClock();
  const server = createRpcServer({ clock, atTurnEnd: clockTurn(clock) });
  const cluster: { hasLeader: boolean; refusal: EtcdError | null; isLearner: boolean } = {
    hasLeader: true,
    refusal: null,
    isLearner: false,
  };
  const guard = new CallGuard({
    clock,
    hasLeader: () => cluster.hasLeader,
    refusal: () => cluster.refusal,
    isLearner: () => cluster.isLearner,
    accessRefusal: () => null,
    electionTimeoutMs: 1_000,
    rerouting: new StallRerouting(server, () => null),
  });
  const methods = new MethodRegistry(server, [guard]);
  const streams: ServerStream[] = [];
  let cancelled = 0;
  methods.unary(KV.Put.path, (call) => call.reply(new Uint8Array(0)));
  methods.stream(Watch.Watch.path, (stream) => {
    streams.push(stream);
    return {
      onMessage: (message) => stream.send(message),
      onHalfClose: () => stream.end(0),
      onCancel: () => {
        cancelled += 1;
      },
      onDrain() {},
    };
  });
  methods.unary(KV.Range.path, (call) => call.reply(new Uint8Array(0)));
  methods.unary(Cluster.MemberList.path, (call) => call.reply(new Uint8Array(0)));
  const channel = memoryChannel(server, clock);
  const unary = (metadata: Record<string, string>, path: string = KV.Put.path): string => {
    let outcome = "";
    channel.unary(path, new Uint8Array(0), { metadata }, ({ code, message }) => {
      outcome = `${code} ${message}`;
    });
    clock.advance(50);
    return outcome;
  };
  const open = (metadata: Record<string, string>) => {
    const client = { ended: "", echoed: 0 };
    const stream = channel.stream(
      Watch.Watch.path,
      { metadata },
      {
        onMessage: () => {
          client.echoed += 1;
        },
        onEnd: ({ code, message }) => {
          client.ended = `${code} ${message}`;
        },
      },
    );
    stream.send(Buffer.from("hello"));
    clock.advance(50);
    return Object.assign(client, { stream });
  };
  const tick = (byMs: number): void => {
    clock.advance(byMs);
    guard.onTick(clock.nowMs());
    clock.advance(10);
  };
  return { clock, cluster, guard, unary, open, tick, cancelled: () => cancelled };
}

const NO_LEADER = "14 etcdserver: no leader";

test("without a leader, calls that require one are refused, others are served", () => {
  const { cluster, unary } = guarded();
  expect(unary(REQUIRING)).toBe("0 ");
  cluster.hasLeader = false;
  expect(unary(REQUIRING)).toBe(NO_LEADER);
  expect(unary({})).toBe("0 ");
});

test("without a leader, a stream that requires one is rejected when it opens, and its service is notified", () => {
  const { cluster, open, guard, cancelled } = guarded();
  cluster.hasLeader = false;
  expect(open(REQUIRING).ended).toBe(NO_LEADER);
  expect(open({}).echoed).toBe(1);
  expect(cancelled()).toBe(1);
  expect(guard.streamCount).toBe(1);
});

test("streams that require a leader end after three election timeouts without one", () => {
  const { cluster, open, tick } = guarded();
  const requiring = open(REQUIRING);
  const other = open({});
  cluster.hasLeader = false;
  tick(0);
  tick(2_900);
  expect(requiring.ended).toBe("");
  tick(200);
  expect(requiring.ended).toBe(NO_LEADER);
  expect(other.ended).toBe("");
});

test("streams continue if a leader returns in time", () => {
  const { cluster, open, tick } = guarded();
  const requiring = open(REQUIRING);
  cluster.hasLeader = false;
  tick(0);
  tick(2_900);
  cluster.hasLeader = true;
  tick(10);
  cluster.hasLeader = false;
  tick(10);
  tick(2_900);
  expect(requiring.ended).toBe("");
});

test("a member with a suspect state rejects all calls and streams, except those that describe the member", () => {
  const { clock, cluster, guard, unary, open } = guarded();
  const before = open({});
  cluster.refusal = quarantined;
  guard.refuseStreams(quarantined);
  clock.advance(50);
  const refused = `14 ${quarantined.message}`;
  expect(unary({})).toBe(refused);
  expect(before.ended).toBe(refused);
  expect(open({}).ended).toBe(refused);
  expect(guard.streamCount).toBe(0);
  cluster.refusal = null;
  expect(unary({})).toBe("0 ");
});

// etcd 3.4 and later: v3rpc's interceptors, isRPCSupportedForLearner.
test("a learner rejects calls and streams with etcd's error, except those that learners serve", () => {
  const { cluster, guard, unary, open } = guarded();
  expect(unary({}, Cluster.MemberList.path)).toBe("0 ");
  cluster.isLearner = true;
  const refused = "9 etcdserver: rpc not supported for learner";
  expect(unary({})).toBe(refused);
  expect(unary({}, Cluster.MemberList.path)).toBe(refused);
  expect(unary({}, KV.Range.path)).toBe("0 ");
  expect(open({}).ended).toBe(refused);
  expect(guard.streamCount).toBe(0);
});

test.each([
  { version: "3.4", code: 14 },
  { version: "3.5", code: 14 },
  { version: "3.6", code: 9 },
  { version: "3.10", code: 9 },
])(
  "a learner refuses a Go client of $version with the status $code, which it retries elsewhere",
  ({ version, code }) => {
    const { cluster, unary, open } = guarded();
    cluster.isLearner = true;
    const metadata = { "client-api-version": version };
    const refused = `${code} etcdserver: rpc not supported for learner`;
    expect([unary(metadata), open(metadata).ended]).toEqual([refused, refused]);
  },
);

test("a learner without a leader reports that it is a learner, as in etcd", () => {
  const { cluster, unary, open } = guarded();
  cluster.isLearner = true;
  cluster.hasLeader = false;
  expect(unary(REQUIRING)).toBe("9 etcdserver: rpc not supported for learner");
  expect(open(REQUIRING).ended).toBe("9 etcdserver: rpc not supported for learner");
  expect(unary(REQUIRING, KV.Range.path)).toBe(NO_LEADER);
  expect(unary(REQUIRING, Cluster.MemberList.path)).toBe(
    "9 etcdserver: rpc not supported for learner",
  );
});

test("every stream ends when the server stops", () => {
  const { clock, guard, open } = guarded();
  const streams = [open(REQUIRING), open({})];
  guard.endStreams(EtcdErrors.stopped);
  clock.advance(50);
  for (const { ended } of streams) expect(ended).toBe("14 etcdserver: server stopped");
});

test("a stream is unregistered when either side ends it", () => {
  const { clock, guard, open } = guarded();
  open(REQUIRING).stream.cancel();
  open({}).stream.halfClose();
  clock.advance(50);
  expect(guard.streamCount).toBe(0);
});
