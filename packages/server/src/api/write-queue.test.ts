// @module-tag limits
// @module-tag needs/node

import { type ByteString, VirtualClock } from "@conclave/base";
import {
  CommandBatch,
  CommandKind,
  type CommandResult,
  MemoryStateStore,
  StateMachine,
} from "@conclave/state-machine";
import {
  DeleteRangeRequest,
  DeleteRangeRequestView,
  PutRequest,
  PutRequestView,
  TxnRequest,
  TxnRequestView,
} from "@conclave/wire";
import { expect, test } from "vitest";
import {
  DEFAULT_PROPOSER_LIMITS,
  type ProposalWaiter,
  Proposer,
} from "../member/requests/proposer.ts";
import { DELETE_RANGE, PUT, TXN, WriteQueue } from "./write-queue.ts";

const CALL = { cancelled: false, user: "" as ByteString };

/** The cost of a delete is its key, read as a number. */
function fixture(denial: string | null = null) {
  const proposed: ProposalWaiter[] = [];
  const deferred: (() => void)[] = [];
  const refusals: string[] = [];
  const loaded: (() => void)[] = [];
  const limits = { ...DEFAULT_PROPOSER_LIMITS, timeoutMs: 7_000 };
  const proposer = new Proposer({ origin: 1, limits, clock: new VirtualClock() });
  const machine = {
    costs: {
      ofPut: () => 0,
      ofTxn: () => 0,
      copiedBytesOf: () => 0,
      ofDelete: ({ key }: DeleteRangeRequest) => Number(Buffer.from(key)),
    },
    isLoaded: true,
    users: { refusal: () => denial },
  };
  const queue = new WriteQueue({
    machine: machine as unknown as StateMachine,
    consensus: {
      propose(kind, body, waiter) {
        proposed.push(waiter);
        proposer.submit(kind, body, waiter);
      },
      endEntry: () => proposer.endBatch(),
    },
    whenLoaded: (callback) => loaded.push(callback),
    costMax: 50_000,
    copiedBytesMax: 2 ** 24,
    defer: (callback) => deferred.push(callback),
  });
  const submit = (cost: number, rangeEnd = new Uint8Array(1)) => {
    const call = { cancelled: false, user: "" as ByteString };
    const body = DeleteRangeRequest.encode({ key: Buffer.from(`${cost}`), rangeEnd });
    queue.propose(DELETE_RANGE, call, DeleteRangeRequestView.decode(body), body, {
      onResult: () => {},
      onRefused: ({ message }) => refusals.push(message),
    });
    return call;
  };
  const endTurn = (): void => {
    for (const callback of deferred.splice(0)) callback();
  };
  return { queue, machine, loaded, proposer, proposed, refusals, submit, endTurn };
}

test("costly writes wait for each other, cheap ones do not, and cancelled ones are dropped", () => {
  const { proposed, refusals, submit, endTurn } = fixture();
  submit(30_000);
  submit(30_000).cancelled = true;
  submit(30_000);
  submit(30_000);
  submit(1);
  expect(proposed).toHaveLength(2);
  proposed[0]!.onResult({} as CommandResult);
  endTurn();
  expect(proposed).toHaveLength(3);
  expect(refusals).toEqual(["etcdserver: request canceled"]);
  proposed[2]!.onRefused({ code: 14, message: "timeout" });
  endTurn();
  expect(proposed).toHaveLength(4);
});

test("a member that is loading a snapshot counts the keys of a range once it has them", () => {
  const store = new MemoryStateStore();
  const machine = new StateMachine({ store });
  machine.finishLoad();
  const batch = new CommandBatch(1 << 20, 1 << 10);
  for (const key of ["k1", "k2", "k3"])
    batch.append(CommandKind.PUT, 1, 1, PutRequest.encode({ key: Buffer.from(key) }));
  machine.apply({ index: 1, term: 1, data: batch.take() }, { onResult: () => {} });
  store.seal();
  const loaded: (() => void)[] = [];
  const outcomes: string[] = [];
  const queue = new WriteQueue({
    machine,
    consensus: { propose: () => outcomes.push("proposed"), endEntry() {} },
    whenLoaded: (callback) => loaded.push(callback),
    costMax: 2,
    copiedBytesMax: Number.POSITIVE_INFINITY,
    defer: () => {},
  });
  machine.reset();
  for (const rangeEnd of ["l", "k3", ""]) {
    const body = DeleteRangeRequest.encode({
      key: Buffer.from("k1"),
      rangeEnd: Buffer.from(rangeEnd),
    });
    const call = { cancelled: false, user: "" as ByteString };
    queue.propose(DELETE_RANGE, call, DeleteRangeRequestView.decode(body), body, {
      onResult: () => {},
      onRefused: ({ message }) => outcomes.push(message),
    });
  }
  expect(outcomes.splice(0)).toEqual(["proposed"]);
  for (const [key, value] of store.entries()) machine.load(key, value);
  machine.finishLoad();
  for (const callback of loaded) callback();
  expect(outcomes).toEqual([expect.stringContaining("--max-request-keys"), "proposed"]);
});

test("puts with ignore_value keep their order, and few share an entry because their values may still grow", () => {
  const { queue, proposer, proposed } = fixture();
  const submitted = Array.from({ length: 100 }, (_, at) => {
    const body = PutRequest.encode({ key: Buffer.from("key"), ignoreValue: at % 2 === 1 });
    const waiter: ProposalWaiter = { onResult() {}, onRefused() {} };
    queue.propose(PUT, CALL, PutRequestView.decode(body), body, waiter);
    return waiter;
  });
  expect(proposed.map((waiter) => submitted.indexOf(waiter))).toEqual([...submitted.keys()]);
  expect([1, 2, 3].map(() => proposer.takeBatch()?.last)).toEqual([40, 80, 100]);
});

test("a put with ignore_value does not wait for large writes", () => {
  const { queue, proposed, submit } = fixture();
  submit(30_000);
  submit(30_000);
  const body = PutRequest.encode({ key: Buffer.from("key"), ignoreValue: true });
  queue.propose(PUT, CALL, PutRequestView.decode(body), body, { onResult() {}, onRefused() {} });
  expect(proposed).toHaveLength(2);
});

test("a transaction with many copies waits until a member that is loading a snapshot knows their size", () => {
  const { queue, machine, loaded, proposed, refusals } = fixture();
  const copy = { requestPut: { key: Buffer.from("key"), ignoreValue: true } };
  machine.isLoaded = false;
  for (const length of [21, 20]) {
    const body = TxnRequest.encode({ success: Array.from({ length }, () => copy) });
    queue.propose(TXN, CALL, TxnRequestView.decode(body), body, {
      onResult() {},
      onRefused: ({ message }) => refusals.push(message),
    });
  }
  expect(proposed).toHaveLength(1);
  machine.isLoaded = true;
  machine.costs.copiedBytesOf = () => 2 ** 30;
  for (const callback of loaded) callback();
  expect(refusals).toEqual([expect.stringContaining("copies with ignore_value")]);
});

test("a full queue refuses further costly writes", () => {
  const { refusals, submit } = fixture();
  for (let count = 0; count < 66; count += 1) submit(30_000, new Uint8Array(2 ** 20 - 100));
  expect(refusals).toEqual(["etcdserver: too many requests"]);
});

test.each([
  [null, /--max-request-keys \(50000\)/],
  ["permissionDenied", /permission denied/],
])(
  "a write over the limit is not proposed, and only a user with access to its keys learns why (%s)",
  (denial, text) => {
    const { proposed, refusals, submit } = fixture(denial);
    submit(50_001);
    expect(proposed).toEqual([]);
    expect(refusals).toEqual([expect.stringMatching(text)]);
  },
);
