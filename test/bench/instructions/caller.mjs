// @ts-check
/**
 * `node caller.mjs SDK ENDPOINT`: for each line `TASKS ROUNDS` of its input, runs that many rounds
 * of concurrent lock cycles, and prints a line. A round starts when the previous one has ended, so
 * the SDK and the members form the same batches at any speed.
 */
import { createInterface } from "node:readline";
import { pathToFileURL } from "node:url";

const [entry = "", endpoint = ""] = process.argv.slice(2);
/** @type {typeof import("@conclave/client")} */
const { connect } = await import(pathToFileURL(entry).href);
// Under Valgrind, one compilation can block a process for seconds.
const client = await connect(endpoint, { timeout: "10m", session: { ttl: "1h" } });

let nameCount = 1_000_000;
const yieldOnce = async () => {
  await null;
};

for await (const line of createInterface({ input: process.stdin })) {
  const [tasks = 0, rounds = 0] = line.split(" ").map(Number);
  for (let round = 0; round < rounds; round += 1) {
    const cycles = [];
    for (let task = 0; task < tasks; task += 1) {
      cycles.push(client.locks.request(`bench/lock/${nameCount++}`, yieldOnce));
    }
    await Promise.all(cycles);
  }
  console.log("done");
}
await client.close();
