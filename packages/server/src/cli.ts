#!/usr/bin/env node
import { systemClock, whyUnsupported } from "@conclave/base";
import { runCommandLine } from "./cli/command.ts";
import { giveHeapRoom, isHeapGrowthSet, processHeap } from "./cli/heap-room.ts";
import { startServer } from "./lifecycle/server.ts";
import { findStartProblems } from "./lifecycle/start-problems.ts";
import { hostResources } from "./observe/host-resources.ts";
import { memoryKnownToNodeBytes, memoryLimitBytes } from "./observe/memory-limit.ts";
import { hideSecrets } from "./process/hide-secrets.ts";
import { processHost } from "./process/process-host.ts";

const unsupported = whyUnsupported();
if (unsupported !== null) {
  process.stderr.write(`conclave: ${unsupported}\n`);
  process.exit(1);
}
hideSecrets(process.argv.slice(2));
const isV8 = process.versions.bun === undefined;
if (isV8 && !isHeapGrowthSet(process.execArgv, process.env.NODE_OPTIONS)) {
  const [clock, memoryBytes] = [systemClock({ keepsProcessAlive: false }), memoryLimitBytes()];
  giveHeapRoom(processHeap(), clock, memoryBytes, memoryBytes < memoryKnownToNodeBytes());
}
const start: typeof startServer = (options, services) =>
  startServer(options, { ...services, resources: hostResources() });
const exitCode = await runCommandLine(processHost(), start, findStartProblems);
// Node waits for a name lookup even in process.exit, which can take seconds to time out.
if (process.getActiveResourcesInfo?.().includes("GetAddrInfoReqWrap")) {
  const args = [process.execPath, "-e", `process.exit(${exitCode})`];
  process.once("exit", () => process.execve?.(process.execPath, args, {}));
}
// Not process.exitCode: handles that are still open must not keep the process alive.
process.exit(exitCode);
