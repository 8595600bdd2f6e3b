import { type ChildProcess, fork } from "node:child_process";
import { fileURLToPath } from "node:url";

/** How long a program may take to respond. ms */
const RESPONSE_TIMEOUT_MS = 120_000;
/** A thousand clients share one heap, whose collection should take little of the members' cores. */
const FLEET_GC_FLAGS = [
  "--min-semi-space-size=64",
  "--max-semi-space-size=64",
  "--single-threaded-gc",
];

/**
 * A program of this folder in a process of its own. It reports once it is ready, and when asked.
 */
export class Program<Report> implements Disposable {
  readonly #child: ChildProcess;

  constructor(name: "clients" | "sender" | "witness", args: readonly string[]) {
    const file = fileURLToPath(new URL(`${name}.ts`, import.meta.url));
    // Every client would warn about the outage that the benchmark causes.
    const execArgv = ["--expose-gc", "--disable-warning=CONCLAVE_OUTAGE"];
    if (name === "clients") execArgv.push(...FLEET_GC_FLAGS);
    this.#child = fork(file, args, { execArgv });
  }

  get pid(): number {
    return this.#child.pid!;
  }

  /** Waits for the next report. */
  next(): Promise<Report> {
    const child = this.#child;
    return new Promise((resolve, reject) => {
      const onExit = () => reject(new Error("a client process exited"));
      if (!child.connected) onExit();
      const onTimeout = () => reject(new Error("a client process did not respond"));
      const timer = setTimeout(onTimeout, RESPONSE_TIMEOUT_MS).unref();
      child.once("exit", onExit).once("message", (report) => {
        clearTimeout(timer);
        child.off("exit", onExit);
        resolve(report as Report);
      });
    });
  }

  ask(message = false): Promise<Report> {
    if (this.#child.connected) this.#child.send(message);
    return this.next();
  }

  [Symbol.dispose](): void {
    this.#child.kill("SIGKILL");
  }
}
