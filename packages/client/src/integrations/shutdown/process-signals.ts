/** Shares the signals of the process with the program's own listeners, and ends the process. */
import { constants } from "node:os";

/** A wrapper, such as that of `once`, refers to the original as `listener`. */
export type Listener = NodeJS.SignalsListener & { readonly listener?: NodeJS.SignalsListener };

/** What all shutdowns of a process share, even if they come from different copies of the SDK. */
export interface ProcessShutdowns {
  readonly listeners: WeakSet<object>;
  /** Shutdowns in progress. The last to finish ends the process. */
  running: number;
  /** Resolves when those shutdowns have closed their clients. */
  clientsClosed?: Promise<unknown>;
  /** An uncaught error of a callback, which is thrown again after the last shutdown. */
  failure?: Error | undefined;
}

export function processShutdowns(): ProcessShutdowns {
  const key = Symbol.for("conclave.shutdowns");
  const shared = process as { [key]?: ProcessShutdowns };
  shared[key] ??= { listeners: new WeakSet(), running: 0 };
  return shared[key];
}

/**
 * A launcher such as tsx hides its listener from `process.listeners`. That listener is not the
 * program's: it has to run at once, and ends the process only if nothing else listens.
 */
export function programListeners(name: NodeJS.Signals): readonly Listener[] {
  const { listeners } = processShutdowns();
  const visible = process.listeners(name);
  return (process.rawListeners(name) as Listener[]).filter(
    (each) => !listeners.has(each) && visible.includes(each.listener ?? each),
  );
}

/** Whether a launcher has such a hidden listener. */
export const hasLauncherListener = (name: NodeJS.Signals): boolean =>
  process.rawListeners(name).length > process.listeners(name).length;

/**
 * The package signal-exit, which execa and many others use, listens too. It does not count,
 * because it ends the process only if nothing else listens.
 */
export function hasProgramListener(name: NodeJS.Signals): boolean {
  const version4 = Reflect.get(globalThis, Symbol.for("signal-exit emitter"))?.count ?? 0;
  const version3 = Reflect.get(process, "__signal_exit_emitter__")?.count ?? 0;
  return programListeners(name).length > version3 + version4;
}

/**
 * Replaces a listener of the program with one that calls it after `until`.
 * Requires: the SDK listens for the signal, so that the process is never without a listener.
 * @returns the replacement
 */
export function delayListener(
  name: NodeJS.Signals,
  listener: Listener,
  until: Promise<void>,
): Listener {
  const delayed: Listener = async (...args) => {
    await until;
    if (process.rawListeners(name).includes(delayed)) process.on(name, listener).off(name, delayed);
    listener.apply(process, args);
  };
  // Node marks the wrappers of `once` in the same way, so that `off` finds them by the original.
  Object.assign(delayed, { listener: listener.listener ?? listener });
  process.off(name, listener).on(name, delayed);
  return delayed;
}

/** The exit code by which shells and container runtimes report that a signal ended a process. */
export const exitCodeOf = (name: NodeJS.Signals): number => 128 + constants.signals[name];

/** Whether an exit with this code is the orderly response to the signal, and not a failure. */
export function isOrderlyExit(code: unknown, name: NodeJS.Signals): boolean {
  return [0, exitCodeOf(name)].includes(Number(code ?? 0));
}

/**
 * Gives the signal its default effect, unless the program listens for it. The kernel does not do
 * that for a container's first process, and Windows cannot raise a signal.
 */
export function endProcess(name: NodeJS.Signals): void {
  if (hasProgramListener(name)) return;
  if (process.pid === 1 || process.platform === "win32") process.exit(exitCodeOf(name));
  process.kill(process.pid, name);
}
