import { AsyncLocalStorage } from "node:async_hooks";

/** Makes a call as an unrelated task of the process would, such as from a transaction's body. */
export const asOtherTask: <Result>(call: () => Result) => Result = AsyncLocalStorage.snapshot();
