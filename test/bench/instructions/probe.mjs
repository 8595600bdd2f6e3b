// @ts-check
/**
 * Preloaded into a counted process. The first SIGUSR2 starts the measurement of allocations, and
 * the second ends it. Each is acknowledged with a file in the directory `CONCLAVE_PROBE`.
 */
import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { GCProfiler, getHeapStatistics } from "node:v8";

/** @param {string} name @param {string} text */
function report(name, text) {
  const path = join(process.env.CONCLAVE_PROBE ?? "", name);
  writeFileSync(`${path}.new`, text);
  renameSync(`${path}.new`, path);
}

process.once("SIGUSR2", () => {
  // Every run then starts at the same distance from the next collection.
  globalThis.gc?.({ type: "minor" });
  const collections = new GCProfiler();
  collections.start();
  const usedBytesBefore = getHeapStatistics().used_heap_size;

  process.once("SIGUSR2", () => {
    let bytes = getHeapStatistics().used_heap_size - usedBytesBefore;
    for (const { beforeGC, afterGC } of collections.stop().statistics) {
      bytes += beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize;
    }
    report("allocated", String(bytes));
  });
  report("started", "");
});
