import { nextBelow, type Prng } from "@conclave/base";
import { workOnBarriers, workOnHeldBarrier } from "./barriers.ts";
import type { WorkClient } from "./client.ts";
import { workOnElections } from "./elections.ts";
import { workOnEntities } from "./entities.ts";
import { workOnKeys } from "./key-value.ts";
import { workOnLatches } from "./latches.ts";
import { workOnLeases } from "./leases.ts";
import { workOnLocks } from "./locks.ts";
import { workOutsidePrefix } from "./other-user.ts";
import { workOnOrders, workOnOutcomes } from "./outcomes.ts";
import { workOnRecipes } from "./recipes.ts";
import { workOnRegisters } from "./registers.ts";
import { workOnSdkWatches } from "./sdk-watches.ts";
import { SERVICE_PREFIX, workOnServiceQueues } from "./service-queues.ts";
import { workOnTransfers } from "./transfers.ts";
import { APP, OTHER, ROOT, type User, userOf } from "./users.ts";
import { workOnWatches } from "./watches.ts";

export interface Workload {
  readonly work: (client: WorkClient) => Promise<void>;
  /** In a cluster with users, the client may access only the keys with this prefix. */
  readonly prefix: string;
}

/** Every run has these. Only root may compact. */
const WORKS_ALWAYS: readonly Workload[] = [
  { work: workOnKeys, prefix: ROOT },
  { work: workOnKeys, prefix: "k/" },
  { work: workOnWatches, prefix: ROOT },
];

/** A run has any selection of these. */
const WORKS: readonly Workload[] = [
  { work: workOnLeases, prefix: "l/" },
  { work: workOnKeys, prefix: "k/" },
  { work: workOnRecipes, prefix: APP },
  { work: workOnRegisters, prefix: "r/" },
  { work: workOutsidePrefix, prefix: OTHER },
  { work: workOnLocks, prefix: "lock/" },
  { work: workOnRegisters, prefix: "r/" },
  { work: workOnRecipes, prefix: APP },
  { work: workOnWatches, prefix: "k/" },
  { work: workOnElections, prefix: "election/" },
  { work: workOnSdkWatches, prefix: ROOT },
];

/** Each of these has many callers, so a run has at most {@link LARGE_WORKS_MAX} of them. */
const LARGE_WORKS: readonly Workload[] = [
  { work: workOnOutcomes, prefix: APP },
  { work: workOnOrders, prefix: APP },
  { work: workOnServiceQueues, prefix: SERVICE_PREFIX },
  { work: workOnBarriers, prefix: APP },
  { work: workOnHeldBarrier, prefix: APP },
  { work: workOnLatches, prefix: APP },
  { work: workOnTransfers, prefix: APP },
  { work: workOnEntities, prefix: APP },
];
const LARGE_WORKS_MAX = 4;

export const USERS: readonly User[] = [
  ...new Set([...WORKS_ALWAYS, ...WORKS, ...LARGE_WORKS].map(({ prefix }) => prefix)),
].map(userOf);

export function drawWorkloads(prng: Prng): readonly Workload[] {
  return [
    ...WORKS_ALWAYS,
    ...drawSome(WORKS, WORKS.length, prng),
    ...drawSome(LARGE_WORKS, LARGE_WORKS_MAX, prng),
  ];
}

/** The number is drawn first, so that few workloads are as likely as many. */
function drawSome(all: readonly Workload[], countMax: number, prng: Prng): readonly Workload[] {
  const left = [...all];
  const drawn: Workload[] = [];
  for (let count = nextBelow(prng, countMax + 1); count > 0; count -= 1) {
    drawn.push(...left.splice(nextBelow(prng, left.length), 1));
  }
  return drawn;
}
