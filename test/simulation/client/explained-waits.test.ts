// @module-tag barriers
// @module-tag locks
// @module-tag needs/cpu

/** A wait that fails says whom it waited for. */
import type { ConclaveError } from "@conclave/client";
import { Redlock } from "@conclave/client/redlock";
import { simulate } from "@conclave/testing";
import { expect, test, vi } from "vitest";

const failureOf = (call: Promise<unknown>): Promise<ConclaveError> =>
  call.then(
    () => expect.unreachable(),
    (error) => error,
  );

test.each([0, 1, 2])("a broken barrier names party %i, which died, and no other", (victim) =>
  simulate({ members: 1 }, async (sim) => {
    const clients = [sim.client(), sim.client(), sim.client()];
    const failures: Promise<ConclaveError>[] = [];
    for (const [at, client] of clients.entries()) {
      failures.push(
        failureOf(client.barrier("b", { parties: 4 }).arriveAndWait({ step: 1, by: `p${at}` })),
      );
      await sim.advance("1s");
    }
    sim.crash(clients[victim]!);
    const errors = await Promise.all(failures.filter((_, at) => at !== victim));
    const blamed = errors.map(({ message }) => /broken: (p\d) on/.exec(message)?.[1]);
    expect(errors.map(({ code }) => code)).toEqual(["BARRIER_BROKEN", "BARRIER_BROKEN"]);
    expect(new Set(blamed.filter(Boolean))).toEqual(new Set([`p${victim}`]));
  }),
);

test("a party that leaves a broken generation is not blamed for it", () =>
  simulate({ members: 1 }, async (sim) => {
    const slow = sim.client();
    const first = failureOf(slow.barrier("b", { parties: 4 }).arriveAndWait());
    await sim.advance("1s");
    await sim.pause(slow);
    const barrier = sim.client().barrier("b", { parties: 4 });
    const calls = [
      { by: "patient", step: 1 },
      { by: "hasty", step: 1, timeout: 500 },
    ];
    await Promise.all(calls.map((options) => failureOf(barrier.arriveAndWait(options))));
    await sim.advance("1s");
    sim.resume(slow);
    expect((await first).message).toContain("one of its parties cancelled or died");
  }));

test("requests that time out together share one read for the holder, and write no more keys", () =>
  simulate({ members: 1 }, async (sim) => {
    const [holder, client] = [sim.client(), sim.client()];
    await holder.locks.acquire("seat", { label: "checkout" });
    const request = () => failureOf(client.locks.request("seat", { timeout: "3s" }, () => {}));
    const failures = Array.from({ length: 300 }, request);
    await sim.advance("2s");
    const before = await holder.kv.getAll("seat/");
    const reads = vi.spyOn(client.context.kv, "getAll");
    const errors = await Promise.all(failures);
    expect(new Set(errors.map((error) => error.holder?.label))).toEqual(new Set(["checkout"]));
    expect(reads).toHaveBeenCalledOnce();
    const after = await holder.kv.getAll("seat/");
    expect([after.count, after.revision - before.revision]).toEqual([1, before.count - 1]);
  }));

test("a holder's label is escaped in the message, and exact in the error's field", () =>
  simulate({ members: 1 }, async (sim) => {
    const label = "a\x1b[2J\nb";
    await sim.client().locks.acquire("seat", { label });
    const error = await failureOf(sim.client().locks.acquire("seat", { timeout: "1s" }));
    expect(error.message).toContain("a\\u001b[2J\\u000ab@");
    expect(error.holder?.label).toBe(label);
  }));

test("code that takes both a Redlock and a lock excludes code that takes either", () =>
  simulate({ members: 1 }, async (sim) => {
    const [client, other] = [sim.client(), sim.client()];
    await new Redlock([client]).using(["a"], 5_000, () =>
      client.locks.request("a", async () => {
        expect(await other.locks.try("a")).toBeNull();
        const second = new Redlock([other], { retryCount: 0 }).acquire(["a"], 1_000);
        expect((await failureOf(second)).name).toBe("ExecutionError");
      }),
    );
  }));
