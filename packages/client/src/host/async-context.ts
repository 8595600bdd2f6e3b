/** Async context that is on only while a callback needs it, because it slows down the process. */
import { AsyncLocalStorage } from "node:async_hooks";

/** Only Node gains from disabling async context, and workerd throws. Node 20 has no user agent. */
const { navigator } = globalThis as { readonly navigator?: { readonly userAgent?: string } };
export const IS_NODE: boolean = navigator?.userAgent?.startsWith("Node.js") ?? true;

const storages: AsyncLocalStorage<unknown>[] = [];
/** The callbacks and the locks of tasks that need async context. Count. */
let runningCount = 0;
let isLingering = false;

/** Async context that is valid between {@link onCallbackStarted} and {@link onCallbackEnded}. */
export function newTaskStorage<Store>(): AsyncLocalStorage<Store> {
  const storage = new AsyncLocalStorage<Store>();
  storages.push(storage);
  return storage;
}

export function onCallbackStarted(): void {
  runningCount += 1;
}

/**
 * Before Node 24, async context slows down every `await`. Turning it on is slow too, so it stays on
 * for the pending microtasks.
 */
export function onCallbackEnded(): void {
  runningCount -= 1;
  if (!IS_NODE || runningCount > 0 || isLingering) return;
  isLingering = true;
  process.nextTick(() => {
    isLingering = false;
    if (runningCount > 0) return;
    for (const storage of storages) storage.disable();
  });
}
