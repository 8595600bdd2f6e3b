import { nextChance } from "@conclave/base";
import type { ArriveOptions, BarrierPhase, Session, Tripped } from "@conclave/client";
import { countChecked } from "../checks/coverage.ts";
import { BARRIER, PARTIES } from "../checks/recipes.ts";
import { check } from "../checks/violation.ts";
import type { BarrierCall } from "../recipe-history.ts";
import type { Application } from "./application.ts";
import type { WorkClient } from "./client.ts";
import { afterFaults, drawTimeout, duringFaults, resultOf, waitThroughFaults } from "./steps.ts";

const GATE = "barrier/gate";

/** Parties meet at a cyclic barrier, and retry when it breaks. In the end, all pass together. */
export async function workOnBarriers(client: WorkClient): Promise<void> {
  const unnamed = nextChance(client.prng, 0.5) ? PARTIES[0] : null;
  await Promise.all(
    PARTIES.map((by) =>
      duringFaults(client, by, (app) =>
        meet(client, app, { ...drawTimeout(client), ...(by !== unnamed && { by, step: 1 }) }),
      ),
    ),
  );
  await afterFaults(client, "all", async (app) => {
    const calls = PARTIES.map((by) => meet(client, app, { by, step: 1, timeout: "4s" }));
    return !(await Promise.all(calls)).includes(false);
  });
}

const sessions = new WeakMap<Application, Session>();

/** The checker attributes keys by their names and leases, so each call must know its session. */
function sessionOf(app: Application): Session {
  const last = sessions.get(app) ?? app.sdk.session;
  const session = last.state === "lost" ? last.fork() : last;
  sessions.set(app, session);
  return session;
}

/** Passes the barrier, or enters and leaves a phase. @returns whether that succeeded */
async function meet(
  client: WorkClient,
  app: Application,
  options: ArriveOptions,
): Promise<boolean> {
  const session = sessionOf(app);
  const opened = await resultOf(app, "open", session.open());
  if (opened.outcome !== "applied") return false;
  const call: BarrierCall = {
    // Without a name, a restarted process is another party.
    party: options.by ?? app.processName,
    lease: opened.value,
    startRevision: client.history.newest.revision,
    endRevision: Number.POSITIVE_INFINITY,
    outcome: "unknown",
    generation: 0,
    isLast: false,
    insideMs: 0,
    leftMs: Number.POSITIVE_INFINITY,
  };
  client.history.recipes.barrierCalls.push(call);
  const barrier = app.sdk.barrier(BARRIER, { parties: PARTIES.length });
  const method = nextChance(client.prng, 0.5) ? "enter" : "arriveAndWait";
  const arriving = barrier[method]({ ...options, session });
  if (!client.isStopping && nextChance(client.prng, 0.1)) {
    void app.think(300).then(() => app.isStopping || app.crash());
  }
  const result = await resultOf<Tripped | BarrierPhase>(app, method, arriving);
  call.outcome = result.outcome;
  call.endRevision = client.history.newest.revision;
  if (result.outcome !== "applied") return false;
  const passed = result.value;
  call.generation = passed.generation;
  call.isLast = passed.isLast;
  if (!("leave" in passed)) return true;
  await app.think(300);
  if (!passed.lost.aborted) call.insideMs = client.nowMs;
  const left = await resultOf(app, "leave", passed.leave({ timeout: "2s" }));
  if (left.outcome === "applied") call.leftMs = client.nowMs;
  return left.outcome === "applied";
}

/** B4: a barrier without parties blocks from `hold` to `release`, and no longer. */
export async function workOnHeldBarrier(client: WorkClient): Promise<void> {
  /** Identifies the hold that is certainly in force. */
  let held: string | null = null;
  const release = async (app: Application): Promise<boolean> => {
    held = null;
    const releasing = app.sdk.barrier(GATE).release(drawTimeout(client));
    return (await resultOf(app, "release", releasing)).outcome === "applied";
  };
  const operator = duringFaults(client, "operator", async (app) => {
    const holding = app.sdk.barrier(GATE).hold(drawTimeout(client));
    if ((await resultOf(app, "hold", holding)).outcome === "applied") held = client.drawUnique();
    await app.think(1_000);
    await release(app);
  });
  const waiter = duringFaults(client, "waiter", async (app) => {
    const before = held;
    if (!(await waitThroughFaults(client, app, GATE, app.sdk.barrier(GATE)))) return;
    if (before !== null) countChecked("heldBarriers");
    check(held === null || held !== before, () => `B4: ${app.processName} passed a held barrier`);
  });
  await Promise.all([waiter, operator.then(() => afterFaults(client, "operator", release))]);
}
