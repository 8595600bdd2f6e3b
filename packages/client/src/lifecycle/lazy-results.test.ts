// @module-tag jobs
// @module-tag needs/node

import { spawn } from "node:child_process";
import { once } from "node:events";
import { PassThrough, Readable } from "node:stream";
import { finished } from "node:stream/promises";
import { expect, test } from "vitest";
import { unfinishedWorkError } from "./lazy-results.ts";

const errorFor = (result: unknown) => unfinishedWorkError(result, "queue", "uploads");

test("the target of a pipe is unfinished work until it has finished", async () => {
  const target = Readable.from(["part"]).pipe(new PassThrough().resume());
  expect(errorFor(target)?.message).toMatch(
    /queue "uploads" returned .* unfinished pipe.*pipeline/,
  );
  await finished(target);
  expect(errorFor(target)).toBeNull();
});

test("a child process is unfinished work until it has exited", async () => {
  const child = spawn(process.execPath, ["--version"], { stdio: "ignore" });
  expect(errorFor(child)?.message).toContain("a running child process");
  await once(child, "exit");
  expect(errorFor(child)).toBeNull();
});

test("other streams are accepted, such as a logger that is piped to its transports", () => {
  const logger = new PassThrough();
  logger.pipe(new PassThrough());
  expect([logger, new PassThrough(), null, {}].map(errorFor)).toEqual([null, null, null, null]);
});
