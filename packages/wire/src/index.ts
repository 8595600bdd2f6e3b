export type {
  AnyMethod,
  Encodable,
  MessageCodec,
  MethodDescriptor,
  ServiceDescriptor,
} from "./codec/message-codec.ts";
export {
  DecodeError,
  EMPTY_BYTES,
  NESTING_DEPTH_MAX,
  Reader,
  UnsafeIntegerError,
} from "./codec/reader.ts";
export { sizeOfInt64Bigint, Writer } from "./codec/writer.ts";
export { WANTS_CURRENT_HEADER } from "./current-header.ts";
export { DEFAULT_REQUEST_BYTES_MAX, DEFAULT_TXN_OPS_MAX } from "./default-limits.ts";
export { type EtcdError, goErrorText } from "./etcd-error.ts";
export * from "./failover.ts";
export * from "./generated/index.ts";
export * from "./generated/views.ts";
export { INDEX_FULL, LIMIT_EXCEEDED } from "./limit-errors.ts";
export {
  type Claim,
  claimOf,
  EXCLUSIVE,
  isDelayValue,
  isSdkCandidate,
  MARKER_PREFIX,
  OWN_PREFIX,
  permitsOf,
  queueOf,
  TIMED_SUFFIX,
  timedEntryLease,
  whichWait,
} from "./lock-queue.ts";
export { PROBE_INTERVAL_TRAILER } from "./probe-interval.ts";
export {
  type LeaseProcess,
  PROCESS_HEADER,
  processOfHeader,
  WANTS_PROCESS_HEADER,
} from "./process-header.ts";
export { NO_AUTHENTICATION } from "./protected-mode-error.ts";
export { quarantined } from "./quarantine-error.ts";
export * from "./registration.ts";
export * from "./server-trailer.ts";
export { TERM_RESULT_REVISIONS, type TermResult } from "./term-result.ts";
export { WatchCancelReasons } from "./watch-cancel-reasons.ts";
export { watchIdOf } from "./watch-id.ts";
export { OUTCOME_VERSION, WRITE_PURPOSE_VERSIONS, type WritePurpose } from "./write-purpose.ts";
