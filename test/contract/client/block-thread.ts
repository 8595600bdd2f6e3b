/** Blocks this thread for `ms`, as a long computation would, but without using the CPU. */
export function blockThread(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}
