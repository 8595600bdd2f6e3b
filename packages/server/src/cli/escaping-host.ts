import { escapedLines } from "@conclave/base";
import type { ProcessHost } from "../process/process-host.ts";
import { CLEAR } from "./progress-line.ts";

/** Messages quote names that others chose, which must not control a terminal. Bytes pass as is. */
export function escapingHost(host: ProcessHost): ProcessHost {
  return {
    args: host.args,
    environment: host.environment,
    isTerminal: host.isTerminal,
    flush: host.flush.bind(host),
    stopWaitingForFiles: host.stopWaitingForFiles.bind(host),
    now: host.now.bind(host),
    nowMs: host.nowMs.bind(host),
    onStopSignal: host.onStopSignal.bind(host),
    onUncaughtError: host.onUncaughtError.bind(host),
    onStrayOutput: host.onStrayOutput.bind(host),
    tellServiceManager: host.tellServiceManager.bind(host),
    exit: host.exit.bind(host),
    printLine: (text) => host.printLine(typeof text === "string" ? escapedLines(text) : text),
    printError: (text) => {
      const own = text.startsWith(CLEAR) ? CLEAR : "";
      host.printError(own + escapedLines(text.slice(own.length)));
    },
  };
}
