// @module-tag network
// @module-tag needs/node

import { expect, test } from "vitest";
import { Output } from "./frame-writer.ts";
import type { ByteLink } from "./link.ts";

/** An output whose link copies each chunk into `written`. */
function newOutput(written: Buffer[]): Output {
  const write = (chunks: readonly Buffer[]): boolean => {
    for (const chunk of chunks) written.push(Buffer.from(chunk));
    return true;
  };
  return new Output({ write } as ByteLink);
}

function append(output: Output, bytes: Buffer): void {
  const at = output.reserve(bytes.length);
  output.bytes.set(bytes, at);
}

test("a small message for each of 5,000 connections takes little memory beyond the pool", () => {
  const outputs = Array.from({ length: 5_000 }, () => newOutput([]));
  for (const output of outputs) append(output, Buffer.alloc(200));
  const buffers = [...new Set(outputs.map(({ bytes }) => bytes.buffer))];
  expect(buffers.reduce((sum, { byteLength }) => sum + byteLength, 0)).toBeLessThan(12 * 2 ** 20);
});

test("output is the same whether or not the pool has chunks left", () => {
  const written = Array.from({ length: 300 }, (): Buffer[] => []);
  const outputs = written.map(newOutput);
  const pieces = [9, 9, 200, 1_000, 3_000, 16_000, 12_000, 1_000, 9].map((length, at) =>
    Buffer.alloc(length, at + 1),
  );
  const expected = [Buffer.concat(pieces.slice(0, 7)), Buffer.concat(pieces.slice(7))];
  for (let round = 0; round < 2; round += 1) {
    for (const piece of pieces) for (const output of outputs) append(output, piece);
    for (const output of outputs) output.flush();
    for (const chunks of written) {
      expect(chunks.splice(0).map((chunk, at) => chunk.equals(expected[at]!))).toEqual([
        true,
        true,
      ]);
    }
  }
});
