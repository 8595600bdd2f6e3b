/** The worker thread of `hand-over.ts`. Echoes every batch. */
import { parentPort, workerData } from "node:worker_threads";
import { type HandOver, receiveBatch, sendBatch } from "./ring.ts";

const { way, shared } = workerData as {
  readonly way: HandOver;
  readonly shared: SharedArrayBuffer;
};
const port = parentPort!;
if (way === "port") {
  port.on("message", (batch: ArrayBuffer) => port.postMessage(batch, [batch]));
} else {
  // Keeps the thread alive, which `Atomics.waitAsync` does not.
  setInterval(() => {}, 60_000);
  await echo();
}

async function echo(): Promise<never> {
  for (let turn = 0; ; turn++) {
    const batch = await receiveBatch(shared, "request", turn);
    sendBatch(shared, "answer", batch);
  }
}
