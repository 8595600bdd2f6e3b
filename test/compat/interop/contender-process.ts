import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";

/** One turn as reported by the contender. Times are milliseconds of CLOCK_MONOTONIC. */
export interface ReportedTurn {
  readonly who: string;
  readonly key: string;
  readonly fence: number;
  readonly acquiredAtMs: number;
  /** Null while the turn lasts, or if it was interrupted. */
  releasedAtMs: number | null;
}

/** The events that a contender has reported. */
export class Reports {
  readonly who: string;
  readonly turns: ReportedTurn[] = [];
  /** The reasons for lost turns and lost queue entries. */
  readonly losses: string[] = [];
  #isHolding = false;

  constructor(who: string) {
    this.who = who;
  }

  /** Between `acquired` and whatever ended that turn. */
  get isHolding(): boolean {
    return this.#isHolding;
  }

  acquired(key: string, fence: number, acquiredAtMs: number): void {
    this.turns.push({ who: this.who, key, fence, acquiredAtMs, releasedAtMs: null });
    this.#isHolding = true;
  }

  released(fence: number, atMs: number): void {
    const last = this.turns.at(-1);
    if (last?.fence !== fence) throw new Error(`${this.who} released a lock that it did not hold`);
    last.releasedAtMs = atMs;
    this.#isHolding = false;
  }

  lost(reason: string): void {
    this.losses.push(reason);
    this.#isHolding = false;
  }

  /** Records that the process was killed. @returns whether it was the holder */
  killed(): boolean {
    const held = this.#isHolding;
    this.#isHolding = false;
    return held;
  }
}

/** A participant in the queue. `kill` sends SIGKILL, and it can be started again afterwards. */
export interface Contender {
  readonly reports: Reports;
  /** Whether it may be killed during the run. */
  readonly mayBeKilled: boolean;
  start(): void;
  kill(): Promise<void>;
  /** The reason for an unexpected exit, or null. */
  failure(): string | null;
}

const STDERR_KEPT_CHARS = 2_000;

interface ReportLine {
  readonly event: "acquired" | "released" | "lost";
  readonly atMs: number;
  readonly key: string;
  readonly fence: number;
  readonly reason: string;
}

/** A contender in its own process, which prints its events as JSON lines. */
export class ContenderProcess implements Contender {
  readonly reports: Reports;
  readonly mayBeKilled = true;
  readonly #file: string;
  readonly #args: readonly string[];
  #child: ChildProcess | null = null;
  #stderr = "";

  constructor(who: string, file: string, args: readonly string[]) {
    this.reports = new Reports(who);
    this.#file = file;
    this.#args = args;
  }

  start(): void {
    const child = spawn(this.#file, this.#args, { stdio: ["ignore", "pipe", "pipe"] });
    createInterface({ input: child.stdout }).on("line", (line) => this.#accept(line));
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      this.#stderr = (this.#stderr + text).slice(-STDERR_KEPT_CHARS);
    });
    this.#child = child;
  }

  async kill(): Promise<void> {
    const child = this.#child;
    this.#child = null;
    if (child === null || hasEnded(child)) return;
    const closed = once(child, "close");
    child.kill("SIGKILL");
    await closed; // after all of its output has been read
  }

  failure(): string | null {
    if (this.#child === null || !hasEnded(this.#child)) return null;
    return `${this.reports.who} exited unexpectedly: ${this.#stderr}`;
  }

  #accept(text: string): void {
    const line = JSON.parse(text) as ReportLine;
    if (line.event === "acquired") this.reports.acquired(line.key, line.fence, line.atMs);
    else if (line.event === "released") this.reports.released(line.fence, line.atMs);
    else this.reports.lost(line.reason);
  }
}

function hasEnded(child: ChildProcess): boolean {
  return child.exitCode !== null || child.signalCode !== null;
}
