/** The SDK's access to async context. */
import { AsyncLocalStorage } from "node:async_hooks";

/**
 * Whether `enterWith` applies to the caller's next `await`. In workerd, it throws. Node has no
 * `navigator` with `--no-experimental-global-navigator`.
 */
export const CAN_ENTER_CONTEXT: boolean =
  globalThis.navigator?.userAgent?.startsWith("Node.js") ?? true;

export function newTaskStorage<Store>(): AsyncLocalStorage<Store> {
  return new AsyncLocalStorage<Store>();
}

/** Returns a function that runs its callback in the async context of this call. */
export function captureContext(): <Result>(callback: () => Result) => Result {
  return AsyncLocalStorage.snapshot();
}
