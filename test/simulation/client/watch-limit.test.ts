// @module-tag watch
// @module-tag limits
// @module-tag needs/cpu

/** A client that holds more locks than its member allows watches. */
import { type Simulation, simulate } from "@conclave/testing";
import { afterEach, expect, test, vi } from "vitest";
import { FAILED_RETRIES_PER_SECOND_MAX } from "../../../packages/client/src/ownership/holds/own-key-watch.ts";
import { Capacity } from "../../../packages/server/src/member/resources/capacity.ts";

afterEach(() => vi.restoreAllMocks());

/** Acquires locks while the member refuses further watches, as it does when memory is short. */
async function unwatchedLocks(sim: Simulation, count: number) {
  const member = { hasRoom: true, refused: 0, created: 0 };
  vi.spyOn(Capacity.prototype, "allows").mockImplementation((resource) => {
    if (resource !== "watches") return true;
    member[member.hasRoom ? "created" : "refused"] += 1;
    return member.hasRoom;
  });
  const warnings = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const client = sim.client();
  await client.watch("config").started();
  member.hasRoom = false;
  const names = Array.from({ length: count }, (_, at) => `device-${at}`);
  const locks = await Promise.all(names.map((name) => client.locks.acquire(name)));
  const lost = () => locks.filter(({ signal }) => signal.aborted).map(({ name }) => name);
  await sim.sleep("2s");
  return { member, warnings, locks, lost };
}

test(
  "many locks without a watch are kept and checked at a bounded rate, and watched once there is room",
  () =>
    simulate({ members: 1 }, async (sim) => {
      const count = 4 * FAILED_RETRIES_PER_SECOND_MAX;
      const { member, warnings, locks, lost } = await unwatchedLocks(sim, count);
      expect(warnings.mock.calls).toEqual([
        [expect.stringContaining("watch limit exceeded"), { code: "CONCLAVE_HOLD" }],
      ]);
      await sim.client().kv.delete(locks[0]!.key);
      member.refused = 0;
      await sim.sleep("5s");
      expect(member.refused).toBeLessThanOrEqual(5 * FAILED_RETRIES_PER_SECOND_MAX);
      expect(lost()).toEqual(["device-0"]);
      [member.hasRoom, member.created] = [true, 0];
      await sim.sleep("2s");
      expect(member.created).toBe(count - 1);
    }),
  60_000,
);

test("one of a few locks without a watch is lost about a second after its key is deleted", () =>
  simulate({ members: 1 }, async (sim) => {
    const { locks, lost } = await unwatchedLocks(sim, 10);
    await sim.client().kv.delete(locks[9]!.key);
    await sim.sleep("1.2s");
    expect(lost()).toEqual(["device-9"]);
  }));
