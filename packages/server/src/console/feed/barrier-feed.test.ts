// @module-tag console
// @module-tag needs/node

import { expect, test, vi } from "vitest";
import { viewedMachine } from "../../testing/viewed-machine.ts";
import { PAUSE_MS } from "./name-feed.ts";
import { NameFeeds } from "./name-feeds.ts";

test("the scans for many prefixes together take as much time as one", () => {
  const endless = {
    isLoaded: true,
    observeKeys: () => () => {},
    visitIndexedKeys: (_start: string, _end: string, visit: (key: string) => void) => visit("key"),
    pairOf: () => null,
  };
  const { view, clock } = viewedMachine(endless);
  const slices = vi.spyOn(view, "whenLoaded");
  const feeds = new NameFeeds(view);
  const slicesOf = (prefixes: readonly string[]): number => {
    slices.mockClear();
    for (const prefix of prefixes) feeds.barriers(prefix);
    const untilMs = clock.nowMs() + 50 * PAUSE_MS;
    while (clock.fireNext(untilMs));
    feeds.close();
    return slices.mock.calls.length;
  };
  expect([slicesOf([..."0123456789"]), slicesOf([""])]).toEqual([50, 50]);
});
