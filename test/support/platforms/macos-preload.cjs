// @ts-check
/** Loaded into every Node process by macos.sh. It replaces what Node itself reads from /proc. */
const { isAbsolute } = require("node:path");
const { getHeapStatistics } = require("node:v8");

const { IMITATED_PLATFORM = "darwin", IMITATED_NODE = process.execPath } = process.env;

Object.defineProperty(process, "platform", { value: IMITATED_PLATFORM });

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
