/** The watchdog process. See watchdog.ts. */
import { createInterface } from "node:readline";
import { systemClock, type Timer } from "@conclave/base";
import { type CommandProcesses, killProcesses } from "./command-processes.ts";

/** One line of JSON on the watchdog's standard input. */
export interface WatchdogOrder {
  readonly command: CommandProcesses;
  /** When the server may let the lock expire, by `process.hrtime`, which all processes share. */
  readonly expiryMs: number;
}

// `killall node` and `pkill -f conclave` must leave this process to do its work.
process.title = "lock-watchdog";
// A service manager signals every process of a service.
for (const signal of ["SIGTERM", "SIGINT", "SIGHUP", "SIGQUIT", "SIGUSR1", "SIGUSR2"]) {
  process.on(signal, () => {});
}

const clock = systemClock();
let latest: WatchdogOrder | undefined;
let timer: Timer | undefined;

function killAndExit(): void {
  if (latest !== undefined) killProcesses(latest.command);
  process.exit();
}

createInterface({ input: process.stdin })
  .on("line", (line) => {
    const order = JSON.parse(line) as WatchdogOrder;
    latest = order;
    timer?.cancel();
    timer = clock.setTimer(order.expiryMs - Number(process.hrtime.bigint()) / 1e6, () => {
      // If this process was not scheduled for a while, a renewal may be waiting in the pipe.
      setImmediate(() => latest === order && killAndExit());
    });
  })
  .on("close", killAndExit);
