export type { Loose } from "@conclave/base";
export {
  ExecutionError,
  type ExecutionResult,
  type ExecutionStats,
  Lock,
  Redlock,
  Redlock as default,
  type RedlockAbortSignal,
  ResourceLockedError,
  type Settings,
} from "./redlock.ts";
export { LockError, RedlockV4 } from "./redlock-4.ts";
