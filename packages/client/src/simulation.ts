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
