import { Worker } from "node:worker_threads";

/** Far longer than any input should take. */
const HANG_MS = 60_000;
const INPUT_BYTES_MAX = 8_192;

/** Runs in a worker thread, because a blocked event loop can neither report the hang nor be interrupted. */
const WATCHDOG = `
  const { parentPort, workerData } = require("node:worker_threads");
  const { writeSync } = require("node:fs");
  const words = new Int32Array(workerData.state);
  const input = new Uint8Array(workerData.input);
  let entered = -1, sinceMs = 0;
  parentPort.unref();
  setInterval(() => {
    const [now, inputBytes, nameBytes] = words;
    if (now !== entered) { entered = now; sinceMs = performance.now(); }
    if (now % 2 === 0 || performance.now() - sinceMs < workerData.hangMs) return;
    const target = Buffer.from(input.subarray(inputBytes, inputBytes + nameBytes)).toString();
    const hex = Buffer.from(input.subarray(0, inputBytes)).toString("hex");
    writeSync(2, "\\n" + target + " hangs on " + hex + "\\n");
    process.kill(process.pid, "SIGKILL");
  }, 1000);
`;

/** Prints the input and kills the process when a target hangs. */
export class HangGuard implements AsyncDisposable {
  readonly #input = new Uint8Array(new SharedArrayBuffer(INPUT_BYTES_MAX));
  /** A counter that is odd while an input is running, then the lengths of the input and of the target's name. */
  readonly #state = new Int32Array(new SharedArrayBuffer(12));
  readonly #worker: Worker;

  constructor(hangMs = HANG_MS) {
    const workerData = { input: this.#input.buffer, state: this.#state.buffer, hangMs };
    this.#worker = new Worker(WATCHDOG, { eval: true, workerData });
    this.#worker.unref();
  }

  enter(target: string, input: Uint8Array): void {
    const kept = input.subarray(0, INPUT_BYTES_MAX / 2);
    this.#input.set(kept);
    this.#state[1] = kept.length;
    this.#state[2] = Buffer.from(this.#input.buffer).write(target, kept.length);
    this.#state[0]! += 1;
  }

  leave(): void {
    this.#state[0]! += 1;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#worker.terminate();
  }
}
