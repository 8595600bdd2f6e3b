// @module-tag shutdown
// @module-tag needs/node

import { setImmediate as turn } from "node:timers/promises";
import { seededPrng, VirtualClock } from "@conclave/base";
import { afterEach, expect, test, vi } from "vitest";
import { ConclaveError, ERROR_CODES, type ErrorCode } from "../support/errors/errors.ts";
import { retry } from "../support/runtime/retry.ts";
import { ErrorReporter, type NextStep, supervise } from "./supervisor.ts";

afterEach(() => void vi.restoreAllMocks());

const failure = (code: ErrorCode): ConclaveError => new ConclaveError(code, "not-applied", code);

function rig() {
  const clock = new VirtualClock();
  const runtime = { clock, prng: seededPrng(1) };
  const [stop, closed] = [new AbortController(), new AbortController()];
  const reported: unknown[] = [];
  const reporter = new ErrorReporter("the work", "CONCLAVE_JOB", (error) => reported.push(error));
  const run = (step: () => Promise<NextStep>) =>
    supervise({ runtime, closed: closed.signal }, { signal: stop.signal, reporter }, step);
  const pass = async (ms: number): Promise<void> => {
    for (let passedMs = 0; passedMs < ms; passedMs += 50) {
      await turn();
      clock.advance(50);
    }
    await turn();
  };
  return { runtime, stop, closed, reported, run, pass };
}

test("supervised work continues with backoff after an error of any code, and after a bug", async () => {
  for (const error of [...ERROR_CODES.map(failure), new TypeError("bug"), "text"]) {
    const { run, pass, stop } = rig();
    const step = vi.fn(() => Promise.reject(error));
    const running = run(step);
    await pass(1_000);
    expect(step.mock.calls.length).toBeGreaterThanOrEqual(3);
    expect(step.mock.calls.length).toBeLessThanOrEqual(5);
    stop.abort();
    await running;
  }
});

test("outages and lost sessions are not reported, and other errors are", async () => {
  const { run, pass, reported } = rig();
  const errors = (["UNAVAILABLE", "SESSION_LOST", "UNAUTHENTICATED"] as const).map(failure);
  const running = run(async () => (errors.length === 0 ? "done" : Promise.reject(errors.shift())));
  await pass(1_000);
  await running;
  expect(reported).toMatchObject([{ code: "UNAUTHENTICATED" }]);
});

test("closing the client ends supervised work during a delay", async () => {
  const { run, closed } = rig();
  const running = run(async () => 3_600_000);
  await turn();
  closed.abort();
  await expect(running).resolves.toBeUndefined();
});

test("a reporter warns once per error code, and about an onError that throws", async () => {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const plain = new ErrorReporter("the work", "CONCLAVE_JOB");
  for (const code of ["NO_SPACE", "NO_SPACE"] as const) plain.report(failure(code));
  new ErrorReporter("the work", "CONCLAVE_JOB", () => Promise.reject(new Error("broken"))).report(
    "any",
  );
  await turn();
  expect(warn.mock.calls.map(([message]) => message)).toEqual([
    "the work failed and will be retried: NO_SPACE",
    expect.stringMatching(/^the work failed in onError: broken\n +at /),
  ]);
});

test("a retry keeps a result that arrives after the abort, and passes an abort reason on unchanged", async () => {
  const { runtime, stop, pass } = rig();
  const plan = { signal: stop.signal };
  const outage = () => Promise.reject(failure("UNAVAILABLE"));
  const never = retry(runtime, { ...plan, delay: { minMs: 500, maxMs: 500 } }, outage);
  const stopped = never.catch((error: unknown) => error);
  const succeed = async (): Promise<string> => {
    stop.abort("stopped");
    return "result";
  };
  const late = retry(runtime, plan, vi.fn(succeed).mockImplementationOnce(outage));
  await pass(50);
  expect([await late, await stopped]).toEqual(["result", "stopped"]);
});
