import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { runCommand } from "../run-command.ts";

/**
 * Keeps the namespace alive until its input ends, which also happens when the test is killed. It then kills the processes that were started
 * in the namespace, and removes the directory, if it was given one.
 */
const HOLDER = `echo created; cat >/dev/null
for each in /proc/[0-9]*; do
  [ "$each" != /proc/$$ ] && [ "$each/ns/net" -ef /proc/$$/ns/net ] && kill -KILL "\${each#/proc/}"
done
[ -z "$1" ] || rm -rf "$1" || { sleep 1; rm -rf "$1"; }`;

const TOOL_TIMEOUT_MS = 60_000;

/** An unnamed network namespace. It leaves nothing behind on the machine, however this process ends. */
export class Namespace implements AsyncDisposable {
  readonly #holder: ChildProcess | null;

  private constructor(holder: ChildProcess | null) {
    this.#holder = holder;
  }

  /** @param directory is removed with the namespace */
  static async create(directory = ""): Promise<Namespace> {
    // Detached, so that it outlives a signal to the test's process group.
    const holder = spawn("unshare", ["--net", "sh", "-c", HOLDER, "sh", directory], {
      detached: true,
      stdio: ["pipe", "pipe", "ignore"],
    });
    await once(holder.stdout, "readable");
    if (holder.stdout.read() === null) throw new Error("unshare could not create a namespace");
    return new Namespace(holder);
  }

  /** The namespace in which this process runs. */
  static current(): Namespace {
    return new Namespace(null);
  }

  /** A process in the namespace, by which `ip` and `nsenter` identify it. */
  get pid(): number {
    if (this.#holder === null) return process.pid;
    // After the holder has exited, its id may belong to a process in any other namespace.
    const { pid, stdin } = this.#holder;
    if (pid === undefined || !stdin?.writable) throw new Error("the namespace has ended");
    return pid;
  }

  /** The prefix that runs a command in the namespace. The command keeps the process id. */
  get prefix(): readonly [string, ...string[]] {
    return ["nsenter", `--net=/proc/${this.pid}/ns/net`];
  }

  /** Runs a shell script in the namespace. @throws Error with its standard error if a command fails */
  async run(script: string, input = ""): Promise<void> {
    const [file, ...args] = [...this.prefix, "sh", "-ec", script];
    const { code, stderr } = await runCommand(file, args, { input, timeoutMs: TOOL_TIMEOUT_MS });
    if (code !== 0) throw new Error(`${script}: ${stderr.trim()}\n${input}`);
  }

  /** Runs `ip` commands in the namespace. */
  ip(...commands: readonly string[]): Promise<void> {
    return this.run("ip -batch -", commands.join("\n"));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const holder = this.#holder;
    if (holder === null || holder.exitCode !== null || holder.signalCode !== null) return;
    holder.stdin?.end();
    await once(holder, "exit");
  }
}
