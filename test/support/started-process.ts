import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, constants, openSync, readFileSync, readSync, writeSync } from "node:fs";
import { constants as osConstants } from "node:os";
import { eventually } from "./eventually.ts";
import { killGroup } from "./kill-group.ts";
import { conclaveServer, missingOf, script } from "./tools.ts";

/** These tests use /proc, /dev/full and util-linux's `script`, which provides a terminal. */
export const missing = missingOf([conclaveServer, script]);

/** Upper bound for any step on a busy machine. */
export const STEP_MS = 60_000;
export const TEST_MS = 180_000;

export const CTRL_C = "\x03";

export const until = (check: () => unknown): Promise<unknown> => eventually(check, STEP_MS, 20);

export interface StartOptions {
  /** A descriptor for standard output, which is closed here. Default: collected in `output`. */
  readonly stdout?: number;
  /** Whether the process runs on a terminal, as the leader of its session. */
  readonly hasTerminal?: boolean;
  readonly env?: Readonly<Record<string, string>>;
}

export const quoted = (words: readonly string[]): string =>
  words.map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(" ");

/** A process in its own group, as under cron or a CI runner. */
export class Started implements AsyncDisposable {
  output = "";
  errors = "";
  readonly child: ChildProcess;
  /** The exit code as a shell reports it, once all output has arrived. */
  readonly status: Promise<number>;

  constructor(words: readonly string[], { stdout, hasTerminal, env }: StartOptions = {}) {
    const [file = "", ...args] = hasTerminal
      ? [script.path, "-qec", `exec ${quoted(words)}`, "/dev/null"]
      : words;
    this.child = spawn(file, args, {
      detached: true,
      stdio: ["pipe", stdout ?? "pipe", "pipe"],
      // The tests themselves may run under nohup, which `_` reveals.
      env: { ...process.env, _: file, SHELL: "/bin/sh", ...env },
    });
    if (stdout !== undefined) closeSync(stdout);
    this.child.stdin?.on("error", () => {});
    this.child.stdout?.on("data", (chunk) => {
      this.output += chunk;
    });
    this.child.stderr?.on("data", (chunk) => {
      this.errors += chunk;
    });
    this.status = once(this.child, "close").then(
      ([code, signal]) => code ?? 128 + osConstants.signals[signal as NodeJS.Signals],
    );
  }

  get isRunning(): boolean {
    return this.child.exitCode === null && this.child.signalCode === null;
  }

  /** Waits until the output matches. @returns the match */
  async printed(pattern: RegExp): Promise<RegExpExecArray> {
    await until(() => {
      if (!pattern.test(this.output))
        throw new Error(`no ${pattern}: ${this.output}${this.errors}`);
    });
    return pattern.exec(this.output)!;
  }

  signalGroup(signal: NodeJS.Signals): void {
    process.kill(-this.child.pid!, signal);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (!this.isRunning) return;
    killGroup(this.child.pid!);
    await once(this.child, "exit");
  }
}

/** Whether a process exists and is not a zombie. */
export function isAlive(pid: number): boolean {
  try {
    return !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, "utf8"));
  } catch {
    return false;
  }
}

function openPipe(path: string): { readonly reader: number; readonly writer: number } {
  execFileSync("mkfifo", [path]);
  const reader = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  return { reader, writer: openSync(path, constants.O_WRONLY | constants.O_NONBLOCK) };
}

/** The write end of a pipe whose reader has exited. */
export function closedPipe(path: string): number {
  const { reader, writer } = openPipe(path);
  closeSync(reader);
  return writer;
}

/** A pipe that is full until {@link read} is called. */
export class FullPipe implements Disposable {
  readonly writer: number;
  readonly #reader: number;
  #text = "";

  constructor(path: string) {
    ({ reader: this.#reader, writer: this.writer } = openPipe(path));
    untilBlocked(() => writeSync(this.writer, Buffer.alloc(4_096)));
  }

  /** Empties the pipe. @returns all that was written to it so far, without the filling */
  read(): string {
    const buffer = Buffer.alloc(65_536);
    untilBlocked(() => {
      const length = readSync(this.#reader, buffer);
      this.#text += buffer.toString("latin1", 0, length).replaceAll("\0", "");
      return length;
    });
    return this.#text;
  }

  [Symbol.dispose](): void {
    closeSync(this.#reader);
  }
}

function untilBlocked(transfer: () => number): void {
  try {
    while (transfer() > 0);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EAGAIN") throw error;
  }
}
