// @ts-check
/**
 * Preloaded into a counted process. On each SIGUSR2, it writes the bytes that were allocated since
 * the previous one to the next file `allocated.N` in the directory `CONCLAVE_PROBE`.
 */
import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { GCProfiler, getHeapStatistics } from "node:v8";

/** @returns {() => number} a function that ends the measurement, and returns the bytes */
function measureAllocations() {
  const collections = new GCProfiler();
  collections.start();
  const usedBytesBefore = getHeapStatistics().used_heap_size;
  return () => {
    let bytes = getHeapStatistics().used_heap_size - usedBytesBefore;
    for (const { beforeGC, afterGC } of collections.stop().statistics) {
      bytes += beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize;
    }
    return bytes;
  };
}

let signalCount = 0;
let endMeasurement = () => 0;

process.on("SIGUSR2", () => {
  // Every run then starts at the same distance from the next collection.
  if (signalCount === 0) globalThis.gc?.({ type: "minor" });
  const path = join(process.env.CONCLAVE_PROBE ?? "", `allocated.${signalCount}`);
  writeFileSync(`${path}.new`, String(endMeasurement()));
  signalCount += 1;
  endMeasurement = measureAllocations();
  renameSync(`${path}.new`, path);
});
