import { deferred } from "@conclave/base";
import { checkOptions, must, type Rules } from "./arguments.ts";
import type { Client } from "./client.ts";
import { hasCode, LockLostError, SessionLostError } from "./errors.ts";
import { waitAtMost } from "./lifecycle.ts";
import { type Duration, durationMs } from "./limits.ts";
import { systemRuntime } from "./runtime.ts";

/**
 * Options of {@link closeOnSignals}.
 *
 * @example
 * ```ts
 * import { createServer } from "node:http";
 * import { closeOnSignals } from "conclave/client/shutdown";
 *
 * const server = createServer();
 * const shutdown = closeOnSignals([client], {
 *   signals: ["SIGTERM", "SIGHUP"],
 *   grace: "20s",
 *   onDrained: () => new Promise((resolve) => server.close(resolve)),
 * });
 * void shutdown.closed.then(() => console.log("locks released; exiting"));
 * ```
 */
export interface ShutdownOptions {
  /** The signals that end the process. Default `["SIGTERM", "SIGINT"]`. */
  readonly signals?: readonly NodeJS.Signals[];
  /** How long the holders of locks and leaderships may take to finish; see {@link Client.close}. Default `"5s"`. */
  readonly grace?: Duration;
  /**
   * Called after the registrations have drained, while the clients still accept new work. Close your HTTP server here, so
   * that requests in progress can still acquire locks. The shutdown waits for the result for at most `grace`, and the
   * holders then get their own `grace`. An error becomes a process warning.
   */
  readonly onDrained?: () => unknown;
}

/** The signal listeners of {@link closeOnSignals}. Disposing of it removes them, so do not use `using` in a server's main module. */
export interface Shutdown extends Disposable {
  /** Aborts when the first signal arrives, before the registrations drain. */
  readonly signal: AbortSignal;
  /** Resolves when a signal has arrived and the clients are closed. Never rejects. */
  readonly closed: Promise<void>;
}

const RULES: Rules<ShutdownOptions> = { signals: 0, grace: 0, onDrained: "function" };
const SIGNALS_DEFAULT: readonly NodeJS.Signals[] = ["SIGTERM", "SIGINT"];
const GRACE_DEFAULT: Duration = "5s";

/** What all calls of {@link closeOnSignals} in a process share, even if they come from different copies of the SDK. */
interface ProcessShutdowns {
  readonly listeners: WeakSet<object>;
  /** Shutdowns in progress. The last to finish ends the process. */
  running: number;
}

function processShutdowns(): ProcessShutdowns {
  const key = Symbol.for("conclave.shutdowns");
  const shared = process as { [key]?: ProcessShutdowns };
  shared[key] ??= { listeners: new WeakSet(), running: 0 };
  return shared[key];
}

/**
 * Shuts clients down when the process receives a signal, so that other processes need not wait for a TTL. See
 * {@link Client.close} for the order. An uncaught error that the shutdown itself causes does not end the process: a lock
 * request that was still waiting would otherwise cut the other holders' grace period short.
 *
 * Afterwards the signal takes its default effect and ends the process. If the program listens for the signal too, the program
 * has to end the process itself. A second signal does not wait for anything.
 *
 * @throws TypeError if `clients` is not a client or an array of clients; RangeError for an invalid `grace`
 * @example
 * ```ts
 * import { closeOnSignals } from "conclave/client/shutdown";
 *
 * const shutdown = closeOnSignals(client, { grace: "10s" });
 * shutdown.signal.addEventListener("abort", () => console.log("shutting down"));
 * ```
 */
export function closeOnSignals(
  clients: Client | readonly Client[],
  options: ShutdownOptions = {},
): Shutdown {
  checkOptions(options, RULES);
  const { signals = SIGNALS_DEFAULT, grace = GRACE_DEFAULT, onDrained } = options;
  const graceMs = durationMs(grace, "grace");
  const all: readonly Client[] = Array.isArray(clients) ? [...new Set(clients)] : [clients];
  const areClients = all.every((client) => typeof client?.close === "function");
  must(areClients, "clients", "a client or an array of clients", clients);
  const shutdowns = processShutdowns();
  const started = new AbortController();
  const closed = deferred<void>();
  const stopListening = () => {
    for (const name of signals) process.off(name, onSignal);
  };
  const onSignal = async (name: NodeJS.Signals): Promise<void> => {
    const programListens = hasProgramListener(name);
    queueMicrotask(stopListening); // After the other listeners have run: some end the process if they are alone.
    shutdowns.running += 1;
    process.off("uncaughtExceptionMonitor", surviveShutdown);
    process.on("uncaughtExceptionMonitor", surviveShutdown);
    const closing = closeTogether(all, graceMs, onDrained);
    started.abort();
    abortReasons.add(started.signal.reason);
    await closing;
    closed.resolve();
    shutdowns.running -= 1;
    if (shutdowns.running > 0 || programListens || hasProgramListener(name)) return;
    process.kill(process.pid, name);
  };
  shutdowns.listeners.add(onSignal);
  // First in line, because a `once` listener is removed before it is called.
  for (const name of signals) process.prependListener(name, onSignal);
  return { signal: started.signal, closed: closed.promise, [Symbol.dispose]: stopListening };
}

/** No client refuses work until all have drained and `onDrained` is done: a request may use any of them. */
async function closeTogether(
  clients: readonly Client[],
  graceMs: number,
  onDrained: (() => unknown) | undefined,
): Promise<void> {
  const drains = clients.map(() => deferred<void>());
  const ready = Promise.all(drains.map(({ promise }) => promise)).then(() =>
    waitAtMost(systemRuntime().clock, graceMs, callOrWarn(onDrained)),
  );
  const closes = clients.map(async (client, index) => {
    const afterDrain = () => {
      drains[index]!.resolve();
      return ready;
    };
    await client.close({ grace: graceMs, afterDrain });
    await afterDrain(); // A client that was closed earlier does not call it.
  });
  await Promise.all(closes);
}

async function callOrWarn(onDrained: (() => unknown) | undefined): Promise<void> {
  try {
    await onDrained?.();
  } catch (error) {
    process.emitWarning(`onDrained failed: ${error}`, { code: "CONCLAVE_SHUTDOWN" });
  }
}

function hasProgramListener(name: NodeJS.Signals): boolean {
  const { listeners } = processShutdowns();
  return process.listeners(name).some((listener) => !listeners.has(listener));
}

/** The reason of each {@link Shutdown.signal} that has aborted. */
const abortReasons = new WeakSet<object>();

/** Node calls monitors just before it looks for a handler, so every other error keeps its default effect. */
function surviveShutdown(error: Error): void {
  // Node's own APIs and the SDK both wrap the reason of a signal such as `lock.signal`.
  const isWrapper = error?.name === "AbortError" || hasCode(error, "CANCELLED");
  const reason = isWrapper ? (error.cause ?? error) : error;
  const isLoss = reason instanceof LockLostError || reason instanceof SessionLostError;
  if (isLoss && reason.reason === "shutdown") {
    const message = `work was still running when the grace period ended: ${reason.message}`;
    process.emitWarning(message, { code: "CONCLAVE_SHUTDOWN" });
  } else if (!hasCode(reason, "CLOSED") && !abortReasons.has(reason as object)) {
    return;
  }
  process.once("uncaughtException", () => {});
}
