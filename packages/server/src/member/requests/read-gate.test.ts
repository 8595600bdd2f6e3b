// @module-tag consensus
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { expect, test } from "vitest";
import { ReadGate } from "./read-gate.ts";

function gateWith(waitersMax = 100) {
  const clock = new VirtualClock();
  /** The read ids that were passed to the core. */
  const asked: number[] = [];
  const gate = new ReadGate({
    clock,
    limits: { waitersMax, timeoutMs: 7_000, retryMs: 1_000 },
    askRaft: (readId) => asked.push(readId),
  });
  const outcomes: string[] = [];
  const submit = (name: string): void => {
    gate.submit({
      onReadable: () => outcomes.push(name),
      onRefused: ({ message }) => outcomes.push(`${name}: ${message}`),
    });
  };
  const tick = (byMs: number): void => {
    clock.advance(byMs);
    gate.onTick(clock.nowMs(), EtcdErrors.timeout);
  };
  return { gate, asked, outcomes, submit, tick };
}

// Thesis 6.4: one round of heartbeats proves leadership for every read that came before it.
test("all reads of a turn share one round", () => {
  const { gate, asked, outcomes, submit } = gateWith();
  submit("a");
  submit("b");
  gate.ask();
  expect(asked).toEqual([1]);
  gate.onConfirmed(1, 10);
  gate.serve(10);
  expect(outcomes).toEqual(["a", "b"]);
});

test("a read that the unapplied entries cannot affect waits only for its confirmation", () => {
  const { gate, outcomes, submit } = gateWith();
  submit("a");
  gate.submit({
    onReadable: () => outcomes.push("renewal"),
    onRefused: () => outcomes.push("refused"),
    isUnaffectedUpTo: (index) => index === 10,
  });
  gate.ask();
  gate.serve(5);
  expect(outcomes).toEqual([]);
  gate.onConfirmed(1, 10);
  gate.serve(5);
  expect([outcomes, gate.pending]).toEqual([["renewal"], 1]);
  gate.serve(10);
  expect([outcomes, gate.pending]).toEqual([["renewal", "a"], 0]);
});

test("a read is served only once the index of its round is applied", () => {
  const { gate, outcomes, submit } = gateWith();
  submit("a");
  gate.ask();
  gate.onConfirmed(1, 10);
  gate.serve(9);
  expect(outcomes).toEqual([]);
  gate.serve(10);
  expect(outcomes).toEqual(["a"]);
});

test("a read that arrives after a round has started is not part of it", () => {
  const { gate, asked, outcomes, submit } = gateWith();
  submit("a");
  gate.ask();
  submit("b");
  gate.onConfirmed(1, 5);
  gate.serve(5);
  expect(outcomes).toEqual(["a"]);
  gate.ask();
  expect(asked).toEqual([1, 2]);
});

// etcd 20418: a retry reused the id, so that acknowledgements of the first request confirmed the second.
test.each([1, 2])(
  "a retry has a new id, and request %i serves only the reads before it",
  (first) => {
    const { gate, asked, outcomes, submit, tick } = gateWith();
    submit("a");
    gate.ask();
    tick(1_000);
    expect(asked).toEqual([1, 2]);
    submit("b");
    gate.ask();
    for (const readId of [first, 3 - first]) {
      gate.onConfirmed(readId, 3);
      gate.serve(100);
      expect(outcomes).toEqual(["a"]);
    }
  },
);

test("a refused round is retried at the next tick", () => {
  const { gate, asked, submit, tick } = gateWith();
  submit("a");
  gate.ask();
  gate.onRefused(1);
  tick(10);
  expect(asked).toEqual([1, 2]);
});

test("a read times out at its deadline, confirmed or not", () => {
  const { gate, outcomes, submit, tick } = gateWith();
  submit("a");
  gate.ask();
  gate.onConfirmed(1, 10);
  submit("b");
  gate.ask();
  for (let passedMs = 0; passedMs < 7_000; passedMs += 500) tick(500);
  expect(outcomes.sort()).toEqual([
    "a: etcdserver: request timed out",
    "b: etcdserver: request timed out",
  ]);
  expect(gate.pending).toBe(0);
});

test("beyond the limit, reads are refused with too many requests", () => {
  const { outcomes, submit } = gateWith(2);
  for (const name of "abc") submit(name);
  expect(outcomes).toEqual(["c: etcdserver: too many requests"]);
});

test("a stopping member rejects new, unconfirmed and confirmed reads", () => {
  const { gate, outcomes, submit } = gateWith();
  submit("a");
  gate.ask();
  gate.onConfirmed(1, 10);
  submit("b");
  gate.ask();
  submit("c");
  gate.close();
  const stopped = (name: string) => `${name}: etcdserver: server stopped`;
  expect(outcomes.sort()).toEqual(["a", "b", "c"].map(stopped));
  expect(gate.pending).toBe(0);
});

test("lease renewals bypass the limit", () => {
  const { gate, outcomes, submit } = gateWith(1);
  submit("a");
  const waiter = {
    onReadable: () => outcomes.push("urgent"),
    onRefused: () => outcomes.push("urgent: refused"),
  };
  gate.submit(waiter, true);
  gate.ask();
  gate.onConfirmed(1, 1);
  gate.serve(1);
  expect(outcomes).toEqual(["a", "urgent"]);
});
