import type { ServerUnderTest } from "./each-server.ts";
import { type CommandOptions, RunningCommand, runCommand } from "./run-command.ts";
import { etcdctl } from "./tools.ts";

export interface EtcdctlResult {
  readonly code: number | null;
  readonly stdout: string;
  /** etcdctl's own messages, without the client library's JSON log lines. */
  readonly stderr: string;
  /** Name of the gRPC code of a refused call, as the client library logged it: `NotFound`. */
  readonly grpcCode: string | undefined;
}

/** etcdctl's defaults of 2 s and 5 s can expire on a stalled machine. A later flag overrides these. */
export const LONG_TIMEOUTS = ["--dial-timeout=30s", "--command-timeout=30s"] as const;

/** Runs etcdctl (API 3) against the server under test, each call through the next member. */
export class Etcdctl {
  readonly #server: ServerUnderTest;

  constructor(server: ServerUnderTest) {
    this.#server = server;
  }

  /** Runs a command to completion. `input` is written to its stdin. */
  async run(args: readonly string[], options: CommandOptions = {}): Promise<EtcdctlResult> {
    const { code, stdout, stderr } = await runCommand(etcdctl.path, this.#addressed(args), {
      ...options,
      env: environment,
    });
    return { code, stdout, ...readStderr(stderr) };
  }

  /** @returns stdout. @throws Error when the command failed. */
  async ok(...args: readonly string[]): Promise<string> {
    const result = await this.run(args);
    if (result.code !== 0) {
      throw new Error(`etcdctl ${args.join(" ")}: exit ${result.code}: ${result.stderr}`);
    }
    return result.stdout;
  }

  /** stdout split into lines, without the empty ones at its end. */
  async lines(...args: readonly string[]): Promise<string[]> {
    const output = await this.ok(...args);
    const text = output.replace(/\n+$/, "");
    return text === "" ? [] : text.split("\n");
  }

  /** Parses the `-w json` output. Long numbers become strings, so that 64-bit IDs stay exact. */
  async json<T>(...args: readonly string[]): Promise<T> {
    const output = await this.ok(...args, "-w", "json");
    return JSON.parse(output.replace(/([:[,])(\d{16,})(?=[,}\]])/g, '$1"$2"')) as T;
  }

  /** The store's current revision. */
  async revision(): Promise<number> {
    const answer = await this.json<{ header: { revision: number } }>("get", "no-such-key");
    return answer.header.revision;
  }

  /** Starts a long-running command. */
  start(...args: readonly string[]): RunningCommand {
    return new RunningCommand(etcdctl.path, this.#addressed(args), { env: environment });
  }

  /** Adds the next member's address, unless the arguments include one, because etcdctl would use both. */
  #addressed(args: readonly string[]): string[] {
    if (args.some((arg) => arg.startsWith("--endpoints="))) return [...LONG_TIMEOUTS, ...args];
    const { endpoint } = this.#server.deployment.nextMember();
    return [...LONG_TIMEOUTS, "--endpoints", endpoint, ...args];
  }
}

/** etcdctl rejects a flag that is also set in the environment, so ETCD variables are removed. */
const environment: NodeJS.ProcessEnv = {
  ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith("ETCD"))),
  ETCDCTL_API: "3",
};

function readStderr(stderr: string): { stderr: string; grpcCode: string | undefined } {
  const lines = stderr.split("\n").filter((line) => line !== "");
  const logged = lines.filter((line) => line.startsWith('{"level":'));
  const said = lines.filter((line) => !line.startsWith('{"level":'));
  const grpcCode = /rpc error: code = (\w+) desc/.exec(logged.join("\n"))?.[1];
  return { stderr: said.join("\n"), grpcCode };
}
