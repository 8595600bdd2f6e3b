/** The parts from which `conclave/testing` builds a client on a simulated clock and network. No semver. */
export { checkOptions, mustCount, type Rules } from "./arguments/arguments.ts";
export { durationMs } from "./arguments/limits.ts";
export { Client } from "./client.ts";
export { Namespace } from "./kv/keys.ts";
export { clientSettings } from "./options.ts";
export type { BegunHold, Checkable, TimedLockChange } from "./runtime/runtime.ts";
export { ShardKeys } from "./shards/group/format.ts";
