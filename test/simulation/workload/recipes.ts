import { nextChance } from "@conclave/base";
import { type Application, runApplication } from "./application.ts";
import type { WorkClient } from "./client.ts";

/** Longest that a lock or a term is waited for. */
const WAIT = "3s";
/** Longest that one is held. Milliseconds. */
const HOLD_MS_MAX = 300;

/** A sale: requests arrive faster than the lock serves them, and most of them time out. */
const SALE = { requests: 12, intervalMsMax: 8, timeoutMs: 60, holdMsMax: 30, pauseMsMax: 4_000 };

/**
 * Three tasks of a client of the SDK: one takes locks, one overloads a lock, and one stands for an
 * election. Every hold is written down.
 */
export async function workOnRecipes(client: WorkClient): Promise<void> {
  await runApplication(client, "worker", async (app) => {
    await Promise.all([takeLocks(client, app), overloadLock(client, app), standForElection(app)]);
    await acquireAgain(app, ["job", "sale", "leader"]);
  });
}

/** V1: once the faults are over, no key of a failed call or of a dead process blocks a name. */
export async function acquireAgain(app: Application, names: readonly string[]): Promise<void> {
  const left = [...names];
  while (left.length > 0 && !app.isClosing) {
    await outcomeOf(
      app,
      "last lock",
      app.sdk.locks.request(left.slice(0, 1), () => left.shift()),
    );
    await app.think();
  }
}

async function takeLocks(client: WorkClient, app: Application): Promise<void> {
  while (!app.isStopping) {
    await app.think();
    const work = async (): Promise<void> => {
      await app.think(HOLD_MS_MAX);
    };
    const name = nextChance(client.prng, 0.7) ? "job" : `job/${client.below(2)}`;
    await outcomeOf(app, `lock ${name}`, app.sdk.locks.request(name, { timeout: WAIT }, work));
  }
}

async function overloadLock(client: WorkClient, app: Application): Promise<void> {
  const work = () => app.think(SALE.holdMsMax);
  while (!app.isStopping) {
    const requests: Promise<void>[] = [];
    while (requests.length < SALE.requests) {
      const names = nextChance(client.prng, 0.7) ? ["sale"] : ["sale", "stock"];
      const request = app.sdk.locks.request(names, { timeout: SALE.timeoutMs }, work);
      requests.push(outcomeOf(app, `lock ${names}`, request));
      await app.think(SALE.intervalMsMax);
    }
    await Promise.all(requests);
    await app.think(SALE.pauseMsMax);
  }
}

async function standForElection(app: Application): Promise<void> {
  const election = app.sdk.election("leader");
  while (!app.isStopping) {
    await app.think();
    const term = async (): Promise<void> => {
      const elected = await election.campaign({ timeout: WAIT });
      await app.think(HOLD_MS_MAX);
      if (!elected.signal.aborted) await elected.resign();
    };
    await outcomeOf(app, "term", term());
  }
}

/** Under faults any call may fail; what must hold is said by the holds. A mistake of the code itself is no such failure. */
async function outcomeOf(app: Application, what: string, work: Promise<unknown>): Promise<void> {
  try {
    await work;
    app.note(`${what}: done`);
  } catch (error) {
    const code = error instanceof Error && "code" in error ? String(error.code) : null;
    if (code === null) throw error;
    app.note(`${what}: ${code}`);
  }
}
