/** Runs callbacks when the process exits, from one listener that exists only while it is needed. */
import { Callbacks } from "../support/async/callbacks.ts";

const callbacks = new Callbacks();
const callAll = (): void => callbacks.callAll();
const stopListening = (): void => void process.off("exit", callAll);

/** Requires: `callback` never throws. @returns a function that removes it */
export function atExit(callback: () => void): () => void {
  if (callbacks.isEmpty) process.on("exit", callAll);
  return callbacks.add(callback, stopListening);
}
