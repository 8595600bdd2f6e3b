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
  type SettingsInput,
} from "./redlock.ts";
export { LockError, RedlockV4 } from "./redlock-4.ts";
