// @module-tag tooling
// @module-tag needs/cpu

import { PutRequest } from "@conclave/wire";
import { expect, test } from "vitest";
import { ReferenceModel } from "../../../packages/state-machine/src/testing/reference-model.ts";
import { bytesOfText } from "../workload/client.ts";
import { checkOutcomes, type SdkCall } from "./outcomes.ts";

const model = new ReferenceModel();
const rewrites = ["<back>", "<same>", "<same>", "<back>"];
for (const value of ["<once>", "<twice>", '{"meta":"<twice>"}', ...rewrites, "<last>"]) {
  model.put(PutRequest.create({ key: bytesOfText("key"), value: bytesOfText(value) }));
}

type Row = [id: string, effect: SdkCall["effect"], outcome: SdkCall["outcome"], runs: number];

const checking =
  (...[id, effect, outcome, callbackRuns]: Row) =>
  (): void =>
    checkOutcomes([{ id, method: "call", effect, outcome, callbackRuns }], model);

test.each<Row>([
  ["<once>", "write", "applied", 0],
  ["<once>", "write", "unknown", 0],
  ["<never>", "write", "unknown", 0],
  ["<never>", "write", "not-applied", 0],
  ["<twice>", "writes", "applied", 0],
  ["<same>", "value", "applied", 0],
  ["<once>", "key", "not-applied", 0],
  ["<never>", "callbacks", "applied", 2],
])("%s (%s) may be reported as %s after %i callback runs", (...row) => {
  expect(checking(...row)).not.toThrow();
});

test.each<[string, ...Row]>([
  ["O2", "<once>", "write", "not-applied", 0],
  ["O2", "<never>", "write", "applied", 0],
  ["O2", "<last>", "key", "not-applied", 0],
  ["O2", "<never>", "callback", "not-applied", 1],
  ["O1", "<twice>", "write", "unknown", 0],
  ["O1", "<same>", "write", "applied", 0],
  ["O1", "<back>", "value", "applied", 0],
  ["O2", "<same>", "value", "not-applied", 0],
  ["O1", "<never>", "callback", "applied", 2],
])("%s: %s (%s) is reported as %s after %i callback runs", (problem, ...row) => {
  expect(checking(...row)).toThrow(problem);
});
