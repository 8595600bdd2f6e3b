// @module-tag console
// @module-tag monitoring
// @module-tag needs/node

import { assert, NO_BYTES, utf8ByteString, VirtualClock } from "@conclave/base";
import { revisionKey } from "@conclave/state-machine";
import { expect, test, vi } from "vitest";
import { Member } from "../../../state-machine/src/testing/member.ts";
import { RETRY_MS } from "../console/feed/idle.ts";
import { NameFeeds } from "../console/feed/name-feeds.ts";
import { PermanentFeed } from "../console/feed/permanent-feed.ts";
import { silentLogger } from "../observe/logger.ts";
import { MetricsRegistry } from "../observe/metrics.ts";
import { registerOwnershipMetrics } from "../surveys/ownership-survey.ts";
import { takeReportingFailures } from "../testing/reporting-failures.ts";
import { viewedMachine } from "../testing/viewed-machine.ts";
import { Boundary, LOG_INTERVAL_MS, SourceFailed } from "./boundary.ts";

const KEY = utf8ByteString("key");

function bug(): never {
  assert(false, "a bug");
}

/** The callbacks that `work` leaves to run on an empty stack. */
function deferredBy(work: () => void): readonly unknown[] {
  using nextTick = vi.spyOn(process, "nextTick").mockImplementation(() => {});
  work();
  return nextTick.mock.calls.map(([callback]) => callback);
}

function damagedMachine() {
  const member = new Member({ valueCacheBytesMax: 0 });
  member.put("key", "1000");
  member.put("other");
  member.store.put(revisionKey(2, 0), Buffer.from("damaged"));
  return { member, ...viewedMachine(member.machine) };
}

test("an exception ends its report with all timers and subscriptions, and no other report", () => {
  const member = new Member();
  const { view, tickAfter } = viewedMachine(member.machine);
  const calls: string[] = [];
  const failing = view.beginReport("console", () => calls.push("failure"));
  view.observeKeys(failing, { onChange: bug, onReset: bug });
  view.onTick(failing, () => calls.push("tick"));
  failing.setTimer(1, () => calls.push("timer"));
  view.observeKeys(view.beginReport("history"), {
    onChange: ({ key }) => calls.push(key),
    onReset() {},
  });
  member.put("a");
  member.put("b");
  tickAfter(10);
  member.machine.reset();
  expect(calls).toEqual(["failure", "a", "b"]);
  expect(takeReportingFailures()).toHaveLength(1);
});

test("exceptions in a reset, a cleanup and the failure handler are contained too", () => {
  const { machine } = new Member();
  const { view } = viewedMachine(machine);
  const report = view.beginReport("console", bug);
  report.atEnd(bug);
  view.observeKeys(report, { onChange() {}, onReset: bug });
  machine.reset();
  expect(takeReportingFailures()).toHaveLength(3);
});

test("a damaged record is fatal, even if the code that read it catches the exception", () => {
  const { view, clock } = damagedMachine();
  const feeds = new NameFeeds(view);
  const deferred = deferredBy(() => {
    expect(() => view.pairOf(KEY)).toThrow(SourceFailed);
    expect(() => view.range({ key: Buffer.from(KEY) })).toThrow(SourceFailed);
    feeds.barriers("");
    clock.advance(100);
  });
  expect(deferred).toHaveLength(3);
  for (const callback of deferred) expect(callback).toThrow("the disk is corrupted");
});

test("an exception of a service unwinds the code that called the guard, and is not counted", () => {
  const { view } = viewedMachine({});
  const onFailure = vi.fn();
  const report = view.beginReport("http", onFailure);
  const open = view.guardCalls(report, bug);
  const caller = { onMessage: bug, onPiece: bug, onEnd: bug, pause() {}, resume() {} };
  const deferred = deferredBy(() => {
    expect(report.guard(() => open("/a/b", { ...caller, writable: true }))).toThrow("a bug");
  });
  expect(deferred).toHaveLength(1);
  expect(deferred[0]).toThrow("a bug");
  expect(onFailure).not.toHaveBeenCalled();
});

test("a caller's mistakes, and reads after the member has stopped, are not fatal", () => {
  const { member, view, boundary } = damagedMachine();
  const deferred = deferredBy(() => {
    expect(() => view.indexedKeys(NO_BYTES, null, 10, bug)).toThrow("a bug");
    expect(() => view.pairOf(undefined as never)).toThrow("byte string");
    boundary.close();
    expect(() => view.pairOf(KEY)).toThrow("has stopped");
    member.machine.reset();
    expect(() => view.pairOf(KEY)).toThrow("is being replaced");
  });
  expect(deferred).toEqual([]);
});

test("a permanent feed that has failed is unavailable until it starts again", () => {
  const { view, tickAfter } = viewedMachine({});
  const feed = new PermanentFeed(view, vi.fn(() => "second").mockImplementationOnce(bug));
  tickAfter(RETRY_MS - 1);
  expect(() => feed.current).toThrow(SourceFailed);
  tickAfter(1);
  expect(feed.current).toBe("second");
  expect(takeReportingFailures()).toHaveLength(1);
});

test("failures are logged once a minute for each reporter, whatever their messages", () => {
  const clock = new VirtualClock();
  const error = vi.fn();
  const boundary = new Boundary(clock, { ...silentLogger, error });
  for (let at = 0; at < 100; at += 1) boundary.record("console", new Error(`name ${at}`));
  boundary.record("metrics", "not an Error");
  clock.advance(LOG_INTERVAL_MS);
  boundary.record("console", new Error("later"));
  expect(error.mock.calls.map(([, { failures }]) => failures)).toEqual([1, 1, 101]);
  takeReportingFailures();
});

test("a failed survey or metric is omitted and counted, and the others remain", async () => {
  const { view, boundary } = viewedMachine({ isLoaded: true, eachLease: bug });
  const metrics = new MetricsRegistry((error) => boundary.record("metrics", error));
  boundary.registerMetric(metrics);
  registerOwnershipMetrics(metrics, view);
  metrics.gauge("broken", "Broken.", bug);
  metrics.gauge("intact", "Intact.", () => 7);
  const text = await metrics.scrape();
  expect(text).toContain("\nintact 7\n");
  expect(text).toContain('conclave_reporting_failures_total{reporter="metrics"} 2\n');
  expect(text).not.toMatch(/^(broken|conclave_locks_held)/m);
  takeReportingFailures();
});
