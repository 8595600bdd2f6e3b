// @module-tag watch
// @module-tag http
// @module-tag needs/node

import type { StatusCode } from "@conclave/base";
import type { DirectCaller, WebRequest } from "@conclave/rpc";
import { WatchRequest, WatchResponse } from "@conclave/wire";
import { noLeader, notSupportedForLearner, permissionDenied } from "@conclave/wire/etcd-errors";
import { assert, expect, test, vi } from "vitest";
import { takeReportingFailures } from "../testing/reporting-failures.ts";
import { viewedMachine } from "../testing/viewed-machine.ts";
import { answerEvents } from "./event-stream.ts";

test("a quiet stream has a heartbeat, and its id advances with the progress of the watch", () => {
  const { clock, view } = viewedMachine({});
  const report = view.beginReport("http");
  const written: string[] = [];
  const request = {
    method: "GET",
    headers: new Map<string, string>(),
    onCancel: null as (() => void) | null,
    begin() {},
    write: (piece: Buffer) => written.push(piece.toString()) > 0,
  };
  let revision = 7;
  const open = (_: string, caller: DirectCaller) => ({
    request(message: Uint8Array) {
      const { createRequest } = WatchRequest.decode(message);
      const header = { revision };
      caller.onMessage(WatchResponse.encode({ header, created: createRequest !== null }));
    },
    requestsEnd() {},
    cancel() {},
    drained() {},
  });
  const query = new URLSearchParams("key=a");
  answerEvents({ request: request as unknown as WebRequest, report, open, query, cors: [] });
  expect(written.splice(0)).toEqual(['id: 7\nevent: progress\ndata: {"revision":7}\n\n']);
  revision = 9;
  clock.advance(15_000);
  expect(written.splice(0)).toEqual([":\n\n", 'id: 9\nevent: progress\ndata: {"revision":9}\n\n']);
  request.onCancel?.();
  clock.advance(60_000);
  expect(written).toEqual([]);
});

test("an exception in the heartbeat ends the stream's request, and its watch", async () => {
  const { clock, view } = viewedMachine({});
  const [onFailure, cancel] = [vi.fn(), vi.fn()];
  const report = view.beginReport("http", onFailure);
  const write = vi.fn(() => true);
  const request = { method: "GET", headers: new Map(), begin() {}, write } as unknown as WebRequest;
  const open = view.guardCalls(report, (_, caller) => ({
    request: () => void caller.onMessage(WatchResponse.encode({ header: {}, created: true })),
    requestsEnd() {},
    cancel,
    drained() {},
  }));
  answerEvents({ request, report, open, query: new URLSearchParams("key=a"), cors: [] });
  write.mockClear().mockImplementation(() => assert.fail("injected"));
  clock.advance(60_000);
  await Promise.resolve();
  for (const each of [write, onFailure, cancel]) expect(each).toHaveBeenCalledOnce();
  expect(takeReportingFailures()).toHaveLength(1);
});

test.each([
  { error: notSupportedForLearner, accept: "text/event-stream", status: 200 },
  { error: noLeader, accept: "text/event-stream", status: 200 },
  { error: noLeader, accept: "*/*", status: 503 },
  { error: permissionDenied, accept: "text/event-stream", status: 403 },
])("a client that accepts $accept gets $status for $error.message", ({ error, accept, status }) => {
  const response = { status: 0, body: "", isEnded: false };
  const request = {
    method: "GET",
    headers: new Map([["accept", accept]]),
    answer: (answer: object) => Object.assign(response, answer, { isEnded: true }),
    begin: (head: object) => Object.assign(response, head),
    write: (piece: Buffer) => Object.assign(response, { body: piece.toString() }),
    end: () => Object.assign(response, { isEnded: true }),
  } as unknown as WebRequest;
  const open = (_: string, caller: DirectCaller) => {
    caller.onEnd(error.code as StatusCode, error.message);
    return { request() {}, requestsEnd() {}, cancel() {}, drained() {} };
  };
  const report = viewedMachine({}).view.beginReport("http");
  answerEvents({ request, report, open, query: new URLSearchParams("key=a"), cors: [] });
  expect(response).toMatchObject({
    status,
    body: expect.stringContaining(error.message),
    isEnded: true,
  });
});

test("the last event of each revision has an id, wherever the fragments end", () => {
  const report = viewedMachine({}).view.beginReport("http");
  const written: Buffer[] = [];
  const write = (piece: Buffer): boolean => written.push(piece) > 0;
  const request = { method: "GET", headers: new Map(), begin() {}, write } as unknown as WebRequest;
  const fragments = [[2], [3, 3], [3, 4]];
  const open = (_: string, caller: DirectCaller) => ({
    request() {
      for (const [at, revisions] of fragments.entries()) {
        const events = revisions.map((modRevision) => ({ kv: { modRevision } }));
        caller.onMessage(WatchResponse.encode({ events, fragment: at < 2 }));
      }
    },
    requestsEnd() {},
    cancel() {},
    drained() {},
  });
  answerEvents({ request, report, open, query: new URLSearchParams("key=a"), cors: [] });
  expect(
    written
      .join("")
      .trim()
      .split("\n\n")
      .map((event) => /^id: (\d)/.exec(event)?.[1] ?? "none"),
  ).toEqual(["2", "none", "none", "3", "4"]);
});
