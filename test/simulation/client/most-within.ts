/** The maximum number of the given times in any half-open interval of the given length. */
export function mostWithin(timesMs: readonly number[], lengthMs: number): number {
  const sorted = [...timesMs].sort((a, b) => a - b);
  let most = 0;
  let first = 0;
  for (const [at, timeMs] of sorted.entries()) {
    while (timeMs - (sorted[first] ?? timeMs) >= lengthMs) first += 1;
    most = Math.max(most, at - first + 1);
  }
  return most;
}
