// @module-tag locks
// @module-tag needs/cpu

import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { simulate } from "@conclave/testing";
import { expect, onTestFinished, test, vi } from "vitest";
import { Entry } from "../../../packages/client/src/ownership/mutex/mutex.ts";

/** Real time passes between the check of a grant and the start of its hold, unlike virtual time. */
function loseSessionAfterNextGrant(): void {
  const { grant } = Entry.prototype;
  const spy = vi.spyOn(Entry.prototype, "grant").mockImplementationOnce(function (
    this: Entry,
    view,
  ) {
    const granted = grant.call(this, view);
    this.session.onLeaseNotFound();
    return granted;
  });
  onTestFinished(() => spy.mockRestore());
}

test("a lock whose session is lost just after the grant is reported as ended, and runs no callback", () =>
  simulate({ members: 1 }, async (sim) => {
    const onEnd = vi.fn();
    subscribe("conclave.hold.end", onEnd);
    onTestFinished(() => void unsubscribe("conclave.hold.end", onEnd));
    const body = vi.fn();
    loseSessionAfterNextGrant();
    await expect(sim.client().locks.request("a", body)).rejects.toMatchObject({
      code: "LOCK_LOST",
      outcome: "not-applied",
    });
    expect(sim.history.holds.map(({ end }) => end)).toEqual([expect.any(String)]);
    expect(onEnd).toHaveBeenCalledOnce();
    expect(body).not.toHaveBeenCalled();
  }));

test("a lock's until() resolves when its holder is asked to stop, while it is still held", () =>
  simulate({ members: 1 }, async (sim) => {
    const client = sim.client();
    const lock = await client.locks.acquire("a");
    const closing = client.close({ grace: "5s" });
    await lock.until();
    expect(lock.lost.aborted).toBe(false);
    await lock.release();
    await closing;
  }));

test("a job run's lost signal aborts with its lock, and not with its timeout", () =>
  simulate({ members: 1 }, async (sim) => {
    const client = sim.client();
    const seen: boolean[][] = [];
    const running = client.once(
      "job",
      async ({ signal, lost }) => {
        await sim.sleep("2s");
        seen.push([signal.aborted, lost.aborted]);
        await sim.expire(client);
        await sim.sleep("1s");
        seen.push([signal.aborted, lost.aborted]);
      },
      { timeout: "1s" },
    );
    await Promise.allSettled([running, sim.advance("5s")]);
    expect(seen).toEqual([
      [true, false],
      [true, true],
    ]);
  }));
