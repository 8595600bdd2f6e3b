import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { Worker } from "node:worker_threads";
import type { Effort } from "../section.ts";
import { table } from "../servers/report.ts";
import { figureText } from "../statistics.ts";
import { type HandOver, receiveBatch, SHARED_BYTES, sendBatch } from "./ring.ts";

export const handOver = {
  name: "hand-over",
  title: "Round trip of a batch to another thread",
} as const;

/** Relative to the bundled file. */
const WORKER = fileURLToPath(new URL("./hand-over-worker.mjs", import.meta.url));
const BATCHES = [1, 16, 64, 256];
/** The approximate wire size of a put request or a get response. */
const MESSAGE_BYTES = 300;
const TURNS = { warm: 3_000, measured: 10_000, quick: 50 };
const WAYS: readonly { readonly way: HandOver; readonly title: string }[] = [
  { way: "port", title: "transferred through a MessagePort" },
  { way: "ring", title: "copied through shared memory, with `Atomics.waitAsync`" },
];

/** The cost of one batch. */
export interface HandOverCost {
  readonly way: HandOver;
  readonly count: number;
  /** Round-trip time, in µs. */
  readonly wall: number;
  /** CPU time of the sending thread, in µs. */
  readonly main: number;
}

/** Only one batch is in flight, so every batch wakes the other thread. This is the worst case. */
export async function measureHandOver({ isQuick }: Effort): Promise<HandOverCost[]> {
  const costs: HandOverCost[] = [];
  for (const { way } of WAYS) {
    for (const count of BATCHES) {
      await using line = new EchoThread(way);
      await line.turns(isQuick ? TURNS.quick : TURNS.warm, count);
      const cost = await line.turns(isQuick ? TURNS.quick : TURNS.measured, count);
      costs.push({ way, count, ...cost });
    }
  }
  return costs;
}

export function handOverText(costs: readonly HandOverCost[]): string {
  const heading = [
    "method",
    `messages of ${MESSAGE_BYTES} bytes`,
    "round trip, µs",
    "CPU of the main thread, µs",
  ];
  const lines = costs.map(({ way, count, wall, main }) => [
    WAYS.find((each) => each.way === way)!.title,
    `${count}`,
    figureText(wall),
    `**${figureText(main)}** (${figureText(main / count)} each)`,
  ]);
  return `### ${handOver.title}\n\n${table([heading, ["---", "--:", "--:", "--:"], ...lines])}`;
}

/** A worker thread that echoes batches. */
class EchoThread implements AsyncDisposable {
  readonly #way: HandOver;
  readonly #shared = new SharedArrayBuffer(SHARED_BYTES);
  readonly #worker: Worker;
  #done = 0;
  #onAnswer: (answer: ArrayBuffer) => void = () => {};

  constructor(way: HandOver) {
    this.#way = way;
    this.#worker = new Worker(WORKER, { workerData: { way, shared: this.#shared } });
    this.#worker.on("message", (answer: ArrayBuffer) => this.#onAnswer(answer));
  }

  /** @returns the round-trip time and this thread's CPU time, in µs per batch */
  async turns(turns: number, count: number): Promise<{ wall: number; main: number }> {
    const batch = new Uint8Array(count * MESSAGE_BYTES).fill(1);
    const taken = new Uint8Array(batch.length);
    const [begun, cpu] = [performance.now(), mainThreadMicros()];
    for (let turn = 0; turn < turns; turn++) taken.set(await this.#exchange(batch));
    const [wall, main] = [(performance.now() - begun) * 1_000, mainThreadMicros() - cpu];
    if (taken.some((byte) => byte !== 1)) throw new Error("an echoed batch was corrupted");
    return { wall: wall / turns, main: main / turns };
  }

  async #exchange(batch: Uint8Array): Promise<Uint8Array> {
    if (this.#way === "ring") {
      sendBatch(this.#shared, "request", batch);
      return await receiveBatch(this.#shared, "answer", this.#done++);
    }
    const buffer = new ArrayBuffer(batch.length);
    new Uint8Array(buffer).set(batch);
    const answer = new Promise<ArrayBuffer>((resolve) => {
      this.#onAnswer = resolve;
    });
    this.#worker.postMessage(buffer, [buffer]);
    return new Uint8Array(await answer);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#worker.terminate();
  }
}

/** Reads the scheduler's counter, which has nanosecond resolution. */
function mainThreadMicros(): number {
  const [nanos] = readFileSync(`/proc/self/task/${process.pid}/schedstat`, "utf8").split(" ");
  return Number(nanos) / 1_000;
}
