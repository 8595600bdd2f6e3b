// @module-tag watch
// @module-tag needs/node

import { nextBelow, nextChance, seededPrng } from "@conclave/base";
import { testSeeds } from "@conclave/base/testing";
import { describe, expect, test } from "vitest";
import { Member, type TestStream, text } from "../testing/member.ts";
import { HELD_BYTES_MAX, HELD_PREVIOUS_BYTES_MAX } from "./held-changes.ts";
import { GROUP_WATCHERS_MIN } from "./watch-hub.ts";

/** A member with a watcher group watching `[a, c)` that has received revision 2, so later changes are held. */
function busyGroup(watchers = GROUP_WATCHERS_MIN) {
  const member = new Member({ watch: { onGroupNotified: () => true } });
  const [others, observed] = [member.openStream(), member.openStream()];
  for (let count = 1; count < watchers; count += 1) others.create("a", "c");
  observed.create("a", "c", { prevKv: true, progressNotify: true });
  member.put("a", "2");
  observed.take();
  return { member, hub: member.machine.watchHub, others, observed };
}

describe("changes for a busy watcher group", () => {
  test("are held, and sent in one response when the watcher group is released", () => {
    const { member, hub, observed } = busyGroup();
    member.put("a", "3");
    member.put("b", "4");
    expect(observed.story()).toEqual([]);
    hub.releaseGroups();
    expect(observed.story()).toEqual(["#0 @4 [3 a=3 was 2] [4 b=4]"]);
  });

  test("are not held with one watcher fewer", () => {
    const { member, observed } = busyGroup(GROUP_WATCHERS_MIN - 1);
    member.put("b", "3");
    expect(observed.story()).toEqual(["#0 @3 [3 b=3]"]);
  });

  test("reach a watcher of another range at once", () => {
    const { member } = busyGroup();
    const lone = member.openStream();
    lone.create("b");
    member.put("b", "3");
    expect(lone.story()).toEqual(["#0 @2 created", "#0 @3 [3 b=3]"]);
  });

  test("are not overtaken when the rest of the group has left", () => {
    const { member, hub, others, observed } = busyGroup();
    member.put("b", "3");
    others.stream.close();
    member.put("b", "4");
    hub.releaseGroups();
    expect(observed.story()).toEqual(["#0 @4 [3 b=3] [4 b=4 was 3]"]);
  });

  test("are sent once to a watcher that caught up, or began, while they were held", () => {
    const { member, hub } = busyGroup();
    member.put("b", "3");
    const late = member.openStream();
    late.create("a", "c", { startRevision: 2 });
    late.create("a", "c");
    expect(late.story()).toEqual(["#0 @3 created", "#1 @3 created", "#0 @3 [2 a=2] [3 b=3]"]);
    member.put("b", "4");
    hub.releaseGroups();
    expect(late.story().sort()).toEqual(["#0 @4 [4 b=4]", "#1 @4 [4 b=4]"]);
  });

  test("are sent before the response to a progress request", () => {
    const { member, observed } = busyGroup();
    member.put("b", "3");
    observed.stream.requestProgress();
    expect(observed.story()).toEqual(["#0 @3 [3 b=3]", "#-1 @3"]);
  });

  test("are sent instead of a periodic progress notification", () => {
    const { member, hub, observed } = busyGroup();
    hub.notifyProgress();
    member.put("b", "3");
    hub.notifyProgress();
    expect(observed.story()).toEqual(["#0 @3 [3 b=3]"]);
  });

  test("are sent before a compaction, which cancels no watch", () => {
    const { member, observed } = busyGroup();
    member.put("a", "3");
    member.put("a", "4");
    member.compact(4);
    member.sweep();
    expect(observed.story()).toEqual(["#0 @4 [3 a=3 was 2] [4 a=4 was 3]"]);
  });

  test("overfill a stream that has room rather than lose its watchers to a compaction", () => {
    const { member } = busyGroup();
    const [roomy, full] = [member.openStream(3), member.openStream(1)];
    for (const stream of [roomy, roomy, full]) stream.create("a", "c");
    for (const stream of [roomy, full]) stream.take();
    member.put("a", "3");
    member.put("a", "4");
    member.compact(4);
    for (const stream of [roomy, full]) stream.drain();
    expect(roomy.story().sort()).toEqual(["#0 @4 [3 a=3] [4 a=4]", "#1 @4 [3 a=3] [4 a=4]"]);
    expect(full.story()).toEqual(["#0 @0 canceled compacted 4"]);
  });

  test("are sent when their previous pairs are large", () => {
    const { member, others, observed } = busyGroup();
    others.stream.close();
    const large = "x".repeat(HELD_PREVIOUS_BYTES_MAX / 2);
    const quiet = member.openStream(1);
    for (let count = 1; count < GROUP_WATCHERS_MIN; count += 1) quiet.create("a", "c");
    for (const key of ["b1", "b2"]) member.put(key, large);
    observed.take();
    for (const key of ["b1", "b2"]) member.delete(key);
    expect(observed.take().map(({ events }) => events.length)).toEqual([1]);
  });

  test("are sent before a snapshot replaces the state", () => {
    const { member, observed } = busyGroup();
    member.put("b", "3");
    member.machine.reset();
    member.load();
    expect(observed.story()).toEqual(["#0 @3 [3 b=3]"]);
  });

  test("are sent in order when no more can be held", () => {
    const { member, observed } = busyGroup();
    const revisions = () =>
      observed.take().map(({ events }) => events.map(({ kv }) => kv!.modRevision));
    member.put("b", "3");
    member.put("b1", "x".repeat(HELD_BYTES_MAX / 2));
    member.put("b2", "x".repeat(HELD_BYTES_MAX / 2));
    expect(revisions()).toEqual([[3, 4]]);
    member.put("b3", "x".repeat(HELD_BYTES_MAX));
    expect(revisions()).toEqual([[5], [6]]);
  });
});

test.each(testSeeds(1, 12))(
  "each watcher in a group gets each event once and in order, and no progress before them, CONCLAVE_SEED=%i",
  (seed) => {
    const prng = seededPrng(seed);
    const member = new Member({ watch: { onGroupNotified: () => nextChance(prng, 0.9) } });
    const hub = member.machine.watchHub;
    const ranges = [
      ["a", "c"],
      ["b", ""],
    ] as const;
    const group = member.openStream();
    for (let count = 2; count < GROUP_WATCHERS_MIN; count += 1) {
      for (const [key, end] of ranges) group.create(key, end);
    }
    /** The key of each revision, from revision 2 on. */
    const written: string[] = [];
    const clients: { stream: TestStream; from: number; keys: string }[] = [];
    const anyStream = () => clients[nextBelow(prng, clients.length)]!.stream;
    const join = (): void => {
      const stream = member.openStream(1 + nextBelow(prng, 4));
      const [key, end] = ranges[nextBelow(prng, ranges.length)]!;
      const from = Math.max(2, written.length + 4 - nextBelow(prng, 6));
      stream.create(key, end, { startRevision: from, progressNotify: true });
      clients.push({ stream, from, keys: end === "" ? "b" : "ab" });
    };
    const write = (): void => {
      written.push("abc"[nextBelow(prng, 3)]!);
      member.put(written.at(-1)!);
    };
    const steps = [
      ...[write, write, write, write, join],
      () => anyStream().drain(),
      () => anyStream().drain(),
      () => anyStream().stream.requestProgress(),
      () => hub.catchUp(1 + nextBelow(prng, 5)),
      () => (nextChance(prng, 0.8) ? hub.releaseGroups() : hub.notifyProgress()),
    ];
    join();
    for (let step = 0; step < 150; step += 1) steps[nextBelow(prng, steps.length)]!();
    hub.releaseGroups();
    while (hub.laggingCount > 0) {
      for (const { stream } of clients) stream.drain();
      hub.catchUp(1_000);
    }
    for (const { stream, from, keys } of clients) {
      const due = written.flatMap((key, at) =>
        at + 2 >= from && keys.includes(key) ? [[at + 2, key] as const] : [],
      );
      const seen: (readonly [number, string])[] = [];
      for (const { header, events, created } of stream.take()) {
        for (const { kv } of events) seen.push([kv!.modRevision, text(kv!.key)]);
        if (!created) expect(seen).toEqual(due.filter(([each]) => each <= header!.revision));
      }
      expect(seen).toEqual(due);
    }
  },
);
