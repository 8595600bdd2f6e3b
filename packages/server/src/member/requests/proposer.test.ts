// @module-tag consensus
// @module-tag needs/node

import assert from "node:assert/strict"; // in loops, where expect() would take most of the time
import { nextBelow, nextChance, seededPrng, VirtualClock } from "@conclave/base";
import { printReplayOnFailure, testSeeds } from "@conclave/base/testing";
import { CommandKind, CommandReader } from "@conclave/state-machine";
import type { EtcdError } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { describe, expect, test } from "vitest";
import {
  type ProposalBatch,
  type ProposalWaiter,
  Proposer,
  type ProposerLimits,
  WaitingProposals,
} from "./proposer.ts";

const RESULT = { kind: "lease-revoke", revision: 2 } as const;

function proposerWith(limits: Partial<ProposerLimits> = {}) {
  const clock = new VirtualClock();
  const proposer = new Proposer({
    origin: 77,
    clock,
    limits: {
      waitersMax: 100,
      unsentBytesMax: 10_000,
      batchBytesMax: 1_000,
      timeoutMs: 7_000,
      ...limits,
    },
  });
  const outcomes: string[] = [];
  const submit = (name: string, bytes = 10): void => {
    const body = Buffer.alloc(bytes, name);
    proposer.submit(CommandKind.PUT, body, {
      onResult: ({ revision }) => outcomes.push(`${name} at ${revision}`),
      onRefused: (error: EtcdError) => outcomes.push(`${name}: ${error.message}`),
    });
  };
  return { clock, proposer, outcomes, submit };
}

/** The bodies in a batch, by their first letter. */
function bodiesOf(batch: ProposalBatch | null): string {
  const reader = new CommandReader();
  reader.reset(batch?.entryData ?? new Uint8Array(0));
  let letters = "";
  while (reader.next()) letters += Buffer.from(reader.body()).toString("latin1", 0, 1);
  return letters;
}

test("the commands of one turn form one batch, in order", () => {
  const { proposer, submit } = proposerWith();
  for (const name of "abc") submit(name);
  expect(bodiesOf(proposer.takeBatch())).toBe("abc");
  expect(proposer.takeBatch()).toBeNull();
});

test("the newest commands that have failed get their late results, once", () => {
  const { proposer } = proposerWith({ waitersMax: 2 });
  const late: number[] = [];
  for (const sequence of [1, 2, 3]) {
    proposer.submit(CommandKind.PUT, Buffer.alloc(1), {
      onResult: () => expect.unreachable(),
      onRefused: () => {},
      onLateResult: () => late.push(sequence),
    });
    proposer.expire(7_000, EtcdErrors.timeoutDueToLeaderFail);
  }
  for (const sequence of [1, 3, 3, 2]) proposer.onResult(77, sequence, RESULT);
  expect(late).toEqual([3, 2]);
});

test("a batch closes at its limit; one larger command still fits alone", () => {
  const { proposer, submit } = proposerWith();
  submit("a", 600);
  submit("b", 600);
  submit("c", 5_000);
  expect([1, 2, 3].map(() => bodiesOf(proposer.takeBatch()))).toEqual(["a", "b", "c"]);
});

test("each command is answered once, and not by another boot's command with its number", () => {
  const { proposer, outcomes, submit } = proposerWith();
  submit("a");
  submit("b");
  proposer.onResult(78, 1, RESULT);
  proposer.onResult(77, 2, RESULT);
  proposer.onResult(77, 2, RESULT);
  expect(outcomes).toEqual(["b at 2"]);
  expect(proposer.pending).toBe(1);
});

test("a returned batch is sent before later ones", () => {
  const { proposer, submit } = proposerWith();
  submit("a");
  const batch = proposer.takeBatch();
  submit("b");
  if (batch !== null) proposer.giveBack(batch);
  expect(bodiesOf(proposer.takeBatch())).toBe("a");
  expect(bodiesOf(proposer.takeBatch())).toBe("b");
});

test.each(["abc", "cba", "bac"])("batches that are returned as %s keep their order", (order) => {
  const { proposer, submit } = proposerWith();
  const batches = new Map<string, ProposalBatch>();
  for (const name of "abc") {
    submit(name);
    batches.set(name, proposer.takeBatch()!);
  }
  submit("d");
  for (const name of order) proposer.giveBack(batches.get(name)!);
  expect([1, 2, 3, 4].map(() => bodiesOf(proposer.takeBatch())).join("")).toBe("abcd");
});

test("a command times out at its deadline", () => {
  const { clock, proposer, outcomes, submit } = proposerWith();
  submit("a");
  clock.advance(4_000);
  submit("b");
  clock.advance(3_000);
  proposer.expire(clock.nowMs(), EtcdErrors.timeout);
  expect(outcomes).toEqual(["a: etcdserver: request timed out"]);
});

test("a batch is awaited until its last command completes or times out", () => {
  const { clock, proposer, submit } = proposerWith();
  submit("a");
  submit("b");
  const batch = proposer.takeBatch()!;
  proposer.onResult(77, 1, RESULT);
  expect(proposer.isAwaited(batch)).toBe(true);
  clock.advance(7_000);
  proposer.expire(clock.nowMs(), EtcdErrors.timeout);
  expect(proposer.isAwaited(batch)).toBe(false);
});

test.each([
  { what: "commands waiting", limits: { waitersMax: 2 }, bytes: 10 },
  { what: "bytes not sent", limits: { unsentBytesMax: 2_050 }, bytes: 900 },
])("urgent commands, such as lease expirations, bypass the limit of $what", ({ limits, bytes }) => {
  const { outcomes, submit, proposer } = proposerWith(limits);
  submit("a", bytes);
  submit("b", bytes);
  const waiter = { onResult: () => {}, onRefused: () => outcomes.push("urgent: refused") };
  proposer.submit(CommandKind.LEASE_EXPIRE, new Uint8Array(bytes), waiter, true);
  expect(outcomes).toEqual([]);
  expect(proposer.pending).toBe(3);
});

test.each([
  { what: "commands waiting", limits: { waitersMax: 2 }, bytes: 10 },
  { what: "bytes not sent", limits: { unsentBytesMax: 2_050 }, bytes: 900 },
])(
  "beyond the limit of $what, commands are refused with too many requests",
  ({ limits, bytes }) => {
    const { outcomes, submit } = proposerWith(limits);
    submit("a", bytes);
    submit("b", bytes);
    submit("c", bytes);
    expect(outcomes).toEqual(["c: etcdserver: too many requests"]);
  },
);

test("sent bytes no longer count toward the limit", () => {
  const { proposer, outcomes, submit } = proposerWith({ unsentBytesMax: 2_050 });
  for (const name of "abcdef") {
    submit(name, 900);
    proposer.takeBatch();
  }
  expect(outcomes).toEqual([]);
});

test("a stopping member rejects all waiters", () => {
  const { proposer, outcomes, submit } = proposerWith();
  submit("a");
  submit("b");
  proposer.close();
  expect(outcomes).toEqual(["a: etcdserver: server stopped", "b: etcdserver: server stopped"]);
  expect(proposer.pending).toBe(0);
});

const waiter = (): ProposalWaiter => ({ onResult: () => {}, onRefused: () => {} });

describe.each(testSeeds(1, 5))("seed %i", (seed) => {
  test("matches a map for any order of results, deadlines and growth", () => {
    printReplayOnFailure(seed);
    const prng = seededPrng(seed);
    const waiting = new WaitingProposals();
    const model = new Map<
      number,
      { readonly waiter: ProposalWaiter; readonly deadlineMs: number }
    >();
    let next = 1;
    for (let at = 0; at < 20_000; at += 1) {
      const nowMs = Math.floor(at / 10);
      if (nextChance(prng, 0.55)) {
        const one = { waiter: waiter(), deadlineMs: nowMs + 300 };
        waiting.add(next, one.waiter, one.deadlineMs);
        model.set(next, one);
        next += 1;
      }
      const sequence = next - nextBelow(prng, Math.min(next, 5_000)) + 2;
      assert.equal(waiting.has(sequence), model.has(sequence));
      assert.equal(waiting.take(sequence), model.get(sequence)?.waiter ?? null);
      model.delete(sequence);
      for (const [expired, one] of model) {
        if (one.deadlineMs > nowMs) break;
        assert.equal(waiting.takeExpired(nowMs), one.waiter);
        model.delete(expired);
      }
      assert.equal(waiting.takeExpired(nowMs), null);
      assert.equal(waiting.count, model.size);
    }
    expect(model.size).toBeGreaterThan(1_024);
  });
});

test("sequences must be consecutive", () => {
  const waiting = new WaitingProposals();
  waiting.add(1, waiter(), 0);
  expect(() => waiting.add(3, waiter(), 0)).toThrow("sequences must be consecutive");
});
