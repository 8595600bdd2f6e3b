import { type ChildProcess, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { closeSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { killGroup } from "../kill-group.ts";
import type { Tool } from "../tools.ts";

/** A way to run Node on Linux as if on another platform. */
export interface Launcher {
  readonly name: string;
  /** Pass these to `missingOf`. */
  readonly tools: readonly Tool[];
  /** Creates whatever the platform needs in an empty directory. */
  prepare(directory: string): Promise<PreparedPlatform>;
}

export interface PreparedPlatform {
  /** The Linux path of a directory in which the platform's programs may keep their files. */
  readonly drive: string;
  /** The Linux command that starts the platform's Node, without Node's arguments. */
  readonly node: readonly [file: string, ...args: string[]];
  readonly env: Readonly<Record<string, string>>;
  /** Ends the processes that have left their process group. */
  stop?(): Promise<void>;
}

export interface StartOptions {
  /** A Linux path. Default: the platform's `home`. */
  readonly cwd?: string;
  readonly env?: NodeJS.ProcessEnv;
}

/** A temporary installation of another platform. It shares the loopback interface with the test. */
export class Platform implements AsyncDisposable {
  /** The Linux path of the default working directory. Its name contains a space. */
  readonly home: string;
  readonly #directory: string;
  readonly #prepared: PreparedPlatform;
  readonly #started: PlatformProcess[] = [];

  static async open(launcher: Launcher): Promise<Platform> {
    const directory = mkdtempSync(join(tmpdir(), "conclave-platform-"));
    try {
      return new Platform(directory, await launcher.prepare(directory));
    } catch (error) {
      rmSync(directory, { recursive: true, force: true });
      throw error;
    }
  }

  private constructor(directory: string, prepared: PreparedPlatform) {
    this.#directory = directory;
    this.#prepared = prepared;
    this.home = join(prepared.drive, "my project");
    mkdirSync(this.home);
  }

  /** Starts the platform's Node. Paths in `args` should be relative to the working directory. */
  startNode(args: readonly string[], options: StartOptions = {}): PlatformProcess {
    const { cwd = this.home, env = process.env } = options;
    const [file, ...launcherArgs] = this.#prepared.node;
    // Under Wine, Node cannot write to a Linux pipe.
    const log = join(this.#directory, `${randomUUID()}.log`);
    const output = openSync(log, "a");
    const child = spawn(file, [...launcherArgs, ...args], {
      cwd,
      env: { ...env, ...this.#prepared.env },
      detached: true,
      stdio: ["ignore", output, output],
    });
    closeSync(output);
    const started = new PlatformProcess(child, log);
    this.#started.push(started);
    return started;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#started.map((each) => each[Symbol.asyncDispose]()));
    await this.#prepared.stop?.();
    rmSync(this.#directory, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** A Node process on another platform, in its own process group. */
export class PlatformProcess implements AsyncDisposable {
  /** The process on Linux. Under Wine, its id is not the one that the program sees. */
  readonly child: ChildProcess;
  /** Null if a signal ended the process. */
  readonly exitCode: Promise<number | null>;
  readonly #log: string;

  constructor(child: ChildProcess, log: string) {
    this.child = child;
    this.#log = log;
    this.exitCode = once(child, "exit").then(([code]) => code);
  }

  /** Standard output and standard error so far. */
  get output(): string {
    return readFileSync(this.#log, "utf8");
  }

  get isRunning(): boolean {
    return this.child.exitCode === null && this.child.signalCode === null;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.isRunning && this.child.pid !== undefined) killGroup(this.child.pid);
    await this.exitCode;
  }
}
