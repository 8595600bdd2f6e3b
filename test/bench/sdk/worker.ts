/**
 * A process that is measured. Arguments: row, library, address. It sends a message when it is connected, and responds to each
 * duration that it receives with the {@link Work} of that time.
 */
import { on } from "node:events";
import { lockRows } from "../locks/rows.ts";
import { plan } from "./plan.ts";

export interface Work {
  readonly operations: number;
  readonly seconds: number;
  readonly cpuMicros: number;
  /** The duration of each unit of work. */
  readonly timesMs: readonly number[];
}

const [rowName, library = "", address = ""] = process.argv.slice(2);
const row = [...plan.rows, ...lockRows].find(({ name }) => name === rowName);
if (row === undefined) throw new Error(`unknown row ${rowName}`);
const open = row.libraries[library];
if (open === undefined) throw new Error(`${row.name} has no load for ${library}`);

async function work(forMs: number): Promise<Work> {
  const [cpu, startedMs] = [process.cpuUsage(), performance.now()];
  const timesMs: number[] = [];
  let operations = 0;
  const run = async (task: number) => {
    for (let now = startedMs; now < startedMs + forMs; ) {
      const done = await load.operate(task);
      operations += done; // A single statement would read `operations` before the await.
      const after = performance.now();
      timesMs.push(after - now);
      now = after;
    }
  };
  await Promise.all(Array.from({ length: row!.tasks }, (_, task) => run(task)));
  const seconds = (performance.now() - startedMs) / 1000;
  const { user, system } = process.cpuUsage(cpu);
  return { operations, seconds, cpuMicros: user + system, timesMs };
}

await using load = await open(address);
const durations = on(process, "message", { close: ["disconnect"] });
process.send!("connected");
for await (const [forMs] of durations) process.send!(await work(forMs));
