import { setMaxListeners } from "node:events";
import type { Server } from "node:net";
import { systemClock } from "@conclave/base";
import type { Client } from "../../client.ts";
import { Schedule } from "../../fleets/jobs/schedule.ts";
import { describeError } from "../../lifecycle/failure-log.ts";
import { waitAtMost } from "../../lifecycle/lifecycle.ts";
import { warnOfEarlyExit, warnOfOverrun } from "../../lifecycle/shutdown-warnings.ts";
import { checkOptions, must, type Rules } from "../../support/arguments/arguments.ts";
import { type Duration, durationMs } from "../../support/arguments/limits.ts";
import { checkSurplus } from "../../support/arguments/surplus.ts";
import { warn } from "../../support/errors/warn.ts";
import { checkSameRelease } from "../adapters/same-release.ts";
import { closeTogether, holdersOf } from "./close-together.ts";
import {
  delayListener,
  endProcess,
  exitCodeOf,
  hasLauncherListener,
  hasProgramListener,
  isOrderlyExit,
  processShutdowns,
  programListeners,
} from "./process-signals.ts";
import { ServerStep } from "./server-step.ts";
import { SignalListener } from "./signal-listener.ts";
import { abortReasons, surviveShutdown, throwAgain } from "./uncaught-errors.ts";

/** Options of {@link closeOnSignals}. */
export interface ShutdownOptions {
  /** The signals that end the process. Default `["SIGTERM", "SIGINT"]`. */
  readonly signals?: readonly NodeJS.Signals[] | undefined;
  /**
   * How long each of these may take: the requests in progress, `onDrained`, each of the two periods
   * for holders and jobs, and `onClosed`. Work that takes longer is named in a warning.
   * Default `"5s"`.
   */
  readonly grace?: Duration | undefined;
  /**
   * The application's HTTP server, or several: the result of `app.listen()` in Express, or
   * `app.server` in Fastify. It stops listening after the registrations have drained, and its
   * requests in progress can still use the clients.
   *
   * Pass `"framework"` if a framework such as Next.js or SvelteKit has the server and listens for
   * the signal. Its listeners then run after the registrations have drained, and its `process.exit` takes effect when the
   * clients are closed.
   */
  readonly server?: Server | readonly Server[] | "framework" | undefined;
  /**
   * Called after the registrations have drained and `server` has finished its requests, while the
   * clients still accept new work. Stop other sources of work here, such as a gRPC server or a
   * Kafka consumer. An error becomes a process warning.
   */
  readonly onDrained?: (() => unknown) | undefined;
  /**
   * Called last, when all work has ended and the clients are closed. Close what that work has used
   * here, such as a database pool. The process ends after it. An error becomes a process warning.
   */
  readonly onClosed?: (() => unknown) | undefined;
}

/** The signal listeners of {@link closeOnSignals}. Disposing of it removes them, so do not use `using` in a server's main module. */
export interface Shutdown extends Disposable {
  /** Aborts when the first signal arrives, before the registrations drain. */
  readonly signal: AbortSignal;
  /**
   * Resolves when a signal has arrived, the clients are closed and `onClosed` has run. The process
   * can end immediately afterwards, so asynchronous cleanup belongs in `onClosed`. Never rejects.
   */
  readonly closed: Promise<void>;
}

const RULES: Rules<ShutdownOptions> = {
  signals: 0,
  grace: 0,
  server: 0,
  onDrained: "function",
  onClosed: "function",
};
const SIGNALS_DEFAULT: readonly NodeJS.Signals[] = ["SIGTERM", "SIGINT"];
const GRACE_DEFAULT: Duration = "5s";
/** The least time that a process is given for its cleanup, however short its grace period is. */
const EXIT_DELAY_MIN_MS = 1_000;

/**
 * Shuts an application down when the process receives a signal:
 *
 * 1. Registrations drain, so that callers choose other instances. Then `server` stops listening and
 *    finishes its requests, and `onDrained` runs.
 * 2. For up to `grace`, no new work starts, and work in progress continues and gets its locks. The
 *    signals of leaders, shards, locks from `acquire` and holders that wait in `until()` abort.
 * 3. The signals of lock callbacks and jobs abort too, and they have up to `grace` again. Only a
 *    section that began in step 2 gets further locks.
 * 4. Whatever has no running callback is released, so that other processes need not wait for a
 *    TTL. Then `onClosed` runs.
 *
 * The signal then takes its default effect and ends the process. If the program listens for the
 * signal too, it has to end the process itself. Otherwise, a second signal ends it at once, unless
 * it arrives within half a second of the first.
 *
 * An uncaught error that the shutdown itself causes does not end the process: a lock request that
 * was still waiting would otherwise cut the other holders' grace period short. Any other error of a
 * holder's callback ends it only after the shutdown.
 *
 * @throws TypeError if `clients` is not a client or an array of clients, or `server` is not a
 * server; RangeError for an invalid `grace`
 * @example
 * ```ts
 * import { createServer } from "node:http";
 * import { closeOnSignals } from "conclave/client/shutdown";
 *
 * const server = createServer();
 * const shutdown = closeOnSignals(client, {
 *   server,
 *   signals: ["SIGTERM", "SIGHUP"],
 *   grace: "20s",
 *   onDrained: () => console.log("the last request has finished"),
 *   onClosed: () => console.log("close the database pool here"),
 * });
 * shutdown.signal.addEventListener("abort", () => console.log("shutting down"));
 * void shutdown.closed.then(() => console.log("locks released; exiting"));
 * ```
 */
export function closeOnSignals(
  clients: Client | readonly Client[],
  options: ShutdownOptions = {},
): Shutdown {
  checkSurplus(arguments, 2);
  checkOptions(options, RULES);
  const all: readonly Client[] = Array.isArray(clients) ? [...new Set(clients)] : [clients];
  const areClients = all.every((client) => typeof client?.close === "function");
  must(areClients, "clients", "a client or an array of clients", clients);
  for (const client of all) checkSameRelease(client, "closeOnSignals");
  return listen(all, options, "onDrained");
}

/**
 * Runs background work in a process that a framework ends, and closes no client. When the process
 * receives a signal, the `signal` of `work` aborts. The framework's listeners run only after `work`
 * has ended, or after `grace`. Call it after the framework has added its listeners.
 *
 * It waits only for the promise of `work`, and for the runs of a schedule that `work` returns.
 * {@link closeOnSignals} with `server: "framework"` waits for all work, and releases everything.
 *
 * @throws what `work` throws; TypeError if it is not a function; RangeError for an invalid `grace`
 * @example
 * ```ts
 * import { runUntilShutdown } from "conclave/client/shutdown";
 *
 * const relay = client.election("relay");
 * void runUntilShutdown((signal) => relay.lead((term) => term.until(), { signal }), { grace: "2s" });
 * ```
 */
export async function runUntilShutdown<Result>(
  work: (signal: AbortSignal) => Promise<Result>,
  options: Omit<ShutdownOptions, "server" | "onDrained" | "onClosed"> = {},
): Promise<Result> {
  checkSurplus(arguments, 2);
  must(typeof work === "function", "work", "a function", work);
  checkOptions(options, { signals: 0, grace: 0 });
  const { signals = SIGNALS_DEFAULT, grace = GRACE_DEFAULT } = options;
  const onDrained = async () => {
    const result = await running.catch(() => null);
    // `schedule` returns at once, and its runs are the work.
    if (result instanceof Schedule) await result.close();
  };
  const { signal, closed } = listen([], { signals, grace, onDrained }, "runUntilShutdown");
  for (const name of signals) {
    for (const listener of programListeners(name)) delayListener(name, listener, closed);
  }
  const running = (async () => work(signal))();
  return running;
}

/** @param hookName names `options.onDrained` in warnings */
function listen(clients: readonly Client[], options: ShutdownOptions, hookName: string): Shutdown {
  const { signals = SIGNALS_DEFAULT, grace = GRACE_DEFAULT, server, onDrained, onClosed } = options;
  const graceMs = durationMs(grace, "grace");
  const serverStep = server == null ? null : new ServerStep(server, signals);
  const shutdowns = processShutdowns();
  const started = new AbortController();
  const closed = Promise.withResolvers<void>();
  allowManyListeners(started.signal);
  const drainedHook = onDrained == null ? undefined : () => runHook(onDrained, hookName, graceMs);
  const afterDrains = async () =>
    serverStep === null ? drainedHook?.() : serverStep.finishRequests(graceMs, drainedHook);
  const onSignal = async (name: NodeJS.Signals): Promise<void> => {
    const programListens = hasProgramListener(name);
    shutdowns.running += 1;
    process.off("uncaughtExceptionMonitor", surviveShutdown);
    process.on("uncaughtExceptionMonitor", surviveShutdown);
    const onExit = (code: number) =>
      programListens && isOrderlyExit(code, name) && warnOfEarlyExit(clients.flatMap(holdersOf));
    process.on("exit", onExit);
    serverStep?.begin(name, programListens);
    const closing = closeTogether(clients, graceMs, afterDrains);
    shutdowns.clientsClosed = Promise.all([shutdowns.clientsClosed, closing]);
    started.abort();
    abortReasons.add(started.signal.reason);
    await closing;
    if (onClosed != null) {
      await shutdowns.clientsClosed;
      await runHook(onClosed, "onClosed", Math.max(graceMs, EXIT_DELAY_MIN_MS));
    }
    listener.stop();
    process.off("exit", onExit);
    shutdowns.running -= 1;
    if (shutdowns.running === 0 && shutdowns.failure !== undefined) throwAgain(shutdowns.failure);
    closed.resolve();
    const mayEnd = shutdowns.running === 0 && shutdowns.failure === undefined;
    // After the reactions to `closed`, and after the pending warnings have been printed.
    process.nextTick(() => {
      serverStep?.[Symbol.dispose]();
      if (!mayEnd) return;
      if (!programListens) endAfterShutdown(name, graceMs, options);
      // The listener is the framework's, so the program cannot be expected to exit.
      else if (server === "framework")
        afterExitDelay(graceMs, () => process.exit(exitCodeOf(name)));
      // The program's listener may have raised the signal again in order to end the process.
      else if (listener.hasAbsorbedSignal) endProcess(name);
    });
  };
  const listener = new SignalListener(signals, onSignal);
  const dispose = () => {
    listener.stop();
    if (!started.signal.aborted) serverStep?.[Symbol.dispose]();
  };
  return { signal: started.signal, closed: closed.promise, [Symbol.dispose]: dispose };
}

async function runHook(hook: () => unknown, name: string, graceMs: number): Promise<void> {
  let isRunning = true;
  const run = async () => {
    try {
      await hook();
    } catch (error) {
      warn("CONCLAVE_SHUTDOWN", `${name} failed: ${describeError(error)}`);
    }
    isRunning = false;
  };
  await waitAtMost(systemClock({ keepsProcessAlive: true }), graceMs, run());
  if (isRunning) warnOfOverrun([name], graceMs);
}

/** Every open event stream listens to the signal, and Node reports eleven listeners as a leak. */
function allowManyListeners(signal: AbortSignal): void {
  try {
    setMaxListeners(Number.POSITIVE_INFINITY, signal);
  } catch {
    // Node rejects the signals of jsdom, which have no such limit.
  }
}

/**
 * The signal has no default effect on a container's first process, or while signal-exit or a
 * launcher listens. Unless it has used `onClosed`, such a program may go on with cleanup of its
 * own, and exit with its own code. Under a launcher, that cleanup has no time limit.
 */
function endAfterShutdown(name: NodeJS.Signals, graceMs: number, options: ShutdownOptions): void {
  const hasDefaultEffect = process.pid !== 1 && process.rawListeners(name).length === 0;
  if (hasDefaultEffect || options.onClosed != null) endProcess(name);
  else if (options.server === "framework" || !hasLauncherListener(name)) {
    afterExitDelay(graceMs, () => endProcess(name));
  }
}

/** The timer does not keep the process alive, so it fires only if something else does. */
function afterExitDelay(graceMs: number, end: () => void): void {
  systemClock().setTimer(Math.max(graceMs, EXIT_DELAY_MIN_MS), end);
}
