import { spawn } from "node:child_process";
import { type CommandProcesses, WATCHDOG_VARIABLE } from "./command-processes.ts";
import type { WatchdogOrder } from "./watchdog-main.ts";
import script from "./watchdog-main.ts?script";
import type { Release } from "./watchdog-release.ts";

/** Bounds of the interval at which renewals are reported to the watchdog. */
const REPORT_MS_MIN = 20;
const REPORT_MS_MAX = 1_000;

/**
 * A second process that kills a command when this process cannot: because it was killed, which
 * closes the watchdog's input, or because it is stopped until its lock expires. The watchdog has a
 * session of its own, so signals to our process group and from our terminal do not reach it.
 * Disposing of it leaves the command alone.
 */
export class Watchdog implements Disposable {
  readonly #process = spawn(process.execPath, ["-e", script], {
    stdio: ["pipe", "ignore", "ignore"],
    detached: true,
    cwd: "/",
    env: { ...process.env, NODE_OPTIONS: "", [WATCHDOG_VARIABLE]: "1" },
  });
  #reports: NodeJS.Timeout | undefined;
  #expiryMs = Number.POSITIVE_INFINITY;

  readonly #release: Release | null;

  constructor(release: Release | null, onError: (error: Error) => void) {
    this.#release = release;
    this.#process.on("error", onError);
    this.#process.stdin?.on("error", () => {}); // It exits after it has killed the command.
  }

  /**
   * Names the command to kill. A later call replaces an earlier one.
   * @param remainingMs time until the lock counts as lost; 0 once it does
   * @param graceMs time between that and the earliest expiry at the server
   */
  watch(command: CommandProcesses, remainingMs: () => number, graceMs: number): void {
    // Until the command has an id, the watchdog cannot be sure to find it.
    let release = command.pid === null ? null : this.#release;
    const report = (): void => {
      const nowMs = Number(process.hrtime.bigint()) / 1e6;
      const leftMs = remainingMs();
      const expiryMs = nowMs + leftMs + graceMs;
      // A loss that is noticed late, because this process was stopped, must not restart the grace.
      this.#expiryMs = leftMs > 0 ? expiryMs : Math.min(this.#expiryMs, expiryMs);
      const order: WatchdogOrder = { command, expiryMs: this.#expiryMs, release };
      release = null; // Once is enough, and it may contain certificates.
      this.#process.stdin?.write(`${JSON.stringify(order)}\n`);
      if (leftMs <= 0) clearInterval(this.#reports);
    };
    const intervalMs = Math.min(REPORT_MS_MAX, Math.max(REPORT_MS_MIN, graceMs / 4));
    clearInterval(this.#reports);
    this.#reports = setInterval(report, intervalMs);
    report();
  }

  [Symbol.dispose](): void {
    clearInterval(this.#reports);
    this.#process.kill("SIGKILL");
  }
}
