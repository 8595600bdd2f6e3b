import type { ViewName, Views } from "@conclave/console";
import type { ViewContext } from "./feed/view-context.ts";
import { readBarrier, readBarriers } from "./views/barriers.ts";
import { readJobQueue, readJobQueues } from "./views/job-queues.ts";
import { readAccess, readKey, readKeys } from "./views/keys.ts";
import { readLeases } from "./views/leases.ts";
import { readMembers } from "./views/members.ts";
import { readOnce, readOnces } from "./views/onces.ts";
import { readOverview } from "./views/overview.ts";
import { readQueue, readQueues } from "./views/queues.ts";
import { readSchedule, readSchedules } from "./views/schedules.ts";
import { readInstance, readInstances, readServices } from "./views/services.ts";
import { readShardGroups, readShards, readShardWorkers } from "./views/shards.ts";

/** Whether a view changes only when the queue feed does. All other views are read twice a second. */
export function dependsOnFeedOnly(name: string, query: URLSearchParams): boolean {
  return name === "frame" || (name === "queues" && query.get("kind") !== "election");
}

/** Readers run several times a second while a page is open, so their cost must not grow with the store. */
export const readersOfViews: {
  readonly [Name in ViewName]: (context: ViewContext, query: URLSearchParams) => Views[Name];
} = {
  frame: () => null,
  overview: readOverview,
  queues: readQueues,
  queue: readQueue,
  barriers: readBarriers,
  barrier: readBarrier,
  leases: readLeases,
  services: readServices,
  instances: readInstances,
  instance: readInstance,
  "shard-groups": readShardGroups,
  "shard-workers": readShardWorkers,
  shards: readShards,
  schedules: readSchedules,
  schedule: readSchedule,
  onces: readOnces,
  once: readOnce,
  "job-queues": readJobQueues,
  "job-queue": readJobQueue,
  members: readMembers,
  access: readAccess,
  keys: readKeys,
  key: readKey,
};
