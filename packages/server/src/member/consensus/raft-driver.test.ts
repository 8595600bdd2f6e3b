// @module-tag consensus
// @module-tag needs/node

import { seededPrng, VirtualClock } from "@conclave/base";
import {
  type Entry,
  type LogIndex,
  type Message,
  membershipOf,
  Raft,
  type RaftConfig,
} from "@conclave/raft";
import { CommandBatch, CommandKind, StateMachine } from "@conclave/state-machine";
import { LeaseRevokeRequest, PutRequest } from "@conclave/wire";
import { expect, test, vi } from "vitest";
import { VolatileStore } from "../../storage/state/volatile-store.ts";
import { DEFAULT_PROPOSER_LIMITS, type ProposalBatch, Proposer } from "../requests/proposer.ts";
import { ReadGate } from "../requests/read-gate.ts";
import { APPLY_QUEUE_BYTES_MAX, RaftDriver } from "./raft-driver.ts";

const TIMEOUT_MS = 7_000;
const TICK_MS = 100;

test("a member without memory for its apply backlog accepts no entries or proposals until it has applied it", () => {
  const { driver, raft, append } = follower({}, 1_500);
  const data = Buffer.alloc(1_000);
  driver.holdApplying();
  for (let index = 1; index <= 3; index += 1) append(1, index, index === 1 ? 0 : 1, data);
  expect([raft.lastIndex, driver.isOverloaded]).toEqual([2, true]);
  driver.releaseApplying(2);
  driver.holdApplying();
  append(1, 3, 1);
  expect([raft.lastIndex, driver.isOverloaded]).toEqual([3, false]);
});

test("a lease may be revoked by an entry that waits to be applied, or is not committed yet", () => {
  const { driver, append } = follower();
  const batch = new CommandBatch(1_000);
  batch.append(CommandKind.LEASE_REVOKE, 9, 1, LeaseRevokeRequest.encode({ ID: 7n }));
  driver.holdApplying();
  append(1, 1, 0, batch.take());
  expect(driver.mayRevoke(7n, 1)).toBe(true);
  expect(driver.mayRevoke(8n, 1)).toBe(false);
  expect(driver.mayRevoke(8n, 2)).toBe(true);
});

interface Forwarded {
  readonly term: number;
  readonly batch: ProposalBatch;
  readonly refuse: () => void;
}

/** Member 2 of two. The test sends the messages of member 1, the leader. */
function follower(config: Partial<RaftConfig> = {}, backlogBytesMax = Number.POSITIVE_INFINITY) {
  const clock = new VirtualClock();
  const membership = membershipOf([1n, 2n], []);
  const raft = new Raft({
    id: 2n,
    config,
    prng: seededPrng(1),
    restored: {
      hardState: { term: 0, vote: 0n, commit: 0 },
      snapshot: { index: 0, term: 0, membership },
      entries: [],
      appliedIndex: 0,
    },
  });
  const store = new VolatileStore();
  const machine = new StateMachine({ store });
  machine.finishLoad();
  const proposer = new Proposer({
    origin: 1,
    limits: { ...DEFAULT_PROPOSER_LIMITS, timeoutMs: TIMEOUT_MS },
    clock,
  });
  const reads = new ReadGate({
    limits: { waitersMax: 10, timeoutMs: TIMEOUT_MS, retryMs: 1_000 },
    clock,
    askRaft: (readId) => raft.readIndex(readId),
  });
  const forwarded: Forwarded[] = [];
  const sent: Message[] = [];
  const installs: (() => void)[] = [];
  const driver = new RaftDriver({
    raft,
    log: {
      append: (_batch, onDurable) => {
        clock.setTimer(1, () => onDurable?.());
      },
      isFull: false,
    },
    store,
    machine,
    proposer,
    reads,
    links: {
      send: (messages) => sent.push(...messages),
      forward: (_leader, term, batch, refuse) => {
        forwarded.push({ term, batch, refuse });
        return true;
      },
    },
    events: {
      onRoleChange() {},
      onLeading() {},
      beforePropose() {},
      beforeApply() {},
      onApplied() {},
      onMembership() {},
      onAnswered() {},
      onRecovered() {},
      onSnapshot: (_mark, done) => installs.push(done),
    },
    clock,
    tickMs: TICK_MS,
    hasMemoryFor: (bytes) => bytes <= backlogBytesMax,
    defer: (callback) => {
      clock.setTimer(0, callback);
    },
  });
  driver.start();
  const outcomes: string[] = [];
  const put = (key: string): void => {
    const body = PutRequest.encode({ key: Buffer.from(key), value: Buffer.from("v") });
    proposer.submit(CommandKind.PUT, body, {
      onResult: ({ revision }) => outcomes.push(`${key} at ${revision}`),
      onRefused: ({ message }) => outcomes.push(`${key}: ${message}`),
    });
    driver.wake();
    clock.advance(10);
  };
  /** The leader of a term appends one entry, and commits everything. */
  const append = (term: number, index: LogIndex, previousTerm: number, data?: Uint8Array): void => {
    const entry: Entry = { index, term, kind: "command", data: data ?? EMPTY };
    driver.step({
      type: "append",
      from: 1n,
      to: 2n,
      term,
      previousIndex: index - 1,
      previousTerm,
      entries: [entry],
      commit: index,
    });
    clock.advance(10);
  };
  return {
    clock,
    driver,
    raft,
    machine,
    membership,
    reads,
    sent,
    forwarded,
    installs,
    outcomes,
    put,
    append,
  };
}

const EMPTY = new Uint8Array(0);

test("a batch that its leader refused is proposed again at the next tick", () => {
  const { put, append, forwarded, clock, outcomes } = follower();
  append(1, 1, 0);
  put("a");
  forwarded[0]?.refuse();
  clock.advance(TICK_MS);
  expect(forwarded.map(({ term }) => term)).toEqual([1, 1]);
  append(1, 2, 1, forwarded[1]?.batch.entryData);
  expect(outcomes).toEqual(["a at 2"]);
});

/** The ratio of a real member. */
const SHORT_TICKS = { heartbeatTicks: 10, electionTicks: 100 };

test("an idle follower wakes once per heartbeat interval", () => {
  const { append, clock, reads } = follower(SHORT_TICKS);
  append(1, 1, 0);
  clock.advance(TICK_MS);
  const onTick = vi.spyOn(reads, "onTick");
  clock.advance(50 * TICK_MS);
  expect(onTick).toHaveBeenCalledTimes(5);
});

test.each([0, 3, 9])("an election starts on time after contact %i ticks into a sleep", (ticks) => {
  const { append, clock, raft } = follower(SHORT_TICKS);
  clock.advance((1 + ticks) * TICK_MS);
  append(1, 1, 0);
  clock.advance((raft.inner.electionTimeout - 1) * TICK_MS);
  expect(raft.role).toBe("follower");
  clock.advance(TICK_MS);
  expect(raft.role).toBe("pre-candidate");
});

test("a refused batch or read ends the sleep at the next tick", () => {
  const { put, append, forwarded, clock, driver, reads, sent } = follower(SHORT_TICKS);
  append(1, 1, 0);
  clock.advance(TICK_MS);
  put("a");
  forwarded[0]?.refuse();
  clock.advance(TICK_MS);
  expect(forwarded).toHaveLength(2);

  const requests = () => sent.filter((message) => message.type === "read-index");
  reads.submit({ onReadable() {}, onRefused() {} });
  driver.wake();
  clock.advance(1);
  const { readId } = requests()[0]!;
  driver.step({ type: "read-index-response", from: 1n, to: 2n, term: 1, readId, index: -1 });
  clock.advance(TICK_MS);
  expect(requests()).toHaveLength(2);
});

test("a batch that was lost in a term change is proposed again", () => {
  const { put, append, forwarded, clock } = follower();
  append(1, 1, 0);
  put("a");
  append(2, 2, 1);
  clock.advance(TICK_MS);
  expect(forwarded.map(({ term }) => term)).toEqual([1, 2]);
});

test("a late refusal of a resent batch does not propose it a third time", () => {
  const { put, append, forwarded, clock } = follower();
  append(1, 1, 0);
  put("a");
  append(2, 2, 1);
  clock.advance(TICK_MS);
  forwarded[0]?.refuse();
  clock.advance(TICK_MS);
  expect(forwarded.map(({ term }) => term)).toEqual([1, 2]);
  forwarded[1]?.refuse();
  clock.advance(TICK_MS);
  expect(forwarded.map(({ term }) => term)).toEqual([1, 2, 2]);
});

test("a batch is not proposed while there is no leader, and keeps its waiters", () => {
  const { put, append, forwarded, outcomes } = follower();
  put("a");
  expect(forwarded).toEqual([]);
  append(1, 1, 0);
  expect(forwarded.length).toBe(1);
  expect(outcomes).toEqual([]);
});

// A snapshot's index is loaded before its keys are.
test("no read is served while a snapshot is being installed", () => {
  const { clock, driver, machine, membership, reads, sent, installs, append } = follower();
  append(1, 1, 0);
  let served = 0;
  reads.submit({ onReadable: () => (served += 1), onRefused() {} });
  driver.wake();
  clock.advance(1);
  const question = sent.find(({ type }) => type === "read-index");
  const readId = question?.type === "read-index" ? question.readId : -1;
  const envelope = { from: 1n, to: 2n, term: 1 };
  const snapshot = { index: 9, term: 1, membership };
  driver.step({ ...envelope, type: "install-snapshot", snapshot });
  clock.advance(1);
  expect(installs.length).toBe(1);
  driver.step({ ...envelope, type: "read-index-response", readId, index: 1 });
  clock.advance(1);
  expect(machine.appliedIndex).toBe(1);
  expect(served).toBe(0);
  installs[0]?.();
  clock.advance(10);
  expect(served).toBe(1);
});

test("a follower that cannot apply stops accepting entries at its limit, and resumes below it", () => {
  const { driver, raft, append } = follower();
  const data = Buffer.alloc(APPLY_QUEUE_BYTES_MAX / 4);
  driver.holdApplying();
  for (let index = 1; index <= 6; index += 1) append(1, index, index === 1 ? 0 : 1, data);
  expect(raft.lastIndex).toBe(4);
  driver.releaseApplying(4);
  driver.holdApplying();
  append(1, 5, 1);
  expect(raft.lastIndex).toBe(5);
});
