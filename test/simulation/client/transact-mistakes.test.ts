// @module-tag kv
// @module-tag needs/cpu

import type { Client, Transaction } from "@conclave/client";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ONCE } from "../../../packages/client/src/support/errors/warn.ts";
import { increment, inSimulation } from "./transact-support.ts";

const NESTED = "CONCLAVE_TRANSACT_NESTED";
const UNAWAITED = "CONCLAVE_TRANSACT_UNAWAITED";
type Program = (client: Client) => Promise<unknown>;

// Each test counts as a process of its own for the warnings that are emitted once.
beforeEach(() => void Reflect.set(ONCE, "owner", {}));
afterEach(() => {
  Reflect.deleteProperty(ONCE, "owner");
  vi.restoreAllMocks();
});

const charge: Program = (client) => client.transact((tx) => increment(tx, "balance", -10));

/** A transaction that runs `inner` in each of its attempts. */
const around =
  (inner: Program, attempts = 2): Program =>
  (client) =>
    client.transact(async (tx) => {
      await increment(tx, "orders");
      await inner(client);
      if (tx.attempt < attempts) await client.kv.put("orders", "0");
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
  ["a repeated body that commits a transaction", NESTED, around(charge)],
  ["a repeated body that adds to a counter", NESTED, around((it) => it.counter("n").add())],
  ["a body that commits a transaction and runs once", null, around(charge, 1)],
  ["an inner transaction that only reads", null, around((it) => it.transact((tx) => tx.get("a")))],
  [
    "a transaction that commits beside a repeated body",
    null,
    (client) => Promise.all([around((it) => it.sleep(100))(client), charge(client)]),
  ],
  ["a read that is not awaited", UNAWAITED, withLateCredit(0)],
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
