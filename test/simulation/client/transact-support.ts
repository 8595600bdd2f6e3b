import type { Client, Transaction } from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { onTestFinished, vi } from "vitest";
import { asOtherTask } from "../../support/other-task.ts";

export const RESERVED = "conclave.transact/reserved/";
/** Six conflicts lead to the lock, and the seventh to a turn if the transaction is outpaced. */
export const ATTEMPT_IN_TURN = 8;

export const inSimulation = (body: (sim: Simulation) => Promise<void>): Promise<void> =>
  simulate({ members: 1, limit: "1h" }, body);

export const times = <Item>(length: number, make: (at: number) => Item): Item[] =>
  Array.from({ length }, (_, at) => make(at));

export async function increment(tx: Transaction, key: string, amount = 1): Promise<void> {
  tx.put(key, `${Number(await tx.get(key)) + amount}`);
}

/** Writes a key so often that a running transaction that has read it counts as starving. */
export const outpace = (client: Client, key: string): Promise<unknown> =>
  Promise.all(times(3, () => asOtherTask(() => client.kv.put(key, "0"))));

/** Takes one from a stock, and waits while there is none. */
export async function takeOne(tx: Transaction, key = "stock"): Promise<void> {
  if (Number(await tx.get(key)) === 0) throw tx.wait();
  await increment(tx, key, -1);
}

/** Repeats a step until the returned function is called, which resolves with the time of each. */
export function repeat(sim: Simulation, step: () => Promise<unknown>): () => Promise<number[]> {
  let isOver = false;
  const running = (async () => {
    const timesMs: number[] = [];
    while (!isOver) {
      const startMs = sim.nowMs;
      await step();
      timesMs.push(sim.nowMs - startMs);
      await sim.sleep(50);
    }
    return timesMs;
  })();
  return () => {
    isOver = true;
    return running;
  };
}

/** Returns a function that counts the unary calls of the clients from now on. */
export function callCounter(...clients: readonly Client[]): () => number {
  const spies = clients.map(({ context }) => vi.spyOn(context.transport, "call"));
  return () => spies.reduce((sum, { mock }) => sum + mock.calls.length, 0);
}

/** For tests that provoke a warning on the way. */
export function silenceWarnings(): void {
  const spy = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => spy.mockRestore());
}

/** Resolves when a transaction on "hot" hangs in the given attempt, or has begun `step` instead. */
export async function hangIn(
  client: Client,
  attempt: number,
  step = (): Promise<unknown> => new Promise(() => {}),
): Promise<void> {
  const hanging = Promise.withResolvers<void>();
  const body = async (tx: Transaction): Promise<unknown> => {
    await increment(tx, "hot");
    await tx.get("latch");
    if (tx.attempt < attempt) return await outpace(client, "hot");
    hanging.resolve();
    return await step();
  };
  client.transact(body).catch(hanging.reject);
  await hanging.promise;
}
