// @module-tag tooling
// @module-tag needs/cpu

import { DeleteRangeRequest, PutRequest } from "@conclave/wire";
import { describe, expect, test } from "vitest";
import { ReferenceModel } from "../../../packages/state-machine/src/testing/reference-model.ts";
import type { Hold, SdkHold } from "../history.ts";
import { bytesOfText } from "../workload/client.ts";
import { takeCoverage } from "./coverage.ts";
import { SESSION } from "./drift.ts";
import { checkLocks, checkSdkHolds } from "./locks.ts";

/** Revisions: "lock/a" comes at 2, "lock/b" at 3, and "lock/a" goes at 4. */
const model = new ReferenceModel();
model.grant(1n, 3);
model.put(PutRequest.create({ key: bytesOfText("lock/a"), lease: 1n }));
model.put(PutRequest.create({ key: bytesOfText("lock/b") }));
model.delete(DeleteRangeRequest.create({ key: bytesOfText("lock/a") }));

const hold = (key: string, revision: number): Hold => ({
  client: `c of ${key}`,
  key,
  revision,
  grantedMs: revision,
});

describe("locks of the server's lock service", () => {
  test("are accepted if granted in queue order, regardless of the order of the responses", () => {
    expect(() => checkLocks([hold("lock/b", 4), hold("lock/a", 3)], model)).not.toThrow();
  });

  test.each<[problem: string, why: string, holds: Hold[]]>([
    ["K1: c of lock/b holds lock/b at 3", "granted to the second", [hold("lock/b", 3)]],
    ["K1: c of lock/a holds lock/a at 4", "granted to a deleted key", [hold("lock/a", 4)]],
    ["K1: c of lock/a holds lock/a at 1", "granted while the queue was empty", [hold("lock/a", 1)]],
    ["K2", "granted to the same key again", [hold("lock/a", 2), hold("lock/a", 3)]],
  ])("%s: %s", (problem, _why, holds) => {
    expect(() => checkLocks(holds, model)).toThrow(problem);
  });
});

const sdkHold = (fence: number, fromMs: number, toMs: number, name = "job"): SdkHold => ({
  client: `c${fence}`,
  name,
  fence,
  fromMs,
  toMs,
});

/** Lease 1 expires at `atMs` after a jump of the clock. */
function checkHolds(
  holds: readonly SdkHold[],
  model: ReferenceModel,
  { atMs = Infinity, jumpMs = 0, jumpAtMs = 0 } = {},
): void {
  const leaseEnds = new Map([[1n, { index: 1, revision: 4, isExpired: true }]]);
  const longestMs = (fromMs: number, toMs: number) =>
    toMs - fromMs + (fromMs <= jumpAtMs && jumpAtMs <= toMs ? jumpMs : 0);
  checkSdkHolds(holds, { model, leaseEnds }, { appliedMs: () => atMs, longestMs });
}

const DRIFT = { atMs: 4, jumpMs: SESSION.margin + 1 };

describe("locks of the SDK", () => {
  test("are accepted if their fences increase and their holders do not overlap", () => {
    const holds = [sdkHold(2, 0, 10), sdkHold(3, 10, 20)];
    expect(() => checkHolds(holds, model)).not.toThrow();
  });

  test("share a fence only between the sections of one client under a retained lock", () => {
    const [first, second] = [{ ...sdkHold(2, 0, 10), mayRetain: true }, sdkHold(2, 10, 20)];
    expect(() => checkHolds([first, second], model)).not.toThrow();
    expect(() => checkHolds([first, { ...second, client: "c9" }], model)).toThrow("K2");
  });

  test("are independent if their names differ", () => {
    const holds = [sdkHold(3, 0, 10), sdkHold(2, 5, 20, "other")];
    expect(() => checkHolds(holds, model)).not.toThrow();
  });

  test("may overlap only after an expiry that drift beyond the margin has caused", () => {
    const holds = [sdkHold(2, 0, 10), sdkHold(3, 5, 20)];
    takeCoverage();
    checkHolds(holds, model, DRIFT);
    expect(takeCoverage().overlap).toEqual({ checked: 1, excused: 1 });
    for (const change of [
      { jumpMs: SESSION.margin - 1 },
      { jumpAtMs: -SESSION.ttl },
      { jumpAtMs: 9 },
      { atMs: 6 },
    ]) {
      expect(() => checkHolds(holds, model, { ...DRIFT, ...change })).toThrow("K6");
    }
  });

  test("must end before their lease expires, even without a successor", () => {
    expect(() => checkHolds([sdkHold(2, 0, 10)], model, { atMs: 9 })).toThrow("K6");
  });

  test("may learn of one grant after their successor, under the same condition", () => {
    const holds = [sdkHold(3, 4, 10), sdkHold(2, 5, 20)];
    expect(() => checkHolds(holds, model, DRIFT)).not.toThrow();
    expect(() => checkHolds(holds, model, { atMs: 4 })).toThrow("K6");
    expect(() => checkHolds(holds, model, { ...DRIFT, atMs: 6 })).toThrow("K2");
    expect(() => checkHolds([sdkHold(2, 0, 0), ...holds], model, DRIFT)).toThrow("K2");
  });

  test("may not start late if their key was never first in the queue, even under clock drift", () => {
    const waited = new ReferenceModel();
    waited.put(PutRequest.create({ key: bytesOfText("lock/holder") }));
    waited.grant(1n, 3);
    waited.put(PutRequest.create({ key: bytesOfText("lock/waiter"), lease: 1n }));
    waited.delete(DeleteRangeRequest.create({ key: bytesOfText("lock/waiter") }));
    waited.delete(DeleteRangeRequest.create({ key: bytesOfText("lock/holder") }));
    waited.put(PutRequest.create({ key: bytesOfText("lock/next") }));
    const holds = [sdkHold(2, 0, 10), sdkHold(6, 10, 20), sdkHold(3, 15, 30)];
    expect(() => checkHolds(holds, waited, DRIFT)).toThrow("K2: job: the fence of c3 is 3");
  });

  test.each<[problem: string, why: string, holds: SdkHold[]]>([
    ["K2: no key was made at 4", "a fence that is a deletion", [sdkHold(4, 0, 10)]],
    ["K2: no key was made at 9", "an unknown fence", [sdkHold(9, 0, 10)]],
    ["K2: job: the fence of c2 is 2", "an older fence", [sdkHold(3, 0, 10), sdkHold(2, 10, 20)]],
    ["K2: job: the fence of c2 is 2", "the same fence", [sdkHold(2, 0, 10), sdkHold(2, 10, 20)]],
    [
      "K6: job: c3 holds from 5 on",
      "two concurrent holders",
      [sdkHold(2, 0, 10), sdkHold(3, 5, 20)],
    ],
  ])("%s: %s", (problem, _why, holds) => {
    expect(() => checkHolds(holds, model)).toThrow(problem);
  });
});
