import { type ChildProcessByStdio, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import { buildGoProgram } from "../../support/go-program.ts";
import { zookeeper } from "../../support/tools.ts";

/** The flags of the Go program. */
export interface LoadSettings {
  readonly connections?: number;
  readonly callers?: number;
  /** 0 runs until a line is written to its standard input. */
  readonly seconds?: number;
  /** Warm-up time in seconds. */
  readonly warm?: number;
  readonly keys?: number;
  /** The size of each value, in bytes. */
  readonly value?: number;
  readonly watchers?: number;
  readonly leases?: number;
  readonly rate?: number;
  readonly count?: number;
  readonly filled?: boolean;
  /** Whether every put has other random bytes as its value, instead of one repeated letter. */
  readonly random?: boolean;
  /** Whether each of the `connections` is a client that uses all members in turn. */
  readonly balanced?: boolean;
  /** The warm-up and the measurement each end early after this many operations. */
  readonly limit?: number;
  /** The file with the certificate of the members' CA. Enables TLS. */
  readonly ca?: string;
  readonly user?: string;
  readonly password?: string;
}

/** Pairs of a quantile and its latency in ms, in ascending order. */
export type Quantiles = readonly (readonly [share: number, ms: number])[];

/** The results of a load. */
export interface LoadReport {
  readonly operations: number;
  readonly seconds: number;
  readonly quantiles: Quantiles;
  /** CPU time of the load generator, over all threads, in µs. */
  readonly cpuMicros: number;
}

/** Compiles the Go program, unless that has been done. @returns its path */
export function buildLoadProgram(): string {
  return buildGoProgram("bench/load", "bench-load", zookeeper.present ? "zookeeper" : "");
}

/** Load generators to kill when this process exits. */
const alive = new Set<LoadProcess>();
process.on("exit", () => {
  for (const load of alive) load.kill();
});

/** One run of the Go program in `load/`, which reports its progress as JSON lines. */
export class LoadProcess implements AsyncDisposable {
  readonly #workload: string;
  readonly #child: ChildProcessByStdio<Writable, Readable, Readable>;
  readonly #lines: AsyncIterator<string>;
  readonly #ended: Promise<void>;
  #stderr = "";

  constructor(workload: string, endpoints: readonly string[], settings: LoadSettings) {
    this.#workload = workload;
    const flags = Object.entries(settings).flatMap(([name, value]) => `-${name}=${value}`);
    const args = [workload, "-endpoints", endpoints.join(","), ...flags];
    this.#child = spawn(buildLoadProgram(), args, { stdio: "pipe" });
    this.#child.stdin.on("error", () => {}); // it may exit before reading all input
    this.#child.stderr.setEncoding("utf8").on("data", (text: string) => {
      this.#stderr += text;
    });
    this.#lines = createInterface({ input: this.#child.stdout })[Symbol.asyncIterator]();
    this.#ended = new Promise((resolve) => this.#child.once("close", () => resolve()));
    alive.add(this);
    this.#child.once("close", () => alive.delete(this));
  }

  get pid(): number {
    return this.#child.pid!;
  }

  /**
   * Waits for the next event, which must be `event`.
   * @throws Error with the program's standard error if it exits instead
   */
  async next<Event = unknown>(event: string): Promise<Event> {
    const { value, done } = await this.#lines.next();
    if (done === true) {
      await this.#ended;
      throw new Error(`${this.#workload} exited before the event "${event}": ${this.#stderr}`);
    }
    const said = JSON.parse(value) as { readonly event: string };
    if (said.event !== event)
      throw new Error(`${this.#workload} printed ${value}; expected the event "${event}"`);
    return said as Event;
  }

  send(line: string): void {
    this.#child.stdin.write(`${line}\n`);
  }

  kill(): void {
    this.#child.kill("SIGKILL");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.kill();
    await this.#ended;
  }
}
