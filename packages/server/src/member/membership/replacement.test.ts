// @module-tag membership
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { expect, test } from "vitest";
import type { MembershipChanges } from "./membership-changes.ts";
import type { MembershipOutcome, MembershipRequest } from "./membership-rules.ts";
import { replaceMember } from "./replacement.ts";

const PEER_URLS = ["http://10.0.0.3:2380"];
const MEMBER = { name: "m3", peerUrls: PEER_URLS, clientUrls: [], isLearner: false };

/** Asks a leader to replace member 3n, which may or may not be active. */
function asked({ isLeading = true, isHeard = (): boolean => false } = {}) {
  const clock = new VirtualClock();
  const requests: MembershipRequest[] = [];
  const answers: MembershipOutcome[] = [];
  const submit: MembershipChanges["submit"] = (request, waiter) => {
    requests.push(request);
    waiter.onChanged({ id: request.type === "add" ? 4n : 3n, index: requests.length });
  };
  const raft = {
    get progress() {
      const log = { match: 0, next: 1, snapshotIndex: 0, takenBack: 0, isReachable: true };
      return [{ id: 3n, ...log, state: "probe", isActive: isHeard() } as const];
    },
  };
  const members = () => new Map([[3n, MEMBER]]);
  replaceMember(
    { clusterId: 1n, id: 3n, peerUrls: PEER_URLS },
    {
      clock,
      electionTimeoutMs: 1_000,
      members,
      consensus: { isLeading, raft },
      changes: { submit },
    },
    (outcome) => answers.push(outcome),
  );
  clock.advance(1_000);
  return { requests, answers };
}

test("a member that lost its data is removed, and a new one is added at its address", () => {
  const { requests, answers } = asked();
  expect(requests).toEqual([
    { type: "remove", id: 3n },
    { type: "add", peerUrls: PEER_URLS, isLearner: false },
  ]);
  expect(answers).toEqual([{ kind: "changed", id: 4n, index: 2 }]);
});

test("a running member is not replaced, even if the leader has just reset its activity flags", () => {
  let looks = 0;
  const { requests, answers } = asked({ isHeard: () => looks++ > 0 });
  expect(requests).toEqual([]);
  expect(answers).toMatchObject([
    { kind: "refused", error: { message: expect.stringContaining("3 is still running") } },
  ]);
});

test("a member that is not the leader reports that, and changes nothing", () => {
  expect(asked({ isLeading: false })).toEqual({ requests: [], answers: [{ kind: "not-leading" }] });
});
