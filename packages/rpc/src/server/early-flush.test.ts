// @module-tag network
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { expect, test } from "vitest";
import type { UnaryCall } from "../grpc/call.ts";
import { Flag, FrameType } from "../http2/frame.ts";
import { frame, message, type RawPeer, rawPeer, requestFields } from "../testing/raw-peer.ts";
import { EARLY_FLUSH_RESPONSES_MIN, EarlyFlush } from "./early-flush.ts";
import { createRpcServer } from "./server.ts";

/** Two peers of a server. The test answers their calls and ends each turn. */
function fixture() {
  const clock = new VirtualClock();
  const calls: UnaryCall[] = [];
  const atEnd: (() => void)[] = [];
  const server = createRpcServer({ clock, atTurnEnd: (callback) => atEnd.push(callback) });
  server.unary("/t.S/Ask", (call) => calls.push(call));
  const endTurn = (): void => {
    while (atEnd.length > 0) for (const callback of atEnd.splice(0)) callback();
    clock.advance(0);
  };
  const connect = (): RawPeer => {
    const { peer, link } = rawPeer(clock, { isServer: false });
    server.acceptLink(link);
    peer.sendPreface();
    clock.advance(0);
    endTurn();
    return peer;
  };
  const ask = (peer: RawPeer, count: number): UnaryCall[] => {
    for (let at = 0; at < count; at++) {
      const id = 1 + 2 * at;
      const head = peer.headers(id, Flag.END_HEADERS, requestFields("/t.S/Ask"));
      peer.send(head, frame(FrameType.DATA, Flag.END_STREAM, id, message("?")));
    }
    clock.advance(0);
    return calls.splice(0);
  };
  const hasAnswer = (peer: RawPeer, id: number): boolean => {
    clock.advance(0);
    return peer.frames.some((each) => each.id === id && each.type === FrameType.DATA);
  };
  return { connect, ask, endTurn, hasAnswer };
}

const ANSWER = Buffer.from("!");

test("a long run of responses is flushed when another connection is answered", () => {
  const { connect, ask, endTurn, hasAnswer } = fixture();
  const [first, second] = [connect(), connect()];
  const ofFirst = ask(first, EARLY_FLUSH_RESPONSES_MIN);
  const ofSecond = ask(second, 1);
  for (const call of ofFirst) call.reply(ANSWER);
  expect(hasAnswer(first, 1)).toBe(false);
  for (const call of ofSecond) call.reply(ANSWER);
  expect(hasAnswer(first, 1)).toBe(true);
  expect(hasAnswer(second, 1)).toBe(false);
  endTurn();
  expect(hasAnswer(second, 1)).toBe(true);
});

test("a short run of responses waits for the end of the turn", () => {
  const { connect, ask, endTurn, hasAnswer } = fixture();
  const peers = [connect(), connect(), connect()];
  const calls = peers.flatMap((peer) => ask(peer, EARLY_FLUSH_RESPONSES_MIN - 1));
  for (const call of calls) call.reply(ANSWER);
  expect(peers.map((peer) => hasAnswer(peer, 1))).toEqual([false, false, false]);
  endTurn();
  expect(peers.map((peer) => hasAnswer(peer, 1))).toEqual([true, true, true]);
});

test("responses of an earlier turn do not count", () => {
  const { connect, ask, endTurn, hasAnswer } = fixture();
  const [first, second] = [connect(), connect()];
  const [last, ...before] = ask(first, EARLY_FLUSH_RESPONSES_MIN).reverse();
  const ofSecond = ask(second, 1);
  for (const call of before) call.reply(ANSWER);
  endTurn();
  for (const call of [last!, ...ofSecond]) call.reply(ANSWER);
  expect(hasAnswer(first, 2 * EARLY_FLUSH_RESPONSES_MIN - 1)).toBe(false);
  endTurn();
  expect(hasAnswer(first, 2 * EARLY_FLUSH_RESPONSES_MIN - 1)).toBe(true);
});

test("a closed connection is neither flushed nor retained", () => {
  const runs = new EarlyFlush();
  const written: string[] = [];
  const [gone, other] = ["gone", "other"].map((name) => ({ flushEarly: () => written.push(name) }));
  for (let count = 0; count < EARLY_FLUSH_RESPONSES_MIN; count++) runs.next(gone!);
  runs.end(gone!);
  runs.next(other!);
  expect(written).toEqual([]);
});
