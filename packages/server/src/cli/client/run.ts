import { once } from "node:events";
import { closeSync, constants, openSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { isatty } from "node:tty";
import { systemClock, type Timer } from "@conclave/base";
import type { Lock } from "@conclave/client";
import { codeOfSignal } from "../../process/exit.ts";
import { isHangupIgnored, type ProcessHost } from "../../process/process-host.ts";
import { errorCode } from "../../storage/disk/errors.ts";
import {
  type CommandProcesses,
  commandToStart,
  includeWholeTree,
  isWindows,
  killProcesses,
  remainingProcesses,
  type Sessions,
  signalProcesses,
} from "./command-processes.ts";
import { hasProcFiles, ownStatus } from "./process-table.ts";
import { type StartedCommand, startCommand } from "./start-command.ts";
import { Watchdog } from "./watchdog.ts";
import type { Release } from "./watchdog-release.ts";

/** Exit codes of `conclave lock`, `elect` and `run-once` that do not come from their command. */
export const runExitCodes = {
  /** The wait timed out: EX_TEMPFAIL of sysexits.h. */
  notInTime: 75,
  /** The lock or the leadership was lost. */
  lost: 76,
  notExecutable: 126,
  notFound: 127,
} as const;

/** How a command ended. */
export interface CommandEnd {
  /** The exit code as a shell reports it. */
  readonly code: number;
  /** Why the lock was lost, and what became of the command. Null if the lock was not lost. */
  readonly loss: { readonly reason: Error; readonly outcome: string } | null;
}

/** Signals that ask a command to end. Programs use the other forwarded ones to reload or report. */
export const TERMINATING: readonly NodeJS.Signals[] = ["SIGTERM", "SIGINT", "SIGQUIT"];

/** Interval between two checks whether the processes of a command have exited. */
const POLL_MS = 50;
/** How long to wait for processes that survive SIGKILL, such as those of another user. */
const KILLED_WAIT_MS = 5_000;

/** Receives the signals that end the wait for a lock or, once it runs, are meant for the command. */
export class ForwardedSignals implements Disposable {
  readonly #stop = new AbortController();
  readonly #others: NodeJS.Signals[] = ["SIGQUIT", "SIGUSR1", "SIGUSR2"];
  #forward: ((signal: NodeJS.Signals) => void) | null = null;
  first: NodeJS.Signals | null = null;
  /** Whether one of them has asked the command to end. */
  isTerminating = false;

  constructor(host: ProcessHost) {
    if (!isHangupIgnored(host.environment)) this.#others.push("SIGHUP");
    host.onStopSignal((signal) => this.#onSignal(signal as NodeJS.Signals));
    for (const signal of this.#others) process.on(signal, this.#onSignal);
  }

  readonly #onSignal = (signal: NodeJS.Signals): void => {
    // Every conclave command ignores SIGUSR1 unless it has a command to forward it to.
    if (signal === "SIGUSR1" && this.#forward === null) return;
    this.first ??= signal;
    this.isTerminating ||= TERMINATING.includes(signal);
    this.#stop.abort();
    this.#forward?.(signal);
  };

  /** Aborts on the first signal. */
  get signal(): AbortSignal {
    return this.#stop.signal;
  }

  /** The exit code of a process that the first signal ended. */
  get exitCode(): number {
    return this.first === null ? 0 : codeOfSignal(this.first);
  }

  forwardTo(forward: ((signal: NodeJS.Signals) => void) | null): void {
    this.#forward = forward;
  }

  [Symbol.dispose](): void {
    for (const signal of this.#others) process.off(signal, this.#onSignal);
  }
}

export interface RunOptions {
  readonly host: ProcessHost;
  readonly signals: ForwardedSignals;
  /** Time between SIGTERM and SIGKILL after the lock is lost. */
  readonly graceMs: number;
  /** Whether `graceMs` also starts when a terminating signal is forwarded. Otherwise only a command that has exited is followed by SIGKILL. */
  readonly isGraceAfterSignal?: boolean;
  /** Whether signals that are not terminating go only to the command's main process. */
  readonly isReloadable?: boolean;
  /** Sent by the watchdog if this process is killed, once the command has ended. */
  readonly release?: Release | null;
  /** Additional variables for the command. */
  readonly environment?: Readonly<Record<string, string>>;
}

/** What limits the life of a command. */
type Hold = Pick<Lock, "lost" | "remaining">;

/** Runs a command under a lock or a term of leadership. See {@link runSupervised}. */
export async function runCommand(
  command: readonly string[],
  hold: Hold & Pick<Lock, "key" | "fence">,
  options: RunOptions,
): Promise<CommandEnd> {
  hold.remaining(); // Checks the clock: this process may have been stopped since it got the lock.
  if (hold.lost.aborted) return endAfterLoss(hold, "the command was not started");
  const environment = {
    ETCD_LOCK_REV: String(hold.fence.revision),
    CONCLAVE_FENCE: String(hold.fence),
    ...options.environment,
  };
  return runSupervised(command, hold, ["ETCD_LOCK_KEY", hold.key], { ...options, environment });
}

/**
 * Runs a command with the input, output, terminal and signals of this process, for no longer than
 * `hold` lasts.
 *
 * The command gets a session of its own, which identifies the processes that it starts. On a
 * terminal it stays in our process group instead, or it could not read from the terminal. On
 * Windows it always shares our console.
 * @param marker a variable for the command, with a value that no other command has
 */
export async function runSupervised(
  words: readonly string[],
  hold: Hold,
  [variable, value]: readonly [name: string, value: string],
  options: RunOptions,
): Promise<CommandEnd> {
  const { host, graceMs, environment, release = null } = options;
  const env = { ...process.env, ...environment, [variable]: value };
  // A child of Node cannot inherit an ignored SIGHUP, so under nohup it leaves the terminal.
  const isDetached = !isWindows && (isHangupIgnored(host.environment) || !hasTerminal());
  const starter = isWindows ? null : ownStatus();
  const starting = commandToStart({ isDetached, marker: `${variable}=${value}`, starter });
  const limitation = limitationOf(starting);
  if (limitation !== null) host.printError(`conclave: warning: ${limitation}\n`);
  using watchdog = new Watchdog(release, ({ message }) =>
    host.printError(`conclave: warning: cannot start the watchdog of the command: ${message}\n`),
  );
  // The command may run, and this process may be killed, before `spawn` returns.
  watchdog.watch(starting, () => hold.remaining(), graceMs);
  let child: StartedCommand;
  try {
    child = await startCommand(words, { stdio: "inherit", env, detached: isDetached });
  } catch (error) {
    host.printError(`conclave: the command could not be started: ${(error as Error).message}\n`);
    const isMissing = errorCode(error) === "ENOENT";
    return { code: isMissing ? runExitCodes.notFound : runExitCodes.notExecutable, loss: null };
  }
  const command = { ...starting, pid: child.pid };
  watchdog.watch(command, () => hold.remaining(), graceMs);
  const send = (signal: NodeJS.Signals): void => {
    if (isWindows) {
      killProcesses(command);
      return;
    }
    // The signal may end a parent and leave its children, so the watchdog first learns which processes exist.
    signalProcesses(command, 0);
    watchdog.watch(command, () => hold.remaining(), graceMs);
    if (options.isReloadable && !TERMINATING.includes(signal)) child.kill(signal);
    else signalProcesses(command, signal, "own");
  };
  return await supervise(child, command, send, hold, options);
}

/** Null if the system lets this process find the descendants of the command. */
function limitationOf(command: CommandProcesses): string | null {
  const orphans = "a process of the command may keep running if its parent exits before it";
  if (command.system === "windows") return `on Windows, ${orphans}`;
  if (command.starter === null) {
    return "without /proc or ps, child processes of the command may keep running after it is killed";
  }
  // Only the environment identifies an orphan there, and macOS hides that of its own programs.
  if (!command.isDetached && !hasProcFiles()) return `on a terminal without /proc, ${orphans}`;
  return null;
}

/** Forwards signals, ends the command if the lock is lost, and waits for its processes to exit. */
async function supervise(
  child: StartedCommand,
  command: CommandProcesses,
  send: (signal: NodeJS.Signals) => void,
  hold: Hold,
  { host, signals, graceMs, isGraceAfterSignal }: RunOptions,
): Promise<CommandEnd> {
  let isTerminating = false;
  let hasGivenUp = false;
  // The command itself may survive SIGKILL, and must not keep this process from reporting a loss.
  const abandoned = Promise.withResolvers<null>();
  let killTimer: Timer | undefined;
  const killAfterGrace = (): void => {
    killTimer ??= systemClock().setTimer(graceMs, () => {
      killProcesses(command);
      killTimer = systemClock().setTimer(KILLED_WAIT_MS, () => {
        hasGivenUp = true;
        if (hold.lost.aborted) abandoned.resolve(null);
      });
    });
  };
  const onLost = (): void => {
    isTerminating = true;
    includeWholeTree(command);
    send("SIGTERM");
    killAfterGrace();
    if (hasGivenUp) abandoned.resolve(null);
  };
  const untilExited = async (sessions: Sessions): Promise<void> => {
    while (!hasGivenUp && signalProcesses(command, 0, sessions)) await sleep(POLL_MS);
  };
  signals.forwardTo((signal) => {
    isTerminating ||= TERMINATING.includes(signal);
    if (isTerminating && isGraceAfterSignal) killAfterGrace();
    // Many programs treat a second signal as "abort".
    if (!isFromKeyboard(command, signal)) send(signal);
  });
  if (hold.lost.aborted) onLost();
  else hold.lost.addEventListener("abort", onLost, { once: true });

  await Promise.race([once(child, "exit"), abandoned.promise]);
  child.unref();
  const { exitCode, signalCode } = child;
  // Checks the clock: if this process was stopped, the watchdog has noticed the loss first.
  hold.remaining();
  if (isTerminating || signalCode !== null) {
    // An interrupted shell exits before its children. The lock is held until they have exited too.
    killAfterGrace();
    await untilExited("own");
    if (hold.lost.aborted) {
      // Not earlier, because a supervisor forwards the signal to these processes itself.
      signalProcesses(command, "SIGTERM", "other");
      await untilExited("all");
    }
  }
  killTimer?.cancel();
  hold.lost.removeEventListener("abort", onLost);
  signals.forwardTo(null);
  if (hold.lost.aborted) return endAfterLoss(hold, outcomeOf(child, command));
  if (hasGivenUp && signalProcesses(command, 0)) {
    host.printError(`conclave: warning: ${outcomeOf(child, command)}\n`);
  }
  return { code: signalCode === null ? Number(exitCode) : codeOfSignal(signalCode), loss: null };
}

/** Whether the terminal has sent the signal to the command too. Windows has no other source. */
function isFromKeyboard(command: CommandProcesses, signal: NodeJS.Signals): boolean {
  const isOnTerminal = command.system === "windows" || (!command.isDetached && isatty(0));
  return isOnTerminal && (signal === "SIGINT" || signal === "SIGQUIT");
}

function endAfterLoss(hold: Hold, outcome: string): CommandEnd {
  return { code: runExitCodes.lost, loss: { reason: hold.lost.reason as Error, outcome } };
}

/** What became of a command that had to end. */
function outcomeOf(child: StartedCommand, command: CommandProcesses): string {
  const hasExited = child.exitCode !== null || child.signalCode !== null;
  const remaining = remainingProcesses(command) ?? (hasExited ? null : [child.pid]);
  if (remaining?.length === 0) return "the command was terminated";
  if (remaining === null) return "the command was killed, but processes that it started may remain";
  return `processes of the command may still be running: pid ${remaining.join(", ")}`;
}

/** Whether this process has a controlling terminal, whatever its input and output are. */
function hasTerminal(): boolean {
  try {
    closeSync(openSync("/dev/tty", constants.O_RDWR | constants.O_NOCTTY));
    return true;
  } catch {
    return false;
  }
}
