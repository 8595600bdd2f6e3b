import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { cpuMicrosOf } from "../process-cost.ts";
import type { Effort } from "../section.ts";
import { ascending } from "../statistics.ts";
import type { BenchServer, Measurement, Row } from "./row.ts";
import type { Work } from "./worker.ts";

/** Relative to the bundled file. */
const workerFile = fileURLToPath(new URL("./worker.mjs", import.meta.url));

/** Runs one row with one library in separate processes, and measures the server's CPU time. */
export async function measure(
  row: Row,
  library: string,
  server: BenchServer,
  { warmUpMs, durationMs }: Effort,
): Promise<Measurement> {
  const workers = Array.from({ length: row.processes ?? 1 }, () =>
    fork(workerFile, [row.name, library, server.address], {
      stdio: ["ignore", "inherit", "inherit", "ipc"],
    }),
  );
  const exits = workers.map((worker) => once(worker, "exit"));
  const exited = Promise.race(exits).then(([code]) => {
    throw new Error(`${row.name} ${library}: a worker exited with ${code}`);
  });
  const responseOf = async (worker: ChildProcess) => (await once(worker, "message"))[0] as Work;
  const responses = () => Promise.race([Promise.all(workers.map(responseOf)), exited]);
  const work = (forMs: number) => {
    for (const worker of workers) worker.send(forMs);
    return responses();
  };
  const serverMicros = () => sum(server.pids.map(cpuMicrosOf));
  try {
    await responses();
    await work(warmUpMs);
    const before = serverMicros();
    const done = await work(durationMs);
    return measured(done, server.pids.length === 0 ? null : serverMicros() - before);
  } finally {
    for (const worker of workers) if (worker.connected) worker.disconnect();
    await Promise.all(exits);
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
