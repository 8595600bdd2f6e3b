import { hideSecrets } from "./hide-secrets.ts";
import { type ProcessHost, processHost } from "./process-host.ts";

/** Ends the process with the exit code that `run` returns. */
export async function runProgram(run: (host: ProcessHost) => Promise<number>): Promise<never> {
  hideSecrets(process.argv.slice(2));
  const exitCode = await run(processHost());
  // Node waits for a name lookup even in process.exit, which can take seconds to time out.
  if (process.getActiveResourcesInfo().includes("GetAddrInfoReqWrap")) {
    const args = [process.execPath, "-e", `process.exit(${exitCode})`];
    process.once("exit", () => process.execve?.(process.execPath, args, {}));
  }
  // Not process.exitCode: handles that are still open must not keep the process alive.
  process.exit(exitCode);
}
