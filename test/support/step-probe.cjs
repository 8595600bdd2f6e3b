// Preloaded into a member by limited-cluster.ts, on Linux. It reports the CPU time of the main
// thread between two turns of the event loop, which a busy machine lengthens little.
const { subscribe, unsubscribe } = require("node:diagnostics_channel");
const { appendFileSync, readFileSync } = require("node:fs");
const { isMainThread } = require("node:worker_threads");

const { STEP_PROBE_FILE, IMITATED_MEMORY_MIB } = process.env;
const REPORT_MS = 100;

if (IMITATED_MEMORY_MIB) process.constrainedMemory = () => IMITATED_MEMORY_MIB * 2 ** 20;

const cpuMs = () => readFileSync("/proc/thread-self/schedstat", "latin1").split(" ")[0] / 1e6;
const usedMiB = () => /RssAnon:\s+(\d+)/.exec(readFileSync("/proc/self/status", "latin1"))[1] >> 10;

/** Loading the program is no step of the member, so this starts with its first connection. */
function start() {
  unsubscribe("net.server.socket", start);
  let beforeMs = cpuMs();
  let [stepMs, reportedMs] = [0, 0];
  const check = () => {
    stepMs = Math.max(stepMs, cpuMs() - beforeMs);
    if (stepMs >= REPORT_MS || performance.now() - reportedMs >= REPORT_MS) {
      appendFileSync(STEP_PROBE_FILE, `${Math.round(stepMs)} ${usedMiB()}\n`);
      [stepMs, reportedMs] = [0, performance.now()];
    }
    beforeMs = cpuMs();
  };
  setInterval(check, 5).unref();
}

if (isMainThread) subscribe("net.server.socket", start);
