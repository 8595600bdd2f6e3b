/** Runs a batch job on three workers, and kills and restarts one of them at a barrier. */
import { fork } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { createClient } from "conclave/client";
import { useCluster } from "../shared/cluster.mjs";
import { addInput, WORKERS } from "./batch.mjs";

const cluster = await useCluster();
// Each run has its own keys, because the latches of an earlier run are already open.
const namespace = `batch-phases/${randomUUID()}/`;
const client = createClient(cluster.endpoints, { namespace });

const workers = WORKERS.map((name) => runWorker(name, "ada waits after sum"));
await Promise.all([...workers, addInput(client)]);

console.log(`total: ${(await client.kv.get("total")).text}`);
for (const { keyText, text } of (await client.kv.getAll("percent/")).items) {
  console.log(`${keyText}: ${text}`);
}
// All workers have exited, so the latches can be removed with the other keys of the run.
await client.kv.deleteAll({ prefix: "" });
await client.close();
await cluster[Symbol.asyncDispose]();

/** Runs a worker to its end. If it prints `fatalLine`, it is killed and restarted. */
async function runWorker(name, fatalLine) {
  const args = [name, namespace, ...cluster.endpoints];
  const stdio = ["ignore", "pipe", "inherit", "ipc"];
  const worker = fork(new URL("worker.mjs", import.meta.url), args, { stdio });
  createInterface(worker.stdout).on("line", (line) => {
    console.log(line);
    if (line === fatalLine) worker.kill("SIGKILL");
  });
  const [code] = await once(worker, "close");
  if (worker.killed) {
    console.log(`${name} was killed, and restarts`);
    await runWorker(name, null);
  } else if (code !== 0) {
    throw new Error(`${name} has failed with exit code ${code}`);
  }
}
