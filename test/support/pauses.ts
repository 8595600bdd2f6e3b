import { spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";

const PAUSE_MS = 1_500;
const PERIOD_MS = 5_000;

/** Pauses the descendants of a process periodically, until the returned function is called or this process ends. Requires Linux. */
export function pauseDescendants(
  pid: number,
  pauseMs: number,
  periodMs: number,
): () => Promise<void> {
  const program = fileURLToPath(new URL("pause-descendants.ts", import.meta.url));
  // In its own process group, it outlives a signal to the group of the run, and can resume what it has stopped.
  const pauser = spawn(process.execPath, [program, ...[pid, pauseMs, periodMs].map(String)], {
    detached: true,
    stdio: ["pipe", "ignore", "inherit"],
  });
  const exit = once(pauser, "exit");
  return async () => {
    pauser.stdin.destroy();
    const [code, signal] = await exit;
    if (code !== 0)
      throw new Error(`the pauses ended early, with ${signal ?? `exit code ${code}`}`);
  };
}

/** A global setup. With `CONCLAVE_PAUSES=1`, the workers and all processes that they start stall together, as on an overloaded CI machine. */
export default function setup(): (() => Promise<void>) | undefined {
  if (process.env.CONCLAVE_PAUSES !== "1") return undefined;
  if (process.platform !== "linux") throw new Error("CONCLAVE_PAUSES requires Linux");
  console.log(`Pausing all test processes for ${PAUSE_MS} ms every ${PERIOD_MS} ms`);
  return pauseDescendants(process.pid, PAUSE_MS, PERIOD_MS);
}
