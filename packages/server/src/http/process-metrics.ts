import { readdir, readFile } from "node:fs/promises";
import type { MetricsRegistry } from "../observe/metrics.ts";

/** Values that are only available on Linux; null elsewhere. */
interface ProcFacts {
  readonly openFiles: number | null;
  readonly openFilesMax: number | null;
  readonly virtualBytes: number | null;
}

/** Registers the standard process metrics of Prometheus client libraries. */
export function registerProcessMetrics(registry: MetricsRegistry): void {
  let facts: ProcFacts = { openFiles: null, openFilesMax: null, virtualBytes: null };
  registry.beforeScrape(async () => {
    facts = await readProc();
  });
  const startSeconds = Date.now() / 1_000 - process.uptime();
  const gauge = (name: string, help: string, read: () => number | null): void => {
    registry.add({ name, type: "gauge", help }, read);
  };
  gauge("process_resident_memory_bytes", "Resident memory of the process.", () =>
    process.memoryUsage.rss(),
  );
  gauge("process_virtual_memory_bytes", "Virtual memory of the process.", () => facts.virtualBytes);
  gauge(
    "process_start_time_seconds",
    "Start time of the process, in seconds since the Unix epoch.",
    () => startSeconds,
  );
  const openFiles = "Number of open file descriptors.";
  const openFilesMax = "Maximum number of open file descriptors.";
  gauge("process_open_fds", openFiles, () => facts.openFiles);
  gauge("process_max_fds", openFilesMax, () => facts.openFilesMax);
  gauge("os_fd_used", openFiles, () => facts.openFiles);
  gauge("os_fd_limit", openFilesMax, () => facts.openFilesMax);
  const cpu = "Total user and system CPU time of the process.";
  registry.add({ name: "process_cpu_seconds_total", type: "counter", help: cpu }, () => {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1e6;
  });
}

async function readProc(): Promise<ProcFacts> {
  const [files, limits, status] = await Promise.all([
    readdir("/proc/self/fd").catch(() => null),
    textOf("/proc/self/limits"),
    textOf("/proc/self/status"),
  ]);
  const kibibytes = numberIn(status, /^VmSize:\s+(\d+) kB$/m);
  return {
    openFiles: files?.length ?? null,
    openFilesMax: numberIn(limits, /^Max open files\s+(\d+)/m),
    virtualBytes: kibibytes === null ? null : kibibytes * 1024,
  };
}

const textOf = (path: string): Promise<string> => readFile(path, "utf8").catch(() => "");

function numberIn(text: string, pattern: RegExp): number | null {
  const found = pattern.exec(text)?.[1];
  return found === undefined ? null : Number(found);
}
