import { setTimeout as sleep } from "node:timers/promises";
import type { MemberProcess } from "./member-process.ts";

const ATTEMPT_INTERVAL_MS = 100;
const ATTEMPT_TIMEOUT_MS = 3_000;

/**
 * The time until a write has succeeded through each of these members, or Infinity if that takes longer than `limitMs`. Attempts overlap, so
 * one that hangs does not delay the result.
 */
export async function msUntilWritable(
  members: readonly MemberProcess[],
  limitMs: number,
): Promise<number> {
  const startMs = performance.now();
  const timeOf = async ({ endpoint }: MemberProcess): Promise<number> => {
    let ms = Number.POSITIVE_INFINITY;
    while (ms > limitMs && performance.now() - startMs < limitMs) {
      void isWritten(endpoint).then((isDone) => {
        if (isDone) ms = Math.min(ms, performance.now() - startMs);
      });
      await sleep(ATTEMPT_INTERVAL_MS);
    }
    return ms;
  };
  return Math.max(...(await Promise.all(members.map(timeOf))));
}

async function isWritten(endpoint: string): Promise<boolean> {
  const body = JSON.stringify({ key: btoa("writable") });
  const signal = AbortSignal.timeout(ATTEMPT_TIMEOUT_MS);
  try {
    const response = await fetch(`http://${endpoint}/v3/kv/put`, { method: "POST", body, signal });
    await response.arrayBuffer();
    return response.ok;
  } catch {
    return false;
  }
}
