// @module-tag locks
// @module-tag needs/node

import { seededPrng, VirtualClock } from "@conclave/base";
import { expect, test } from "vitest";
import type { ClientContext } from "../../etcd/context.ts";
import type { CallLimits } from "../../etcd/transport/transport.ts";
import { Lifecycle } from "../../lifecycle/lifecycle.ts";
import { Acquisition } from "./acquisition.ts";

function newLimit(limits: CallLimits) {
  const clock = new VirtualClock();
  const lifecycle = new Lifecycle();
  const runtime = { clock, prng: seededPrng(1) };
  const context = { runtime, lifecycle } as unknown as ClientContext;
  const limit = new Acquisition(context, "locking", { names: ["a"] }, limits);
  const lost = new AbortController();
  const session = { internalSignal: lost.signal, abort: (reason: string) => lost.abort(reason) };
  return { clock, lifecycle, limit, session };
}

const kinds: readonly (readonly [string, CallLimits])[] = [
  ["with limits of its own", { timeoutMs: 1_000, signal: new AbortController().signal }],
  ["without", {}],
];

test.each(kinds)("an acquisition %s ends with its client", (_title, limits) => {
  const { lifecycle, limit } = newLimit(limits);
  void lifecycle.stopAtOnce(new VirtualClock());
  expect(limit.signal.reason).toMatchObject({ code: "CLOSED" });
});

test.each(kinds)("an acquisition %s ends with its session or client", (_title, limits) => {
  for (const end of ["session", "client"]) {
    const { lifecycle, limit, session } = newLimit(limits);
    limit.bindTo(session);
    if (end === "session") session.abort("lost");
    else void lifecycle.stopAtOnce(new VirtualClock());
    const reason = end === "session" ? "lost" : expect.objectContaining({ code: "CLOSED" });
    expect(limit.signal.reason).toEqual(reason);
  }
});

test.each(kinds)("an acquisition %s on a lost session ends immediately", (_title, limits) => {
  const { limit, session } = newLimit(limits);
  session.abort("lost");
  limit.bindTo(session);
  expect(limit.signal.reason).toBe("lost");
});

test("the limits of one acquisition do not end others on the same session", () => {
  const { clock, limit, session } = newLimit({ timeoutMs: 1_000 });
  const other = new Acquisition(limit.context, "locking", { names: ["a"] }, {});
  limit.bindTo(session);
  other.bindTo(session);
  clock.advance(1_000);
  expect(limit.signal.reason).toMatchObject({ code: "TIMEOUT", outcome: "not-applied" });
  expect(`${limit.signal.reason}`).toContain('locking "a" took longer than 1000 ms');
  expect(other.signal.aborted).toBe(false);
});

test("a finished acquisition is no longer aborted", () => {
  const { clock, limit, session, lifecycle } = newLimit({ timeoutMs: 1_000 });
  limit.bindTo(session);
  limit[Symbol.dispose]();
  clock.advance(1_000);
  session.abort("lost");
  void lifecycle.stopAtOnce(new VirtualClock());
  expect(limit.signal.aborted).toBe(false);
});
