/** The formats that the SDK stores, and the parts of a client, for the server's console, command line and discovery route. No semver. */

export { REDLOCK_PREFIX, redlockNameOf, redlockQueueOf } from "./adapters/redlock-names.ts";
export { readSnapshotBytes, verifiedSnapshotBytes } from "./admin/snapshot-bytes.ts";
export { mayBeHold, ticketKey } from "./barriers/hold-format.ts";
export {
  olderLatchName,
  type StoredCyclicBarrier,
  type StoredLatch,
  type StoredParty,
  storedCyclicBarrierOf,
  storedLatchOf,
  storedPartyOf,
} from "./barriers/recognize.ts";
export { roundsKey } from "./barriers/rounds.ts";
export { Client } from "./client.ts";
export { connectWithWording } from "./connect.ts";
export { parseAddress } from "./discovery/address.ts";
export { servicePrefix } from "./discovery/endpoint.ts";
export { checkRegistration } from "./discovery/registration.ts";
export { priorityOfKey } from "./elections/priority.ts";
export type { Wording } from "./errors/wording.ts";
export { definitionOf, onceKeys, type RunReport, reportOf, scheduleKeys } from "./jobs/format.ts";
export { requestRun } from "./jobs/stored-run.ts";
export { KeyValue } from "./kv/key-value.ts";
export { Namespace } from "./kv/keys.ts";
export { withHolder } from "./locks/explain-timeout.ts";
export { lockQueryOf } from "./locks/query.ts";
export {
  entryFacts,
  isDelay,
  ownerOf,
  type QueuedEntry,
  queuedIn,
} from "./locks/queued-entries.ts";
export { clientSettings } from "./options.ts";
export {
  claimedKeys,
  countsOf,
  decodeHead,
  decodeJob,
  NO_HEAD,
  parentOf,
  pausedText,
  QueueKeys,
  type RunningJob,
  runningJob,
  uidOf,
  unclaimedIn,
} from "./queue/format.ts";
export { isCertificateFailure } from "./runtime/retry.ts";
export { systemRuntime } from "./runtime/runtime.ts";
export { processOfLease } from "./session/lease-process.ts";
export { setDrained } from "./shards/group/definition.ts";
export { SHARDS_MAX, SHARDS_PREFIX, ShardKeys } from "./shards/group/format.ts";
export { GroupState } from "./shards/group/group.ts";
export { type ShardsStatus, statusOf } from "./shards/status.ts";
export { checkedTls } from "./transport/check-tls.ts";
