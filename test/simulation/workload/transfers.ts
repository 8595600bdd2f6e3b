import { nextChance } from "@conclave/base";
import { countChecked } from "../checks/coverage.ts";
import { ACCOUNTS, LAST_TRANSFER } from "../checks/recipes.ts";
import { check } from "../checks/violation.ts";
import type { Application } from "./application.ts";
import type { WorkClient } from "./client.ts";
import { afterFaults, drawTimeout, duringFaults, resultOf } from "./steps.ts";

const KEYS = [0, 1, 2].map((id) => `${ACCOUNTS}${id}`);

/** Two applications move money between accounts with `transact`, and audit the total. */
export async function workOnTransfers(client: WorkClient): Promise<void> {
  const step = (app: Application) =>
    Promise.all([
      transfer(client, app),
      audit(client, app),
      nextChance(client.prng, 0.3) && commitUnderLock(client, app),
    ]);
  await Promise.all(["a", "b"].map((name) => duringFaults(client, name, step)));
  await afterFaults(client, "a", (app) => transfer(client, app));
}

/** T2: `onCommit` runs once if the transaction resolves, and otherwise not at all. */
async function transfer(client: WorkClient, app: Application): Promise<boolean> {
  const { transfers } = client.history.recipes;
  const id = client.drawUnique();
  const at = client.below(KEYS.length);
  const [from, to] = [KEYS[at]!, KEYS[(at + 1) % KEYS.length]!];
  const amount = 1 + client.below(100);
  const isolation = nextChance(client.prng, 0.5) ? "serializable" : "serializable-snapshot";
  let callbacks = 0;
  transfers.set(id, "unknown");
  const committing = app.sdk.transact(
    async (tx) => {
      const [source, target] = await tx.get([from, to]);
      await app.think(50);
      tx.put(from, `${Number(source) - amount}`);
      tx.put(to, `${Number(target) + amount}`);
      tx.put(LAST_TRANSFER, id);
      tx.onCommit(() => {
        callbacks += 1;
      });
    },
    { isolation, ...drawTimeout(client) },
  );
  const { outcome } = await resultOf(app, `transfer ${id}`, committing);
  transfers.set(id, outcome);
  countChecked("commitCallbacks");
  check(
    callbacks === Number(outcome === "applied"),
    () => `T2: transfer ${id} was reported as ${outcome}, and onCommit ran ${callbacks} times`,
  );
  return outcome === "applied";
}

/** T3: a transaction that requires a lock does not commit after the lock's release, whether or not its holder knows of that. */
async function commitUnderLock(client: WorkClient, app: Application): Promise<void> {
  const { sdk } = app;
  const name = `required/${client.drawUnique()}`;
  const acquired = await resultOf(
    app,
    `lock ${name}`,
    sdk.locks.acquireFor(name, "10s", drawTimeout(client)),
  );
  if (acquired.outcome !== "applied") return;
  const lock = acquired.value;
  let isReleased = false;
  const committing = sdk.transact(async (tx) => {
    tx.require(lock);
    tx.put("required-value", name);
    if (nextChance(client.prng, 0.5)) return;
    await sdk.locks.fromToken(name, lock.token).release(drawTimeout(client));
    isReleased = true;
  }, drawTimeout(client));
  const { outcome } = await resultOf(app, `commit under ${name}`, committing);
  if (isReleased) countChecked("requiredLocks");
  check(
    !isReleased || outcome !== "applied",
    () => `T3: a transaction committed after the release of ${name}, which it required`,
  );
}

/** T1: separate reads see one revision, in every attempt. */
async function audit(client: WorkClient, app: Application): Promise<void> {
  const reading = app.sdk.transact(async (tx) => {
    let total = 0;
    for (const key of KEYS) total += Number(await tx.get(key));
    check(total === 0, () => `T1: ${app.processName} read balances that add up to ${total}`);
  }, drawTimeout(client));
  await resultOf(app, "audit", reading);
}
