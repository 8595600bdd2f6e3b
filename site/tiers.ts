/** Which parts of the API most programs need, and which are advanced. The build fails if a name here does not exist. */

/** The exports that each topic lists first, in this order. All others are listed as advanced or supporting. */
export const COMMON_EXPORTS = [
  ...["Election", "LeadOptions", "Term", "Shards", "ShardRunOptions", "Shard", "ShardOwners"],
  ...["Locks", "LockOptions", "Hold", "Fence", "TimedLock"],
  ...["Services", "RegisterOptions", "Registration", "Service"],
  ...["presentFence", "POSTGRES_FENCE_MIGRATION", "sqlFence", "StaleFenceError"],
  ...["createClient", "Client", "ConnectOptions", "closeOnSignals", "ShutdownOptions", "Leases"],
  ...["ConclaveError", "LockLostError"],
  ...["Kv", "KeyValue", "Watch", "WatchEvent", "Live", "Mirror", "Transaction"],
  ...["Schedule", "ScheduleOptions", "Queue", "Job"],
  ...["Limiter", "CyclicBarrier", "Latch"],
  ...["ConclaveModule", "Redlock", "meterConclave", "traceConclave"],
  ...["expressRateLimitStore", "fastifyRateLimitStore", "nodeCronCoordinator"],
  ...["Admin", "Users"],
  ...["startTestServer", "simulate", "Simulation"],
  ...["startServer", "ServerOptions", "RunningServer"],
];

/** The members that their page lists last, as advanced. This also applies where they are inherited. */
export const ADVANCED_MEMBERS: Readonly<Record<string, readonly string[]>> = {
  ConnectOptions: ["retry", "transport"],
  Election: ["campaign", "resume"],
  Hold: ["contended", "guard", "guards", "key", "keys", "scope"],
  Kv: ["compact"],
  LeadOptions: ["onOverrun", "settle"],
  LockOptions: ["delay", "retain", "session", "steal", "within"],
  Locks: ["fromToken"],
  Ownership: ["guard"],
  RequestOptions: ["reentrant", "releaseInBackground"],
  SessionOptions: ["keepalive", "margin", "renewWhile", "stallLimit"],
  Shards: ["resize"],
  TimedLock: ["guard"],
  Txn: ["asOp"],
  WatchOptions: ["bufferedBytesMax", "bufferedEventsMax"],
};
