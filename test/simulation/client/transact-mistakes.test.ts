// @module-tag kv
// @module-tag needs/cpu

import type { Client, Transaction } from "@conclave/client";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ONCE } from "../../../packages/client/src/support/errors/warn.ts";
import { inSimulation } from "./transact-support.ts";

const UNAWAITED = "CONCLAVE_TRANSACT_UNAWAITED";
type Program = (client: Client) => Promise<unknown>;

// Each test counts as a process of its own for the warnings that are emitted once.
beforeEach(() => void Reflect.set(ONCE, "owner", {}));
afterEach(() => {
  Reflect.deleteProperty(ONCE, "owner");
  vi.restoreAllMocks();
});

/** A transaction that credits an account after a delay, without awaiting that. */
const withLateCredit =
  (delayMs: number, end: (tx: Transaction) => void = () => {}): Program =>
  (client) =>
    client
      .transact((tx) => {
        tx.put("payer", "-1");
        const started = delayMs === 0 ? tx.get("payee") : client.sleep(delayMs);
        started.then(() => tx.put("payee", "1")).catch(() => {});
        end(tx);
      })
      .catch(() => {});

test.each<[string, string | null, Program]>([
  ["a read that is not awaited, which fails the call", null, withLateCredit(0)],
  ["a write long after the commit", UNAWAITED, withLateCredit(500)],
  ["a late write of an aborted transaction", null, withLateCredit(0, (tx) => tx.abort("no"))],
])("the warning for %s is %s", (_, code, program) =>
  inSimulation(async (sim) => {
    const warn = vi.spyOn(process, "emitWarning").mockReturnValue();
    await program(sim.client());
    await program(sim.client());
    await sim.sleep("1s");
    expect(warn.mock.calls).toEqual(code === null ? [] : [[expect.any(String), { code }]]);
  }),
);
