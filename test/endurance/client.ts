/** A client process of the endurance run. It needs `--expose-gc`. */
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, createClient } from "@conclave/client";
import { closeOnSignals } from "@conclave/client/shutdown";
import { FAILURES } from "./failures.ts";
import { median } from "./levels.ts";
import type { ClientPlan, ClientReport } from "./messages.ts";
import { type Activity, RECIPES } from "./recipes.ts";

const ACTIVITY_PAUSE_MS = 400;
const HOT_LOCK_PAUSE_MS = 150;
/** The 400 locks of one minute take only about 2 MiB, so a leak of them would count as noise. */
const LOCK_PADDING_BYTES = 32 * 1024;
/** An activity that takes longer is considered hung. */
const ACTIVITY_MS_MAX = 60_000;

const plan: ClientPlan = JSON.parse(process.argv[2] ?? "");
const newClient = (): Client => createClient(plan.endpoints, { ...plan.options, timeout: "30s" });
const client = newClient();
const errors: string[] = [];
const hotLockMs: number[] = [];
/** Memory that is freed only with its lock. */
const lockPadding = new WeakMap<object, ArrayBuffer>();
let activities = 0;

const ACTIVITIES: Readonly<Record<string, Activity>> = {
  ...RECIPES,
  ...FAILURES,
  async shortLivedClient(_, name) {
    await using other = newClient();
    await other.locks.acquire(name);
  },
};

const reportAs = (what: string) => (error: unknown) => void errors.push(`${what}: ${error}`);

/** The recipes that a service runs for as long as it lives. */
async function joinFleet(): Promise<void> {
  client
    .election("leader")
    .lead((term) => term.until())
    .catch(reportAs("leader"));
  client
    .shards("feeds", { count: 8 })
    .run((shard) => shard.until())
    .catch(reportAs("feeds"));
  client
    .shards("tenants", { ids: [] })
    .run((shard) => shard.until())
    .catch(reportAs("tenants"));
  client.schedule("tick", "* * * * * *", async () => "done", { history: 10 });
  client.queue("mails", { keep: "3s" }).work(async () => {});
  await client.services.register("fleet", { addr: `${plan.name}:80` }, { drain: 0 });
  await client.services.use("fleet");
  // A callback that runs all the time keeps async context on. Its lock also shows a lost session.
  client.locks.request(`own/${plan.name}`, (lock) => lock.until()).catch(reportAs("own lock"));
}

/** Sets the timer for its next run inside the callback, so each run inherits the async context of the previous one. */
function pollHotLock(): void {
  const startedMs = performance.now();
  const request = client.locks.request("hot", (lock) => {
    lockPadding.set(lock, new ArrayBuffer(LOCK_PADDING_BYTES));
    hotLockMs.push(performance.now() - startedMs);
    setTimeout(pollHotLock, HOT_LOCK_PAUSE_MS);
  });
  request.catch(reportAs("hot lock"));
}

async function repeatActivities(): Promise<never> {
  for (let round = 0; ; round += 1) {
    for (const [kind, activity] of Object.entries(ACTIVITIES)) {
      const timer = setTimeout(reportAs(kind), ACTIVITY_MS_MAX, "it does not end");
      try {
        await activity(client, `${kind}-${plan.name}-${round}`);
        activities += 1;
      } catch (error) {
        reportAs(kind)(error);
      }
      clearTimeout(timer);
      await sleep(ACTIVITY_PAUSE_MS);
    }
  }
}

function report(): ClientReport {
  gc!();
  gc!(); // Waits for the buffers that the first collection frees in the background.
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return {
    memoryBytes: heapUsed + arrayBuffers,
    hotLockMs: median(hotLockMs.splice(0)),
    activities,
    errors: errors.splice(0),
  };
}

closeOnSignals(client, { grace: "2s" });
process.on("disconnect", () => process.exit());
process.on("message", () => process.send?.(report()));
await joinFleet();
if (!plan.isVisitor) {
  pollHotLock();
  await repeatActivities();
}
