import type { Effort } from "../section.ts";
import type { Servers } from "../servers/cost.ts";
import type { LoadSettings } from "../servers/load-process.ts";
import { small } from "../servers/load-row.ts";
import { loadTimes, measureLoad, quantileMs } from "../servers/measure-load.ts";
import type { Run } from "./section.ts";

/** Prepares a workload of the Go program. It first runs for `warmUps` times the warm-up, so that JIT compilation has finished. */
export async function loadRun(
  servers: Servers,
  workload: string,
  load: LoadSettings,
  effort: Effort,
  warmUps: number = servers.members.length,
): Promise<Run> {
  const settings = { ...(effort.isQuick ? small(load) : load), ...loadTimes(effort) };
  if (!effort.isQuick)
    await measureLoad(servers, workload, { ...settings, warm: settings.warm * warmUps });
  return async () => {
    const measured = await measureLoad(servers, workload, settings);
    const { operations, seconds, serverCpuMicros, cpuMicros } = measured;
    // Latency is in ms, and CPU time in µs.
    return {
      "per second": operations / seconds,
      "p99 latency": quantileMs(measured, 0.99),
      "server CPU per operation": serverCpuMicros / operations,
      "client CPU per operation": cpuMicros / operations,
    };
  };
}
