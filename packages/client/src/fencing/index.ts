/**
 * Helpers that check fencing tokens at the protected resource. This entry has no dependencies, so services that hold no locks themselves can
 * use it.
 * @module
 */
export { type FenceGate, type FenceStore, fenceGate, memoryFenceStore } from "./fence-gate.ts";
export { type FenceToken, fenceRevision, fenceText, StaleFenceError } from "./fence-token.ts";
export { grpcFenced, setFenceMetadata } from "./grpc-fence.ts";
export {
  expressFence,
  FENCE_HEADER,
  type FenceCheck,
  type FenceRefusal,
  fastifyFence,
  fenceHeaders,
  fenceRefusal,
  honoFence,
} from "./http-fence.ts";
export { type FoundObject, type ObjectPrecondition, objectPrecondition } from "./object-fence.ts";
export { presentFence } from "./postgres-fence.ts";
export { POSTGRES_FENCE_MIGRATION } from "./postgres-migration.ts";
export {
  type SqlDialect,
  type SqlFence,
  type SqlFenceColumn,
  type SqlFragment,
  type SqlQuery,
  sqlFence,
} from "./sql-fence.ts";
