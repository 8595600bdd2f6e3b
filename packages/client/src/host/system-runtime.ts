import { hostname } from "node:os";
import { seededPrng, systemClock } from "@conclave/base";
import type { Runtime } from "../support/runtime/runtime.ts";
import { Upkeep } from "../support/runtime/upkeep.ts";
import { beforeContinuations } from "./stall-guard.ts";

/** The runtime of a real process. */
export function systemRuntime(): Runtime {
  const [low, high] = crypto.getRandomValues(new Uint32Array(2));
  // What the caller awaits must keep the process alive, also while no connection is open.
  const clock = systemClock({ keepsProcessAlive: true, countsSuspends: true });
  const backgroundClock = systemClock({ countsSuspends: true });
  const prng = seededPrng((high! & 0x1f_ffff) * 2 ** 32 + low!);
  const name = `${process.pid}@${encodeURIComponent(hostname())}`;
  return { clock, backgroundClock, upkeep: new Upkeep(), prng, beforeContinuations, process: name };
}
