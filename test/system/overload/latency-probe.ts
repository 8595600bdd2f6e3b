import { join } from "node:path";
import { RunningCommand } from "../../support/run-command.ts";

/** Latencies of one kind, ms. */
export interface Latencies {
  readonly count: number;
  readonly p50: number;
  readonly p99: number;
  readonly max: number;
}

export interface Measurements {
  readonly keepAlive: Latencies;
  readonly put: Latencies;
  /** Counts of refused puts, by error message. */
  readonly refusals: Readonly<Record<string, number>>;
}

/** Measures keep-alive and put latencies from a separate process while the server is under load. */
export class LatencyProbe implements AsyncDisposable {
  readonly #command: RunningCommand;
  #linesTaken = 0;

  private constructor(command: RunningCommand) {
    this.#command = command;
  }

  static async begin(endpoint: string): Promise<LatencyProbe> {
    const program = join(import.meta.dirname, "latency-program.ts");
    return new LatencyProbe(new RunningCommand(process.execPath, [program, endpoint]));
  }

  /** Returns the measurements since the previous call. */
  async take(): Promise<Measurements> {
    this.#command.write("\n");
    this.#linesTaken += 1;
    const output = await this.#command.waitForOutput(
      (stdout) => stdout.split("\n").length > this.#linesTaken,
    );
    const { keepAliveMs, putMs, refusals } = JSON.parse(output.split("\n")[this.#linesTaken - 1]!);
    return { keepAlive: latencies(keepAliveMs), put: latencies(putMs), refusals };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#command[Symbol.asyncDispose]();
  }
}

function latencies(ms: number[]): Latencies {
  ms.sort((a, b) => a - b);
  const at = (share: number) => ms[Math.min(ms.length - 1, Math.floor(ms.length * share))] ?? 0;
  return { count: ms.length, p50: at(0.5), p99: at(0.99), max: ms.at(-1) ?? 0 };
}
