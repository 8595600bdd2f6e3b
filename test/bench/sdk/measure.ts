import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { cpuMicrosOf } from "../process-cost.ts";
import { ascending } from "../statistics.ts";
import type { BenchServer, Measurement, Row } from "./row.ts";
import type { Shift, Work } from "./worker.ts";

const workerFile = fileURLToPath(new URL("worker.ts", import.meta.url));

/** The processes that run one row with one library. They serve all rounds, so they need only one warm-up. */
export class Workers implements AsyncDisposable {
  readonly #server: BenchServer;
  readonly #workers: readonly ChildProcess[];
  readonly #exits: readonly Promise<unknown[]>[];
  readonly #name: string;
  /** Resolves when all are connected. */
  readonly connected: Promise<unknown>;

  constructor(row: Row, library: string, server: BenchServer) {
    this.#server = server;
    this.#name = `${row.name} ${library}`;
    this.#workers = Array.from({ length: row.processes ?? 1 }, () =>
      fork(workerFile, [row.name, library, server.address], {
        execArgv: [],
        stdio: ["ignore", "inherit", "inherit", "ipc"],
      }),
    );
    this.#exits = this.#workers.map((worker) => once(worker, "exit"));
    this.connected = this.#responses();
  }

  /** Runs the row, and measures the server's CPU time. */
  async work(shift: Shift): Promise<Measurement> {
    const { pids } = this.#server;
    const before = sum(pids.map(cpuMicrosOf));
    for (const worker of this.#workers) worker.send(shift);
    const done = await this.#responses();
    return measured(done, pids.length === 0 ? null : sum(pids.map(cpuMicrosOf)) - before);
  }

  #responses(): Promise<Work[]> {
    const exited = Promise.race(this.#exits).then(([code]) => {
      throw new Error(`${this.#name}: a worker exited with ${code}`);
    });
    const responseOf = async (worker: ChildProcess) => (await once(worker, "message"))[0] as Work;
    return Promise.race([Promise.all(this.#workers.map(responseOf)), exited]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const worker of this.#workers) if (worker.connected) worker.disconnect();
    await Promise.all(this.#exits);
  }
}

const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);

function measured(done: readonly Work[], serverMicros: number | null): Measurement {
  const operations = sum(done.map((each) => each.operations));
  if (operations === 0) throw new Error("no operation completed");
  const timesMs = ascending(done.flatMap((each) => each.timesMs));
  return {
    operationsPerSecond: operations / Math.max(...done.map(({ seconds }) => seconds)),
    medianMs: timesMs[timesMs.length >> 1]!,
    p99Ms: timesMs[Math.floor(timesMs.length * 0.99)]!,
    longestMs: timesMs.at(-1)!,
    clientCpuMicros: sum(done.map(({ cpuMicros }) => cpuMicros)) / operations,
    serverCpuMicros: serverMicros === null ? Number.NaN : serverMicros / operations,
  };
}
