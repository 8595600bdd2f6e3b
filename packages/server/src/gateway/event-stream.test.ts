// @module-tag watch
// @module-tag http
// @module-tag needs/node

import { type StatusCode, VirtualClock } from "@conclave/base";
import type { DirectCaller, WebRequest } from "@conclave/rpc";
import { WatchRequest, WatchResponse } from "@conclave/wire";
import { noLeader, notSupportedForLearner, permissionDenied } from "@conclave/wire/etcd-errors";
import { expect, test } from "vitest";
import { answerEvents } from "./event-stream.ts";

test("a quiet stream has a heartbeat, and its id advances with the progress of the watch", () => {
  const clock = new VirtualClock();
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
  answerEvents({ request: request as unknown as WebRequest, open, query, cors: [] }, clock);
  expect(written.splice(0)).toEqual(['id: 7\nevent: progress\ndata: {"revision":7}\n\n']);
  revision = 9;
  clock.advance(15_000);
  expect(written.splice(0)).toEqual([":\n\n", 'id: 9\nevent: progress\ndata: {"revision":9}\n\n']);
  request.onCancel?.();
  clock.advance(60_000);
  expect(written).toEqual([]);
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
  answerEvents(
    { request, open, query: new URLSearchParams("key=a"), cors: [] },
    new VirtualClock(),
  );
  expect(response).toMatchObject({
    status,
    body: expect.stringContaining(error.message),
    isEnded: true,
  });
});
