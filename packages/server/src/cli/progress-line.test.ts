// @module-tag cli
// @module-tag needs/node

import { expect, test } from "vitest";
import type { ProcessHost } from "../process/process-host.ts";
import { ProgressLine } from "./progress-line.ts";

function linesOf(
  isTerminal: boolean,
  work: (line: ProgressLine, at: (ms: number) => void) => void,
) {
  const lines: string[] = [];
  let nowMs = 0;
  const host = { isTerminal, nowMs: () => nowMs, printError: (text: string) => lines.push(text) };
  {
    using line = new ProgressLine(host as unknown as ProcessHost, "reading");
    work(line, (ms) => {
      nowMs = ms;
    });
  }
  return lines;
}

const readMuch = (line: ProgressLine, at: (ms: number) => void): void => {
  for (let step = 0; step <= 100; step += 1) {
    at(step * 15);
    line.onProgress(step * 1024 ** 2, 100 * 1024 ** 2);
  }
};

test("a long operation shows its progress on a terminal, and erases the line afterwards", () => {
  const clear = "\r\x1b[K";
  expect(linesOf(true, readMuch)).toEqual([
    `${clear}reading: 67 %`,
    `${clear}reading: 81 %`,
    `${clear}reading: 95 %`,
    clear,
  ]);
});

test("an operation of unknown size shows the amount done", () => {
  const lines = linesOf(true, (line, at) => {
    at(2_000);
    line.onProgress(5 * 1024 ** 2);
  });
  expect(lines[0]).toContain("reading: 5 MiB");
});

test("no progress is shown in a pipe or for a short operation", () => {
  expect(linesOf(false, readMuch)).toEqual([]);
  expect(linesOf(true, (line) => line.onProgress(1, 2))).toEqual([]);
});
