// @module-tag tooling
// @module-tag needs/cpu

import { DeleteRangeRequest, PutRequest } from "@conclave/wire";
import { expect, test } from "vitest";
import { ReferenceModel } from "../../../packages/state-machine/src/testing/reference-model.ts";
import { bytesOfText } from "../workload/client.ts";
import { firstInQueue } from "./queue.ts";

/** Revisions: B stands at 2, A at 3, B is written again at 4 and goes at 5. Another queue begins before it. */
const model = new ReferenceModel();
const put = (key: string) => model.put(PutRequest.create({ key: bytesOfText(key) }));
put("lock/b");
put("lock/a");
put("lock/b");
model.delete(DeleteRangeRequest.create({ key: bytesOfText("lock/b") }));

test("the head of a queue is the earliest arrival, regardless of key order and later updates", () => {
  expect(firstInQueue(model, "lock/", 2)?.key).toBe("lock/b");
  expect(firstInQueue(model, "lock/", 4)?.key).toBe("lock/b");
});

test("a deleted key is no longer the head of its queue", () => {
  expect(firstInQueue(model, "lock/", 5)?.key).toBe("lock/a");
});

test("a queue has no head when it is empty, or before its first key", () => {
  expect(firstInQueue(model, "lock/", 1)).toBeNull();
  expect(firstInQueue(model, "other/", 5)).toBeNull();
});
