// @module-tag network
// @module-tag needs/node

import { expect, test } from "vitest";
import { Flag, FRAME_HEADER_BYTES, FrameType, writeFrameHeader } from "./frame.ts";
import { FrameReader, type FrameSink } from "./frame-reader.ts";
import { SERVER_LIMITS } from "./limits.ts";

function frame(type: number, flags: number, id: number, payload: Buffer): Buffer {
  const header = Buffer.alloc(FRAME_HEADER_BYTES);
  writeFrameHeader(header, 0, payload.length, type, flags, id);
  return Buffer.concat([header, payload]);
}

/** Reads the frames in chunks of one size. @returns each stream's text, with "." at its end */
function receive(frames: readonly Buffer[], chunkBytes: number) {
  const texts: Record<number, string> = {};
  let flowTotal = 0;
  const ignore = (): void => {};
  const sink: FrameSink = {
    phase: "open",
    onData(id, endStream, flowBytes, bytes, start, end) {
      texts[id] = (texts[id] ?? "") + bytes.toString("latin1", start, end) + (endStream ? "." : "");
      flowTotal += flowBytes;
    },
    onHeaderBlock: ignore,
    onReset: ignore,
    onSettings: ignore,
    onPing: ignore,
    onGoAway: ignore,
    onWindowUpdate: ignore,
    countControlFrame: ignore,
  };
  const reader = new FrameReader(sink, SERVER_LIMITS);
  const input = Buffer.concat([frame(FrameType.SETTINGS, 0, 0, Buffer.alloc(0)), ...frames]);
  for (let at = 0; at < input.length; at += chunkBytes) {
    reader.read(input.subarray(at, at + chunkBytes));
  }
  return { texts, flowTotal };
}

const LONG = Buffer.alloc(16_384, "abcdefg");
const CHUNK_SIZES = [1, 9, 13, 18, 5_000, 16_384, 16_402, 100_000];

test.each(CHUNK_SIZES)("DATA is the same when it arrives in chunks of %d bytes", (chunkBytes) => {
  const padded = Buffer.concat([Buffer.of(3), Buffer.alloc(9_000, "p"), Buffer.alloc(3)]);
  const frames = [
    frame(FrameType.DATA, 0, 1, LONG),
    frame(FrameType.DATA, Flag.PADDED, 3, padded),
    frame(FrameType.DATA, Flag.END_STREAM, 1, LONG),
    frame(FrameType.DATA, Flag.END_STREAM, 3, Buffer.from("short")),
  ];
  expect(receive(frames, chunkBytes)).toEqual({
    texts: { 1: `${LONG}${LONG}.`, 3: `${"p".repeat(9_000)}short.` },
    flowTotal: 2 * LONG.length + padded.length + 5,
  });
});

test.each(CHUNK_SIZES)("invalid DATA is refused in chunks of %d bytes", (chunkBytes) => {
  expect(() => receive([frame(FrameType.DATA, 0, 0, LONG)], chunkBytes)).toThrow("on stream 0");
  const unfinished = frame(FrameType.HEADERS, 0, 1, Buffer.alloc(1));
  const frames = [unfinished, frame(FrameType.DATA, 0, 1, LONG)];
  expect(() => receive(frames, chunkBytes)).toThrow("expected a CONTINUATION");
});
