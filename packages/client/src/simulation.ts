/**
 * A client in parts, for whoever gives it time, chance and network of their own: `conclave/testing`; or reads and changes what clients store: the
 * server's console. No semver.
 */
export { checkOptions, mustCount, type Rules } from "./arguments.ts";
export { Client } from "./client.ts";
export { decodeEndpoint, type Endpoint } from "./discovery/endpoint.ts";
export { type Definition, definitionOf } from "./jobs/definition.ts";
export { forgetSeen } from "./jobs/forget-seen.ts";
export { onceKeys, scheduleKeys } from "./jobs/keys.ts";
export { recordByHand } from "./jobs/new-run.ts";
export { type RunReport, reportOf } from "./jobs/reports.ts";
export { KeyValue } from "./kv/key-value.ts";
export { Namespace } from "./kv/keys.ts";
export { type Duration, durationMs } from "./limits.ts";
export {
  entryFacts,
  isDelay,
  ownerOf,
  type StandingEntry,
  standingIn,
} from "./locks/query.ts";
export { type ConnectOptions, clientTerms } from "./options.ts";
export {
  byOrder,
  claimedIn,
  countsIn,
  headIn,
  isBehind,
  NO_HEAD,
  runningJob,
  workerIn,
} from "./queue/contents.ts";
export { jobFrom, QueueKeys, uidOf } from "./queue/format.ts";
export type { RunningJob } from "./queue/options.ts";
export { pauseSeen } from "./queue/pause-seen.ts";
export { type BegunHold, type Runtime, systemRuntime } from "./runtime.ts";
export type { ClosableCaller } from "./transport/transport.ts";

/**
 * Loads at once what a client loads on demand, for simulated time does not wait for files. By the same imports: each of them has a file
 * of its own in the published package, which is read at the first.
 */
export const loadOnDemand = (): Promise<unknown> =>
  Promise.all([
    import("./admin/admin.ts"),
    import("./admin/users.ts"),
    import("./barriers/barrier.ts"),
    import("./chaos.ts"),
    import("./discovery/registration.ts"),
    import("./discovery/service.ts"),
    import("./elections/campaign.ts"),
    import("./elections/lead.ts"),
    import("./elections/observe.ts"),
    import("./elections/resume.ts"),
    import("./jobs/once.ts"),
    import("./jobs/scheduler.ts"),
    import("./locks/lock-requests.ts"),
    import("./mirror/live.ts"),
    import("./mirror/mirror.ts"),
    import("./queue/queue-room.ts"),
    import("./rate-limits/limiter.ts"),
    import("./session/keep-alive-worker.ts"),
    import("./transact/counter.ts"),
    import("./transact/transact.ts"),
    import("./transport/auth-caller.ts"),
    import("./transport/check-tls.ts"),
  ]);
