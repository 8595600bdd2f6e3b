/** The parts from which `conclave/testing` builds a client on a simulated clock and network. No semver. */

export { Client } from "./client.ts";
export { Namespace } from "./etcd/kv/keys.ts";
export { clientSettings } from "./etcd/options.ts";
export { ShardKeys } from "./fleets/shards/group/format.ts";
export { checkOptions, must, mustCount, type Rules } from "./support/arguments/arguments.ts";
export { durationMs } from "./support/arguments/limits.ts";
export { checkSurplus, rejectSurplus } from "./support/arguments/surplus.ts";
export type { BegunHold, Checkable, TimedLockChange } from "./support/runtime/runtime.ts";
