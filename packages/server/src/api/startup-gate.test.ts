// @module-tag membership
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { type CallOptions, clockTurn, createRpcServer, memoryChannel } from "@conclave/rpc";
import { KV, Maintenance, RangeRequest, Watch } from "@conclave/wire";
import { expect, test } from "vitest";
import { CatchUp } from "../member/readiness/catch-up.ts";
import type { ReadWaiter } from "../member/requests/read-gate.ts";
import { MethodRegistry } from "./method-registry.ts";
import { HELD_BYTES_MAX, StartupGate } from "./startup-gate.ts";

const NO_LEADER = "etcdserver: no leader";

/** A member that has just started and knows no leader. Every call that passes the gate succeeds. */
function startedMember(hasState: boolean) {
  const clock = new VirtualClock();
  const raft = { leader: 0n };
  const reads: ReadWaiter[] = [];
  const catchUp = new CatchUp({ raft, readLinearizable: (read) => reads.push(read) }, hasState);
  const server = createRpcServer({ clock, atTurnEnd: clockTurn(clock) });
  const gate = new StartupGate({ catchUp, isRefusing: () => false, clock, holdMsMax: 7_000 });
  const methods = new MethodRegistry(server, [gate]);
  const served: string[] = [];
  for (const { path } of [KV.Put, KV.Range, Maintenance.Status]) {
    methods.unary(path, (call) => {
      served.push(path);
      call.reply(new Uint8Array(0));
    });
  }
  for (const { path } of [Watch.Watch, Maintenance.Snapshot]) {
    methods.stream(path, (stream) => {
      const onMessage = () => {
        stream.send(new Uint8Array(0));
        stream.end(0);
      };
      return { onMessage, onHalfClose() {}, onCancel() {}, onDrain() {} };
    });
  }
  const channel = memoryChannel(server, clock);
  const call = (
    { path }: { path: string },
    options: CallOptions = {},
    body: Uint8Array = Uint8Array.of(),
  ) => {
    const outcome = { text: "waiting" };
    channel.unary(path, body, options, ({ message }) => {
      outcome.text = message || "served";
    });
    return outcome;
  };
  const pass = async (ms: number): Promise<void> => {
    for (let passed = 0; passed < ms; passed += 50) {
      clock.advance(50);
      catchUp.check();
      gate.expire(clock.nowMs());
      await new Promise(setImmediate);
    }
  };
  return { raft, reads, served, call, pass };
}

test("calls are held until the member has caught up, not only until it knows a leader", async () => {
  const { raft, reads, call, pass } = startedMember(false);
  const outcomes = [call(KV.Put), call(Watch.Watch)];
  raft.leader = 2n;
  await pass(500);
  reads.pop()!.onRefused({ code: 14, message: "timed out" });
  await pass(500);
  expect(outcomes.map(({ text }) => text)).toEqual(["waiting", "waiting"]);

  reads.pop()!.onReadable();
  raft.leader = 0n;
  outcomes.push(call(KV.Put));
  await pass(150);
  expect(outcomes.map(({ text }) => text)).toEqual(["served", "served", "served"]);
});

test.each([
  {
    client: "etcd's Go client",
    options: { metadata: { "client-api-version": "3.6" } },
    withinMs: 250,
    text: "there is no connection available",
  },
  {
    client: "a client that requires a leader",
    options: { metadata: { hasleader: "true" } },
    withinMs: 250,
    text: NO_LEADER,
  },
  {
    client: "a client with a deadline",
    options: { timeoutMs: 2_000 },
    withinMs: 1_200,
    text: NO_LEADER,
  },
  { client: "any other client", options: {}, withinMs: 7_200, text: NO_LEADER },
])(
  "$client is refused within $withinMs ms, and its write is never applied",
  async ({ options, withinMs, text }) => {
    const { raft, reads, served, call, pass } = startedMember(true);
    raft.leader = 2n;
    const outcomes = [
      call(KV.Put, options as CallOptions),
      call(Watch.Watch, options as CallOptions),
    ];
    await pass(withinMs);
    expect(outcomes).toEqual([{ text }, { text }]);
    reads.pop()!.onReadable();
    await pass(100);
    expect(served).toEqual([]);
  },
);

test.each([
  { hasState: true, text: "served" },
  { hasState: false, text: "waiting" },
])(
  "snapshots and serializable reads are $text without a leader if hasState is $hasState",
  async ({ hasState, text }) => {
    const { call, pass } = startedMember(hasState);
    const range = (serializable: boolean) =>
      call(KV.Range, {}, RangeRequest.encode({ serializable }));
    const outcomes = [
      call(Maintenance.Snapshot),
      range(true),
      range(false),
      call(Maintenance.Status),
    ];
    await pass(200);
    expect(outcomes.map((outcome) => outcome.text)).toEqual([text, text, "waiting", "served"]);
  },
);

test("a call is refused at once when held calls have used their memory", async () => {
  const { call, pass } = startedMember(true);
  const body = new Uint8Array(1024 * 1024);
  const outcomes = Array.from({ length: HELD_BYTES_MAX / body.length }, () =>
    call(KV.Put, {}, body),
  );
  await pass(3_000);
  expect(outcomes.filter(({ text }) => text !== "waiting")).toEqual([{ text: NO_LEADER }]);
});
