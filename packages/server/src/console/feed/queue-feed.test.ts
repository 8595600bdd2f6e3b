// @module-tag jobs
// @module-tag console
// @module-tag needs/node

import { expect, test } from "vitest";
import { Member } from "../../../../state-machine/src/testing/member.ts";
import { viewedMachine } from "../../testing/viewed-machine.ts";
import { IDLE_CHECK_MS, IDLE_MS } from "./idle.ts";
import { QueueFeed } from "./queue-feed.ts";

/** A feed that has read a lock with a holder and a waiter. */
function usedFeed() {
  const member = new Member();
  for (const lease of [10n, 11n]) {
    member.grant(lease);
    member.put(`lock/${lease.toString(16)}`, "", { lease });
  }
  const { view, clock } = viewedMachine(member.machine);
  const feed = new QueueFeed(view);
  feed.use();
  clock.advance(10);
  const counts = () => ({ queues: feed.queues.size, shared: feed.shared.size });
  expect(counts()).toEqual({ queues: 1, shared: 1 });
  return { member, clock, feed, counts };
}

test("an entry leaves its queue when its lease ends, and when it is put without a lease", () => {
  const { member, counts } = usedFeed();
  member.revoke(10n);
  expect(counts()).toEqual({ queues: 1, shared: 0 });
  member.put("lock/b");
  expect(counts()).toEqual({ queues: 0, shared: 0 });
});

test("the feed scans again after the state is replaced", () => {
  const { member, clock, feed, counts } = usedFeed();
  const { member: ahead } = usedFeed();
  ahead.delete("lock/a");
  member.machine.reset();
  member.store.clear();
  for (const [key, value] of ahead.store.entries()) member.store.put(key, value);
  member.load();
  feed.use();
  clock.advance(10);
  expect(counts()).toEqual({ queues: 1, shared: 0 });
});

test("the feed stops observing changes when it is idle", () => {
  const { member, clock, counts } = usedFeed();
  clock.advance(IDLE_MS + IDLE_CHECK_MS);
  member.put("other/a", "", { lease: 10n });
  expect(counts()).toEqual({ queues: 0, shared: 0 });
});

test("a candidate with a priority, or with a resumed term, is in the queue of its election", () => {
  const { member, feed } = usedFeed();
  member.put("billing/0042a-0123456789abcdefc", "ada", { lease: 10n });
  member.put("billing/0042b-0123456789abcdefc", "resumed", { lease: 10n });
  member.put("billing/c-0123456789abcdef", "a lock on another lease", { lease: 10n });
  member.put("billing/b-0123456789abcdefc", "bob", { lease: 11n });
  const queue = [...feed.shared].find(({ name }) => name === "billing");
  expect(queue?.isElection).toBe(true);
  expect(queue?.entries.map(({ kv }) => kv.text)).toEqual(["ada", "resumed", "bob"]);
});

test("a timed lock stays in its queue on any lease", () => {
  const { member, counts } = usedFeed();
  for (const lease of [10n, 11n]) {
    member.put("export/0-0123456789abcdeft", "", { lease });
    expect(counts().queues).toBe(2);
  }
});
