#!/usr/bin/env node
import { systemClock } from "@conclave/base";
import { runCommandLine } from "./cli/command.ts";
import { giveHeapRoom, isHeapGrowthSet, processHeap } from "./cli/heap-room.ts";
import { processHost } from "./cli/process-host.ts";
import { startServer } from "./server.ts";
import { findStartProblems } from "./start-problems.ts";

const isV8 = process.versions.bun === undefined;
if (isV8 && !isHeapGrowthSet(process.execArgv, process.env.NODE_OPTIONS)) {
  giveHeapRoom(processHeap(), systemClock({ keepsProcessAlive: false }));
}
const exitCode = await runCommandLine(processHost(), startServer, findStartProblems);
// Not process.exitCode: handles that are still open must not keep the process alive.
process.exit(exitCode);
