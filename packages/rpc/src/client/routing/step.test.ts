// @module-tag network
// @module-tag needs/node

import { seededPrng } from "@conclave/base";
import { describe, expect, test } from "vitest";
import type { CallOptions } from "../../grpc/call.ts";
import { CONNECT_BACKOFF } from "../channel.ts";
import type { Action, Event, PathEvent } from "./events.ts";
import { MemberTable } from "./member-table.ts";
import { type ConnectedPath, Path } from "./path.ts";
import { pick } from "./pick.ts";
import { step } from "./step.ts";
import type { WatchedCall } from "./watched-call.ts";

/**
 * Plays the channel and the network around a table. A script says what answers, and the log lists the table's actions with their times.
 * Connections and answers take 1 ms.
 */
class Script {
  readonly table = new MemberTable(seededPrng(1), { ...CONNECT_BACKOFF, jitter: 0 });
  /** By endpoint, the members that answer its probes in rotation. 0 is one that hangs. */
  readonly members: Record<string, number[]>;
  answersPings = true;
  acceptsDials = true;
  refusesProbes = false;
  raftTerm = 1;
  #log: string[] = [];
  #nowMs = -1_000;
  #timers: { atMs: number; key: unknown; run(): void }[] = [];

  constructor(members: Record<string, number[]>) {
    this.members = members;
    const link = () => ({ calls: [], isDraining: false, connection: null });
    this.#step({ kind: "paths", paths: Object.keys(members).map((at) => new Path(at, link())) });
    this.#step({ kind: "start" });
    this.table.failover = { kind: "patient", probe() {} };
    this.run(1_000);
  }

  /** Starts a call that gets no response. A subscription awaits none. */
  call(
    endpoint: string,
    kind: "repeatable" | "patient" | "subscription",
    more: CallOptions = {},
  ): void {
    const isUnary = kind !== "subscription";
    const subscribed = { kind: "repeatable", isSubscribed: () => true, heartbeat() {} } as const;
    const failover = { probe() {}, ...(isUnary ? { kind } : subscribed) };
    const options: CallOptions = { failover, ...more };
    const unseen = { seenAtMs: null, checkedAtMs: null, isStranded: false };
    const call = { options, isUnary, isAwaited: isUnary, isReceiving: false, requestBytes: 0 };
    const { calls } = this.table.find(endpoint)!.link;
    (calls as WatchedCall[]).push({ ...call, ...unseen });
    this.#step({ kind: "called", call: calls.at(-1)! });
  }

  dropCalls(endpoint: string): void {
    Object.assign(this.table.find(endpoint)!.link, { calls: [] });
  }

  report(endpoint: string, event: PathEvent): void {
    this.#step({ ...event, path: this.table.find(endpoint)! });
  }

  /** Ordinary calls on `endpoint` are answered by these members. */
  answered(endpoint: string, ...members: number[]): void {
    for (const memberId of members.map(BigInt))
      this.report(endpoint, { kind: "answered", memberId, raftTerm: 1, hasLeader: true });
  }

  get states(): string {
    return `${this.table.paths.map(({ status }) => status).join(" ")}: ${this.table.reachability}`;
  }

  /** @returns the actions since the last run. A burst of probes is listed once. */
  run(durationMs: number): string {
    const endMs = this.#nowMs + durationMs;
    while (this.#timers[0] !== undefined && this.#timers[0].atMs <= endMs) {
      const timer = this.#timers.shift()!;
      this.#nowMs = timer.atMs;
      timer.run();
    }
    this.#nowMs = endMs;
    return [...new Set(this.#log.splice(0))].join(", ");
  }

  #after(delayMs: number, run: () => void, key: unknown = run): void {
    const timers = this.#timers.filter((timer) => timer.key !== key);
    this.#timers = [...timers, { atMs: this.#nowMs + delayMs, key, run }];
    this.#timers.sort((a, b) => (a.atMs > b.atMs ? 1 : a.atMs < b.atMs ? -1 : 0));
  }

  #step(event: Event): void {
    for (const action of step(this.table, event, this.#nowMs)) this.#perform(action);
  }

  #perform(action: Action): void {
    if (action.kind === "tickAfter") {
      this.#after(action.delayMs, () => this.#step({ kind: "tick", waiting: [] }), this);
      return;
    }
    const path =
      "path" in action
        ? action.path
        : this.table.paths.find(({ link }) => link.calls.includes(action.call))!;
    const { endpoint, link } = path;
    const soon = (event: PathEvent) => this.#after(1, () => this.report(endpoint, event));
    const isRepeated = action.kind === "ping" && link.connection?.pingedAtMs !== null;
    if (action.kind !== "wait" && action.kind !== "abandon" && !isRepeated)
      this.#log.push(`${this.#nowMs} ${action.kind} ${endpoint}`);
    if (action.kind === "wait")
      this.#after(action.delayMs, () => this.report(endpoint, { kind: "due" }), path);
    if (action.kind === "dial") {
      const failed = { kind: "dialFailed", failure: { message: "refused" } } as const;
      soon({ ...(this.acceptsDials ? { kind: "established" } : failed), dial: action.dial });
    }
    if (action.kind === "adopt")
      Object.assign(link, {
        connection: { calls: [], peerStreamsMax: 100, heardAtMs: this.#nowMs, pingedAtMs: null },
      });
    if (action.kind === "ping" && !isRepeated)
      Object.assign(link.connection!, {
        [this.answersPings ? "heardAtMs" : "pingedAtMs"]: this.#nowMs,
      });
    if (action.kind === "heartbeat") {
      Object.assign(action.call, { isAwaited: true });
      this.#after(0, () => this.#step({ kind: "sent", call: action.call }));
    }
    if (action.kind === "reroute")
      Object.assign(link, { calls: link.calls.filter((call) => call !== action.call) });
    if (action.kind !== "probe") return;
    const members = this.members[endpoint]!;
    members.push(members.shift()!);
    const answer = { memberId: BigInt(members.at(-1)!), raftTerm: this.raftTerm };
    const result = { isHealthy: true, intervalMs: 0, ...(!this.refusesProbes && { answer }) };
    if (answer.memberId !== 0n) soon({ kind: "probed", probe: action.probe, result });
  }
}

const NO_LEADER = { kind: "leaderless", failure: { message: "no leader" } } as const;
const LOST = { kind: "lost", failure: { message: "reset" }, wasRecycled: false } as const;

describe("with a path to each member", () => {
  test.each([
    { isSignIn: true, endpoint: "b" },
    { isSignIn: false, endpoint: "a" },
  ])("only the retry of a sign-in prefers a doubted path: %o", ({ isSignIn, endpoint }) => {
    const script = new Script({ a: [1], b: [2] });
    const { table } = script;
    script.report("b", NO_LEADER);
    script.call("a", "repeatable", { isSignIn, avoidEndpoint: "a" });
    for (const { link } of table.paths) {
      Object.assign(link, { connection: { hasRoomFor: () => true } });
    }
    expect(pick(table, table.find("a")!.link.calls[0]!, 0)?.endpoint).toBe(endpoint);
  });

  test.each([
    { refusesProbes: true, endpoint: "a" },
    { refusesProbes: false, endpoint: "b" },
  ])("a sign-in tries a member that was slower only than refusals: %o", (each) => {
    const script = new Script({ a: [0], b: [2] });
    script.refusesProbes = each.refusesProbes;
    const { table } = script;
    script.call("a", "repeatable");
    script.run(2_000);
    expect(script.states).toBe("unresponsive ready: connected");
    script.call("b", "repeatable", { isSignIn: true, avoidEndpoint: "b" });
    for (const { link } of table.paths) {
      Object.assign(link, { connection: { hasRoomFor: () => true } });
    }
    expect(pick(table, table.find("b")!.link.calls[0]!, 0)?.endpoint).toBe(each.endpoint);
  });

  test("a repeatable call is rerouted after three probes that another member answers first", () => {
    const script = new Script({ a: [0], b: [2] });
    script.call("a", "repeatable");
    expect(script.run(2_000)).toBe(
      "300 probe a, 450 probe b, 600 probe b, 750 probe b, 751 reroute a",
    );
    expect(script.states).toBe("unresponsive ready: connected");
  });

  test.each([
    { when: "it is not repeatable", kind: "patient", a: [0], b: [2] },
    { when: "no member answers", kind: "repeatable", a: [0], b: [0] },
    { when: "its member answers probes", kind: "repeatable", a: [1], b: [2] },
  ] as const)("a call stays when $when", ({ kind, a, b }) => {
    const script = new Script({ a: [...a], b: [...b] });
    script.call("a", kind);
    expect(script.run(10_000)).not.toMatch(/reroute|dial/);
  });

  test.each([
    { when: "its member hangs", b: [2], answers: [], times: 1 },
    { when: "all members hang", b: [0], answers: [], times: 0 },
    { when: "its member still answers other calls", b: [2], answers: [1], times: 0 },
  ])("a call that stays is stranded $times times when $when", ({ b, answers, times }) => {
    const script = new Script({ a: [0], b });
    script.call("a", "patient");
    let log = "";
    for (let turn = 0; turn < 30; turn += 1) {
      log += script.run(100);
      script.answered("a", ...answers);
    }
    expect(log.match(/strand a/g) ?? []).toHaveLength(times);
  });

  test("a call that stays is stranded if it is still unanswered after an election", () => {
    const script = new Script({ a: [1], b: [2] });
    script.call("a", "patient");
    script.run(500);
    script.raftTerm = 2;
    expect(script.run(2_000)).toContain("1650 strand a");
  });

  test("a call that is still unanswered after an election is rerouted", () => {
    const script = new Script({ a: [1], b: [2] });
    script.call("a", "repeatable");
    script.run(500);
    script.raftTerm = 2;
    expect(script.run(2_000)).toMatch(/1200 probe a, 1650 reroute a$/);
  });

  test("the probes of a subscription make heartbeats unnecessary", () => {
    const script = new Script({ a: [1], b: [2] });
    script.call("a", "subscription");
    expect(script.run(60_000)).toMatch(/^(\d+ probe a(, )?){75}$/);
  });

  test("an election causes no new connection", () => {
    const script = new Script({ a: [0], b: [0] });
    script.answered("a", 1);
    script.answered("b", 2);
    for (const endpoint of ["a", "b"]) script.report(endpoint, NO_LEADER);
    expect(script.states).toBe("doubted doubted: disconnected");
    expect(script.run(2_000)).toBe("150 probe a, 150 probe b");
    script.answered("b", 2);
    expect(script.states).toBe("doubted ready: connected");
  });
});

describe("behind a TCP balancer", () => {
  test("a silent connection is replaced by one that is established before a PING is answered", () => {
    const script = new Script({ a: [0] });
    script.answered("a", ...Array(8).fill(1));
    script.answersPings = false;
    script.call("a", "repeatable");
    expect(script.run(1_300)).toBe(
      "300 probe a, 1050 ping a, 1200 dial a, 1221 adopt a, 1221 reroute a, 1221 probe a",
    );
  });

  test("all paths to a member without a leader are replaced", () => {
    const script = new Script({ a: [2], b: [3] });
    for (const endpoint of ["a", "b"]) script.answered(endpoint, 1);
    script.report("a", NO_LEADER);
    expect(script.run(1_000)).toBe(
      "0 dial a, 0 dial b, 1 adopt a, 1 probe a, 1 adopt b, 1 probe b",
    );
    expect(script.states).toBe("ready ready: connected");
  });

  test("a probe that times out behind a large message is no failure", () => {
    const script = new Script({ a: [0] });
    script.call("a", "repeatable");
    script.run(5_300);
    const { link, state } = script.table.find("a") as ConnectedPath;
    Object.assign(link.calls[0]!, { isReceiving: true });
    const result = { isHealthy: false, intervalMs: 0, failure: { message: "no response" } };
    script.report("a", { kind: "probed", probe: state.probes[0]!, result });
    expect([script.run(10), script.states]).toEqual(["", "ready: connected"]);
  });

  test("a slow sign-in causes no probe", () => {
    const script = new Script({ a: [1] });
    script.call("a", "repeatable", { isSignIn: true });
    expect(script.run(3_000)).not.toMatch(/probe/);
  });

  test("a lost connection is dialed at once, and then with a backoff", () => {
    const script = new Script({ a: [1] });
    script.acceptsDials = false;
    script.report("a", LOST);
    expect(script.states).toBe("connecting: connected");
    expect(script.run(300)).toBe("0 dial a, 101 dial a, 262 dial a");
    expect(script.states).toBe("down: disconnected");
  });

  test("a subscription costs nothing while its member answers other calls", () => {
    const script = new Script({ a: [1] });
    script.call("a", "subscription");
    for (let renewals = 0; renewals < 20; renewals += 1) {
      expect(script.run(3_333)).toBe("");
      script.answered("a", 1);
    }
  });
});

describe("behind an HTTP/2 proxy", () => {
  test("a subscription is rerouted if its heartbeat is overtaken, although other calls are answered", () => {
    const script = new Script({ a: [1, 2] });
    script.call("a", "subscription");
    script.run(6_000);
    script.answered("a", 1, 2);
    expect(script.run(2_000)).toMatch(
      /^6950 heartbeat a, 7250 probe a, 7400 probe a, 7550 probe a, .*7551 reroute a$/,
    );
  });

  test("without proof of a hung member, calls are rerouted at most every 30 s", () => {
    const script = new Script({ a: [1, 2, 3] });
    script.answered("a", 1, 2);
    const reroutes = [5_000, 25_500, 5_000].map((durationMs) => {
      script.dropCalls("a");
      script.call("a", "repeatable");
      return /\d+ reroute/.exec(script.run(durationMs))?.[0];
    });
    expect(reroutes).toEqual(["601 reroute", undefined, "31101 reroute"]);
  });

  test.each([
    { reroutes: 7, afterMs: 101 },
    { reroutes: 11, afterMs: 701 },
  ])(
    "after $reroutes reroutes, a call gets $afterMs ms while a member hangs",
    ({ reroutes, afterMs }) => {
      const script = new Script({ a: [0, 1, 1, 1, 1, 1] });
      script.answered("a", 1, 2);
      script.call("a", "repeatable");
      script.run(1_000);
      script.members.a = [1];
      script.call("a", "repeatable", { reroutes });
      expect(script.run(2_000)).toMatch(new RegExp(` ${1_000 + afterMs} reroute a$`));
    },
  );

  test("a call that has been repeated is rerouted only with proof of a hung member", () => {
    const script = new Script({ a: [1, 2, 3] });
    script.answered("a", 1, 2);
    script.call("a", "repeatable", { reroutes: 1 });
    expect(script.run(4_000)).not.toMatch(/reroute/);
    script.members.a = [0, 1, 2];
    expect(script.run(2_000)).toMatch(/reroute/);
  });

  test("a call is rerouted at the first answer while an earlier probe hangs", () => {
    const script = new Script({ a: [0, 1, 1, 1, 1, 1] });
    script.answered("a", 1, 2);
    script.call("a", "repeatable");
    expect(script.run(1_000)).toMatch(/^300 probe a, 450 probe a, .*451 reroute a$/);
  });
});
