// @module-tag console
// @module-tag needs/node

import { assert, VirtualClock } from "@conclave/base";
import { expect, test } from "vitest";
import type { Member } from "../../member/member.ts";
import { PAUSE_MS } from "./name-feed.ts";
import { NameFeeds } from "./name-feeds.ts";

test("the scans for many prefixes together take as much time as one", () => {
  const clock = new VirtualClock();
  let slices = 0;
  const endless = {
    observeKeys: () => () => {},
    visitIndexedKeys: (_start: string, _end: string, visit: (key: string) => void) => visit("key"),
    pairOf: () => null,
  };
  const whenLoaded = (readSlice: () => void) => {
    slices += 1;
    readSlice();
  };
  const feeds = new NameFeeds({
    clock,
    state: { machine: endless, whenLoaded } as unknown as Member["state"],
  });
  const slicesOf = (prefixes: readonly string[]): number => {
    slices = 0;
    for (const prefix of prefixes) feeds.barriers(prefix);
    const untilMs = clock.nowMs() + 50 * PAUSE_MS;
    while (clock.fireNext(untilMs));
    feeds.close();
    return slices;
  };
  expect([slicesOf([..."0123456789"]), slicesOf([""])]).toEqual([50, 50]);
});

test("a damaged record makes the list incomplete, and does not end the member", () => {
  const clock = new VirtualClock();
  const machine = {
    observeKeys: () => () => {},
    visitIndexedKeys: (start: string, _end: string, visit: (key: string) => void) =>
      start === "" && visit("key"),
    pairOf: () => assert(false, "the disk is corrupted"),
  };
  const state = { machine, whenLoaded: (readSlice: () => void) => readSlice() };
  const feeds = new NameFeeds({ clock, state: state as unknown as Member["state"] });
  const feed = feeds.barriers("");
  while (clock.fireNext(10 * PAUSE_MS));
  expect([feed.isComplete, feed.isTruncated]).toEqual([true, true]);
  feeds.close();
});
