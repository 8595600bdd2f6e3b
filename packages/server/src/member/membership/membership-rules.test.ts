// @module-tag membership
// @module-tag needs/node

import type { ClusterMember } from "@conclave/state-machine";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { describe, expect, test } from "vitest";
import {
  awaitsVote,
  HEALTH_INTERVAL_MS,
  type MembershipView,
  refusalOf,
} from "./membership-rules.ts";

const NOW_MS = 100_000;
const SELF = 1n;

interface Told {
  readonly started?: boolean;
  readonly learner?: boolean;
  /** A new voter that has not caught up yet. */
  readonly voteless?: boolean;
  /** How long it has been connected; null if it is not. */
  readonly connectedMs?: number | null;
}

/** A cluster as its leader sees it: members 1, 2, …, of which the first is the leader. */
function view(told: readonly Told[], isStrict = true): MembershipView {
  const members = told.map(({ started = true, learner = false }, at): [bigint, ClusterMember] => [
    BigInt(at + 1),
    {
      name: started ? `m${at + 1}` : "",
      peerUrls: [`http://m${at + 1}:2380`],
      clientUrls: [],
      isLearner: learner,
    },
  ]);
  return {
    self: SELF,
    members: new Map(members),
    nowMs: NOW_MS,
    connectedSinceMs: (id) => {
      const { connectedMs = HEALTH_INTERVAL_MS } = told[Number(id) - 1] ?? { connectedMs: null };
      return connectedMs === null ? null : NOW_MS - connectedMs;
    },
    voters: told.flatMap(({ learner = false, voteless = false }, at) =>
      learner || voteless ? [] : [BigInt(at + 1)],
    ),
    isStrict,
    learnersMax: 1,
  };
}

const up: Told = {};
const down: Told = { connectedMs: null };
const fresh: Told = { connectedMs: HEALTH_INTERVAL_MS - 1 };
const unstarted: Told = { started: false, voteless: true, connectedMs: null };
const behind: Told = { started: false, voteless: true };
const learner: Told = { learner: true };
const add = (isLearner = false, url = "http://new:2380") =>
  ({ type: "add", peerUrls: [url], isLearner }) as const;
const remove = (id: bigint) => ({ type: "remove", id }) as const;
const promote = (id: bigint) => ({ type: "promote", id }) as const;

describe("an addition", () => {
  test.each([
    { why: "one member may always grow to two", told: [up], error: null },
    { why: "a healthy cluster may grow", told: [up, up, up], error: null },
    { why: "one of three may be down", told: [up, up, down], error: null },
    {
      why: "two of three down are no quorum",
      told: [up, down, down],
      error: EtcdErrors.unhealthy,
    },
    {
      why: "a member that just connected does not count as healthy",
      told: [up, fresh],
      error: EtcdErrors.unhealthy,
    },
    {
      why: "with an unstarted member, the started ones would not be a quorum",
      told: [up, unstarted],
      error: EtcdErrors.notEnoughStartedMembers,
    },
  ])("$why", ({ told, error }) => {
    expect(refusalOf(add(), view(told))).toBe(error);
    // Unless strict checks are off.
    expect(refusalOf(add(), view(told, false))).toBeNull();
  });

  test("of a learner cannot lose the quorum, but only one learner is allowed", () => {
    expect(refusalOf(add(true), view([up, down, down]))).toBeNull();
    expect(refusalOf(add(true), view([up, learner]))).toBe(EtcdErrors.tooManyLearners);
    expect(refusalOf(add(false), view([up, learner]))).toBeNull();
  });

  test.each(["", "m4:2380", "unix://m4:2380", "http://m4", "http://m4:2380/path", "http://m4:0"])(
    "with the peer URL %j is refused",
    (url) => expect(refusalOf(add(false, url), view([up]))).toBe(EtcdErrors.memberBadUrls),
  );

  test("without a URL, or with one that is in use, is refused", () => {
    const none = { type: "add", peerUrls: [], isLearner: false } as const;
    expect(refusalOf(none, view([up]))).toBe(EtcdErrors.memberBadUrls);
    const taken = add(false, "http://m2:2380");
    expect(refusalOf(taken, view([up, up]))).toBe(EtcdErrors.peerUrlExists);
  });
});

describe("a removal", () => {
  test.each([
    { why: "a healthy cluster may shrink", told: [up, up, up], id: 2n, error: null },
    { why: "the leader may be removed", told: [up, up, up], id: 1n, error: null },
    {
      why: "a member that is down does not contribute to the quorum",
      told: [up, up, down],
      id: 3n,
      error: null,
    },
    {
      why: "a running member is needed if one of the other two is down",
      told: [up, up, down],
      id: 2n,
      error: EtcdErrors.unhealthy,
    },
    {
      why: "the rest must have started",
      told: [up, up, unstarted],
      id: 2n,
      error: EtcdErrors.notEnoughStartedMembers,
    },
    { why: "a learner may always be removed", told: [up, learner], id: 2n, error: null },
    { why: "an unstarted member may be removed", told: [up, unstarted], id: 2n, error: null },
  ])("$why", ({ told, id, error }) => {
    expect(refusalOf(remove(id), view(told))).toBe(error);
    expect(refusalOf(remove(id), view(told, false))).toBeNull();
  });

  test("of the last voter is refused even without strict checks, and so is that of an unknown member", () => {
    const alone = view([up, learner], false);
    expect(refusalOf(remove(1n), alone)).toBe(EtcdErrors.notEnoughStartedMembers);
    expect(refusalOf(remove(9n), alone)).toBe(EtcdErrors.memberNotFound);
  });
});

// Three listed members should tolerate one failure, but do not while one of them has no vote.
describe("a removal waits for the promotion of a new member", () => {
  test.each([
    { why: "that is catching up", told: [up, up, up, behind], id: 2n, awaits: true },
    { why: "that starts in a moment", told: [up, up, up, unstarted], id: 2n, awaits: true },
    { why: "unless it votes already", told: [up, up, up, up], id: 2n, awaits: false },
    {
      why: "unless it is the one being removed",
      told: [up, up, up, behind],
      id: 4n,
      awaits: false,
    },
    {
      why: "unless the member being removed is down",
      told: [up, down, up, behind],
      id: 2n,
      awaits: false,
    },
    {
      why: "unless the others tolerate as many failures without it",
      told: [up, up, up, up, behind],
      id: 2n,
      awaits: false,
    },
  ])("$why", ({ told, id, awaits }) => {
    expect(awaitsVote(remove(id), view(told))).toBe(awaits);
    expect(awaitsVote(remove(id), view(told, false))).toBe(false);
  });
});

test("an update requires an existing member, and URLs that no other member uses", () => {
  const update = (id: bigint, url: string) => ({ type: "update", id, peerUrls: [url] }) as const;
  const cluster = view([up, down, down]);
  expect(refusalOf(update(2n, "http://elsewhere:2380"), cluster)).toBeNull();
  expect(refusalOf(update(2n, "http://m2:2380"), cluster)).toBeNull();
  expect(refusalOf(update(2n, "http://m3:2380"), cluster)).toBe(EtcdErrors.peerUrlExists);
  expect(refusalOf(update(2n, "m2"), cluster)).toBe(EtcdErrors.memberBadUrls);
  expect(refusalOf(update(9n, "http://m9:2380"), cluster)).toBe(EtcdErrors.memberNotFound);
});

test("a promotion requires a learner, and enough started voters", () => {
  expect(refusalOf(promote(2n), view([up, learner]))).toBeNull();
  expect(refusalOf(promote(1n), view([up, learner]))).toBe(EtcdErrors.memberNotLearner);
  expect(refusalOf(promote(9n), view([up, learner]))).toBe(EtcdErrors.memberNotFound);
  const few = [up, unstarted, unstarted, unstarted, learner];
  expect(refusalOf(promote(5n), view(few))).toBe(EtcdErrors.notEnoughStartedMembers);
});
