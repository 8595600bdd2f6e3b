// @ts-check
/** Loaded into every Node process by macos.sh. It replaces what Node itself reads from /proc. */
const { isAbsolute } = require("node:path");
const { getHeapStatistics } = require("node:v8");

const { IMITATED_PLATFORM = "darwin", IMITATED_NODE = process.execPath } = process.env;

/** Whether the code that reads `process.platform` belongs to an installed package. */
function isReadByPackage() {
  const frames = (new Error().stack ?? "").split("\n").slice(1);
  const reader = frames.find((frame) => !frame.includes(__filename) && !frame.includes("node:"));
  return reader?.includes("/node_modules/") ?? false;
}

// Build tools choose their native programs by the platform, and only those for Linux can run.
const hasBuildTools = process.env.IMITATED_WITH_BUILD_TOOLS === "1";
Object.defineProperty(process, "platform", {
  get: () => (hasBuildTools && isReadByPackage() ? "linux" : IMITATED_PLATFORM),
  configurable: true,
});

if (!isAbsolute(process.execPath)) process.execPath = IMITATED_NODE;

const rss = () => process.resourceUsage().maxRSS * 1024;

function memoryUsage() {
  const heap = getHeapStatistics();
  return {
    rss: rss(),
    heapTotal: heap.total_heap_size,
    heapUsed: heap.used_heap_size,
    external: heap.external_memory,
    arrayBuffers: 0,
  };
}
process.memoryUsage = Object.assign(memoryUsage, { rss });

// LevelDB's loader must find the binary for macOS, but only the one for Linux can be loaded.
const { dlopen } = process;
process.dlopen = (module, file, ...flags) =>
  dlopen(module, file.replace("/darwin-x64+arm64/", "/linux-x64/"), ...flags);
