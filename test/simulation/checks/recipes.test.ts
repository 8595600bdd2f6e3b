// @module-tag tooling
// @module-tag needs/cpu

import { PutRequest } from "@conclave/wire";
import { expect, test } from "vitest";
import { ReferenceModel } from "../../../packages/state-machine/src/testing/reference-model.ts";
import { type BarrierCall, RecipeHistory } from "../recipe-history.ts";
import { ACCOUNTS, BARRIER, checkRecipes, LAST_TRANSFER, PARTIES } from "./recipes.ts";

const ALL_ALONG = { startRevision: 1, endRevision: Infinity };

function emptyRun() {
  const [model, history] = [new ReferenceModel(), new RecipeHistory()];
  for (const lease of [1n, 2n, 3n]) model.grant(lease, 60);
  const put = (key: string, value: string, lease = 0n): void => {
    model.put(PutRequest.create({ key: Buffer.from(key), value: Buffer.from(value), lease }));
  };
  // The leases expire, but only after everything that is checked.
  const leaseEnds = new Map(
    [1n, 2n, 3n].map((id) => [id, { index: 9, revision: 99, isExpired: true }]),
  );
  const times = { appliedMs: () => 1_000, longestMs: () => Infinity };
  return {
    model,
    history,
    put,
    check: () => checkRecipes(history, { model, leaseEnds }, times),
  };
}

test.each<[string, Partial<BarrierCall>]>([
  ["B1: generation 1 tripped with only", { party: "b" }],
  ["B2: generation 1 counted a party", { outcome: "not-applied", generation: 0 }],
  ["B1: generation 1 tripped with only", { outcome: "unknown", generation: 0, startRevision: 5 }],
  ["B2: 2 parties were last", { isLast: true }],
  ["B3: party a left", { leftMs: 5 }],
])("a wrong barrier is reported as %s", (message, change) => {
  const { model, history, put, check } = emptyRun();
  for (const [at, party] of PARTIES.entries()) {
    const lease = BigInt(at + 1);
    put(`${BARRIER}/${party}`, "", lease);
    const passed = { outcome: "applied", generation: 1, insideMs: 10 * at, leftMs: 30 } as const;
    history.barrierCalls.push({ party, lease, ...ALL_ALONG, isLast: at === 2, ...passed });
  }
  put(
    `${BARRIER}/rounds`,
    JSON.stringify([{ generation: 1, upTo: model.revision, tripped: true }]),
  );
  check();
  Object.assign(history.barrierCalls[0]!, change);
  expect(check).toThrow(message);
});

test("a surplus party is not counted because it shares the lease of the others", () => {
  const { model, history, put, check } = emptyRun();
  const common = { lease: 1n, ...ALL_ALONG, isLast: false, insideMs: 0, leftMs: Infinity };
  for (const party of PARTIES) {
    put(`${BARRIER}/by:${party}:1`, "", 1n);
    history.barrierCalls.push({ ...common, party, outcome: "applied", generation: 1 });
  }
  const round = { generation: 1, upTo: model.revision, tripped: true };
  put(`${BARRIER}/by:late:1`, "", 1n);
  put(`${BARRIER}/rounds`, JSON.stringify([round]));
  const late: BarrierCall = { ...common, party: "late", outcome: "not-applied", generation: 0 };
  history.barrierCalls.push(late);
  check();
  Object.assign(late, { outcome: "applied", generation: 1 });
  expect(check).toThrow("B2: party late passed generation 1, which did not count it");
});

test("a call that ended in an earlier round does not excuse a wrong outcome", () => {
  const { model, history, put, check } = emptyRun();
  const endRound = (generation: number, tripped: boolean): void =>
    put(`${BARRIER}/rounds`, JSON.stringify([{ generation, upTo: model.revision, tripped }]));
  const common = { lease: 1n, ...ALL_ALONG, isLast: false, insideMs: 0, leftMs: Infinity };
  put(`${BARRIER}/by:a:0`, "", 1n);
  const earlier: BarrierCall = { ...common, party: "a", outcome: "unknown", generation: 0 };
  earlier.endRevision = model.revision;
  endRound(1, false);
  for (const party of PARTIES) {
    put(`${BARRIER}/by:${party}:1`, "", 1n);
    history.barrierCalls.push({ ...common, party, outcome: "applied", generation: 2 });
  }
  endRound(2, true);
  history.barrierCalls.push(earlier);
  check();
  Object.assign(history.barrierCalls[0]!, { outcome: "not-applied", generation: 0 });
  expect(check).toThrow("B2: generation 2 counted a party");
});

test("a transfer that changes the total is reported", () => {
  const { put, check } = emptyRun();
  put(`${ACCOUNTS}0`, "5");
  put(LAST_TRANSFER, "t");
  expect(check).toThrow("T1");
});
