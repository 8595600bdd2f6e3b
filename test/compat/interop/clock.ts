/**
 * CLOCK_MONOTONIC in milliseconds, which the Go and Python contenders also read.
 *
 * `performance.timeOrigin + performance.now()` cannot be compared between processes: on a busy machine, the origin of a process can be
 * off by more than the length of a turn.
 */
export function monotonicMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}
