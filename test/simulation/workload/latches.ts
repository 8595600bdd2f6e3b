import { countChecked } from "../checks/coverage.ts";
import { check } from "../checks/violation.ts";
import type { Application } from "./application.ts";
import type { WorkClient } from "./client.ts";
import { afterFaults, drawTimeout, duringFaults, resultOf, waitThroughFaults } from "./steps.ts";

const NAMES = ["a", "b"] as const;

/** What the callers know of one latch. */
interface Counts {
  readonly latch: string;
  /** The name of every call, except those that reported `not-applied`. */
  readonly possible: string[];
  /** The names of the calls that resolved. */
  readonly certain: Set<string>;
}

/** B5: a latch counts each name once, however often it is repeated, and opens when all have. */
export async function workOnLatches(client: WorkClient): Promise<void> {
  let current = newCounts(client);
  const counters = NAMES.map((by) =>
    duringFaults(client, by, async (app) => {
      if (current.certain.size === NAMES.length) current = newCounts(client);
      await countDown(client, app, current, by);
    }),
  );
  const waiter = duringFaults(client, "waiter", async (app) => {
    const { latch, possible } = current;
    if (!(await waitThroughFaults(client, app, latch, app.sdk.latch(latch)))) return;
    check(new Set(possible).size === NAMES.length, () => `B5: ${latch} opened after [${possible}]`);
  });
  const finish = async (app: Application): Promise<boolean> => {
    await Promise.all(NAMES.map((by) => countDown(client, app, current, by)));
    return current.certain.size === NAMES.length;
  };
  await Promise.all([waiter, Promise.all(counters).then(() => afterFaults(client, "all", finish))]);
}

function newCounts(client: WorkClient): Counts {
  return { latch: `latch/${client.drawUnique()}`, possible: [], certain: new Set() };
}

async function countDown(
  client: WorkClient,
  app: Application,
  { latch, possible, certain }: Counts,
  by: string,
): Promise<void> {
  const countedMin = new Set([...certain, by]).size;
  possible.push(by);
  const options = { by, ...drawTimeout(client) };
  const counting = app.sdk.latch(latch, { count: NAMES.length }).countDown(options);
  const result = await resultOf(app, `count down ${latch}`, counting);
  if (result.outcome === "not-applied") possible.splice(possible.indexOf(by), 1);
  if (result.outcome !== "applied") return;
  certain.add(by);
  countChecked("latches");
  const counted = NAMES.length - result.value;
  check(
    counted >= countedMin && counted <= new Set(possible).size,
    () => `B5: ${latch} has counted ${counted} after [${possible}]`,
  );
}
