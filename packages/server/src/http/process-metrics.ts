import { readdir } from "node:fs/promises";
import { procNumber } from "../observe/host-resources.ts";
import type { MetricsRegistry } from "../observe/metrics.ts";

/** Registers the standard process metrics of Prometheus client libraries. */
export function registerProcessMetrics(registry: MetricsRegistry): void {
  let openCount: number | null = null;
  registry.beforeScrape(async () => {
    openCount = (await readdir("/proc/self/fd").catch(() => null))?.length ?? null;
  });
  const openCountMax = () => procNumber("limits", /^Max open files\s+(\d+)/m);
  let startSeconds = 0;
  const startSecondsNow = (): number => {
    // Follows a clock that was corrected. Any smaller change would look like a restart.
    const byClock = Date.now() / 1_000 - process.uptime();
    if (Math.abs(byClock - startSeconds) > 60) startSeconds = byClock;
    return startSeconds;
  };
  registry.gauge("process_resident_memory_bytes", "Resident memory of the process.", () =>
    process.memoryUsage.rss(),
  );
  registry.gauge("process_virtual_memory_bytes", "Virtual memory of the process.", () => {
    const kibibytes = procNumber("status", /^VmSize:\s+(\d+) kB$/m);
    return kibibytes === null ? null : kibibytes * 1024;
  });
  registry.gauge(
    "process_start_time_seconds",
    "Start time of the process, in seconds since the Unix epoch.",
    startSecondsNow,
  );
  const openFiles = "Number of open file descriptors.";
  const openFilesMax = "Maximum number of open file descriptors.";
  registry.gauge("process_open_fds", openFiles, () => openCount);
  registry.gauge("process_max_fds", openFilesMax, openCountMax);
  registry.gauge("os_fd_used", openFiles, () => openCount);
  registry.gauge("os_fd_limit", openFilesMax, openCountMax);
  const cpu = "Total user and system CPU time of the process.";
  registry.counter("process_cpu_seconds_total", cpu, () => {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1e6;
  });
}
