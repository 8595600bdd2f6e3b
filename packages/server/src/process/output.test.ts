// @module-tag monitoring
// @module-tag needs/node

import { execFileSync } from "node:child_process";
import { closeSync, constants, mkdtempSync, openSync, readSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { BACKLOG_BYTES_MAX, Output } from "./output.ts";

test("a reader that falls too far behind loses whole lines, and gets the later ones", async () => {
  const directory = mkdtempSync(join(tmpdir(), "conclave-output-"));
  execFileSync("mkfifo", [join(directory, "pipe")]);
  const pipe = openSync(join(directory, "pipe"), constants.O_RDWR | constants.O_NONBLOCK);
  onTestFinished(() => {
    closeSync(pipe);
    rmSync(directory, { recursive: true });
  });
  const output = new Output("the pipe", () => pipe);
  const line = `${"x".repeat(9_999)}\n`;
  for (let bytes = 0; bytes < 4 * BACKLOG_BYTES_MAX; bytes += line.length) output.write(line);

  let received = "";
  const buffer = Buffer.alloc(BACKLOG_BYTES_MAX);
  const reading = setInterval(() => {
    try {
      received += buffer.toString("utf8", 0, readSync(pipe, buffer));
    } catch {} // The pipe is empty.
  }, 1);
  onTestFinished(() => clearInterval(reading));
  await expect(output.flush()).rejects.toThrow("cannot write to the pipe: the reader is too slow");
  output.write("later\n");
  await expect.poll(() => received.endsWith("later\n"), { timeout: 10_000 }).toBe(true);
  expect(received.replaceAll(line, "")).toBe("later\n");
  expect(received.length).toBeGreaterThanOrEqual(BACKLOG_BYTES_MAX);
  expect(received.length).toBeLessThan(3 * BACKLOG_BYTES_MAX);
});
