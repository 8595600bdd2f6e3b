/** Runs callbacks when the process exits, from one listener that exists only while it is needed. */
import { Callbacks } from "../support/async/callbacks.ts";

const callbacks = new Callbacks();
const callAll = (): void => callbacks.callAll();
const stopListening = (): void => void process.off("exit", callAll);

function add(callback: () => void): () => void {
  if (callbacks.isEmpty) process.on("exit", callAll);
  return callbacks.add(callback, stopListening);
}

/**
 * All copies of the SDK use the listener of the first. A development server loads a copy with each
 * reload, and Node.js warns of an eleventh listener.
 * Requires: `callback` never throws. @returns a function that removes it
 */
export function atExit(callback: () => void): () => void {
  const key = Symbol.for("conclave.atExit");
  const shared = process as { [key]?: typeof add };
  shared[key] ??= add;
  return shared[key](callback);
}
