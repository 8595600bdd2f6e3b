import type { Capacity } from "../member/resources/capacity.ts";
import type { MemoryLimits } from "../member/resources/memory-limits.ts";
import type { MetricsRegistry } from "../observe/metrics.ts";

export function registerCapacityMetrics(
  registry: MetricsRegistry,
  capacity: Capacity,
  used: {
    connections(): number;
    indexBytes(): number;
    requiredIndexBytes(): number;
    isIndexFull(): boolean;
  },
  limits: MemoryLimits,
): void {
  registry.gauge("conclave_client_connections", "Open client connections.", used.connections);
  registry.gauge(
    "conclave_client_connections_limit",
    "Client connections that the limit of open files allows.",
    () => capacity.connectionsMax,
  );
  registry.gauge(
    "conclave_memory_limit_bytes",
    "The lowest memory limit of the member's control groups, or the machine's memory.",
    () => capacity.memoryBytes,
  );
  registry.gauge(
    "conclave_index_bytes",
    "Memory that indexes the keys, their history and the leases.",
    used.indexBytes,
  );
  registry.gauge(
    "conclave_index_required_bytes",
    "The part of the index that automatic compaction cannot remove.",
    used.requiredIndexBytes,
  );
  registry.gauge(
    "conclave_index_limit_bytes",
    "Size of the index at which plain writes are refused.",
    () => limits.indexBytesMax,
  );
  registry.gauge("conclave_index_full", "1 while the index refuses plain writes.", () =>
    Number(used.isIndexFull()),
  );
  registry.gauge(
    "conclave_write_limit_keys",
    "The most keys that one write may delete, and that one lease may have.",
    () => limits.keysMax,
  );
  registry.gauge(
    "conclave_copy_limit_bytes",
    "The most that one transaction may copy with ignore_value.",
    () => limits.copiedBytesMax,
  );
  registry.gauge(
    "conclave_buffer_limit_bytes",
    "The largest events of one revision for one watch, and the largest sort by value.",
    () => limits.bufferBytesMax,
  );
  const help = "Refusals for lack of open files or memory.";
  registry.addFamily(
    { name: "conclave_client_refusals_total", type: "counter", help, labels: ["resource"] },
    () => Object.entries(capacity.refusals).map(([resource, count]) => [[resource], count]),
  );
}
