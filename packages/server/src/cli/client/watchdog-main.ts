/** The watchdog process. See watchdog.ts. */
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { systemClock, type Timer } from "@conclave/base";
import {
  type CommandProcesses,
  includeWholeTree,
  killProcesses,
  signalProcesses,
} from "./command-processes.ts";
import { type Release, sendRelease } from "./watchdog-release.ts";

/** One line of JSON on the watchdog's standard input. */
export interface WatchdogOrder {
  readonly command: CommandProcesses;
  /** When the server may let the lock expire, by `process.hrtime`, which all processes share. */
  readonly expiryMs: number;
  /** Null: as before. */
  readonly release: Release | null;
}

/** Interval between two checks whether the killed processes are gone. Milliseconds. */
const POLL_MS = 5;
/** How long the watchdog outlives `conclave` in order to release its lock. Milliseconds. */
const RELEASE_MS_MAX = 30_000;

// `killall node` and `pkill -f conclave` must leave this process to do its work.
process.title = "lock-watchdog";
// A service manager signals every process of a service.
for (const signal of ["SIGTERM", "SIGINT", "SIGHUP", "SIGQUIT", "SIGUSR1", "SIGUSR2"]) {
  process.on(signal, () => {});
}

const clock = systemClock();
let latest: WatchdogOrder | undefined;
let release: Release | null = null;
let timer: Timer | undefined;

function killAndExit(): void {
  if (latest !== undefined) killProcesses(latest.command);
  process.exit();
}

/** `conclave` is gone. If a process of the command survives SIGKILL, the lock is left to expire. */
async function onOrphaned(): Promise<void> {
  if (latest === undefined || release === null) return killAndExit();
  clock.setTimer(RELEASE_MS_MAX, killAndExit);
  killProcesses(latest.command);
  while (signalProcesses(latest.command, "SIGKILL")) await sleep(POLL_MS);
  await sendRelease(release);
  process.exit();
}

createInterface({ input: process.stdin })
  .on("line", (line) => {
    const order = JSON.parse(line) as WatchdogOrder;
    latest = order;
    includeWholeTree(order.command);
    release ??= order.release;
    timer?.cancel();
    timer = clock.setTimer(order.expiryMs - Number(process.hrtime.bigint()) / 1e6, () => {
      // If this process was not scheduled for a while, a renewal may be waiting in the pipe.
      setImmediate(() => latest === order && killAndExit());
    });
  })
  .on("close", () => void onOrphaned());
