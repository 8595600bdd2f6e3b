// @module-tag network
// @module-tag needs/node

import { expect, test } from "vitest";
import {
  frame,
  message,
  type RawPeer,
  rawClient,
  rawPeer,
  requestFields,
  uint32,
} from "../testing/raw-peer.ts";
import { ErrorCode, Flag, FrameType, Setting } from "./frame.ts";

/** More than the initial window of a connection. */
const RESPONSE_BYTES = 100_000;

test("a connection on which a queued response was cancelled gets nothing of another's response", () => {
  const { clock, server, peer: first } = rawClient();
  server.unary("/t.S/Large", (call, [byte]) => call.reply(Buffer.alloc(RESPONSE_BYTES, byte)));
  const { peer: second, link } = rawPeer(clock, { isServer: false });
  server.acceptLink(link);
  const say = (peer: RawPeer, ...frames: readonly Buffer[]): void => {
    peer.send(...frames);
    clock.advance(0);
  };
  const ask = (peer: RawPeer, text: string): void => {
    peer.sendPreface([Setting.INITIAL_WINDOW_SIZE, 2 * RESPONSE_BYTES]);
    const head = peer.headers(1, Flag.END_HEADERS, requestFields("/t.S/Large"));
    say(peer, head, frame(FrameType.DATA, Flag.END_STREAM, 1, message(text)));
  };
  const moreWindow = frame(FrameType.WINDOW_UPDATE, 0, 0, uint32(RESPONSE_BYTES));

  ask(first, "a");
  say(first, frame(FrameType.RST_STREAM, 0, 1, uint32(ErrorCode.CANCEL)));
  ask(second, "b");
  say(first, moreWindow);
  say(second, moreWindow);

  expect(first.body(1).includes("b")).toBe(false);
  expect(second.body(1).equals(message("b".repeat(RESPONSE_BYTES)))).toBe(true);
});
