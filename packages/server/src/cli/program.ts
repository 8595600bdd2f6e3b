/** The program with all commands. */
import { systemClock } from "@conclave/base";
import { memoryKnownToNodeBytes, memoryLimitBytes } from "../observe/memory-limit.ts";
import { runProgram } from "../process/run-program.ts";
import { runCommandLine } from "./command.ts";
import { giveHeapRoom, isHeapGrowthSet, processHeap } from "./heap-room.ts";
import type { FindStartProblems, StartServer } from "./serve.ts";

const isV8 = process.versions.bun === undefined;
if (isV8 && !isHeapGrowthSet(process.execArgv, process.env.NODE_OPTIONS)) {
  const [clock, memoryBytes] = [systemClock({ keepsProcessAlive: false }), memoryLimitBytes()];
  giveHeapRoom(processHeap(), clock, memoryBytes, memoryBytes < memoryKnownToNodeBytes());
}
const start: StartServer = async (options, services) => {
  const { startServer } = await import("../lifecycle/server.ts");
  const { hostResources } = await import("../observe/host-resources.ts");
  return startServer(options, { ...services, resources: hostResources() });
};
const findStartProblems: FindStartProblems = async (...all) =>
  (await import("../lifecycle/start-problems.ts")).findStartProblems(...all);
await runProgram((host) => runCommandLine(host, start, findStartProblems));
