import { OutputError } from "../process/output.ts";
import type { ProcessHost } from "../process/process-host.ts";

/** @returns the exit code of `run` once its output has been written, or that of a failed write */
export async function flushedAfter(
  host: ProcessHost,
  run: () => Promise<number> | number,
): Promise<number> {
  try {
    const exitCode = await run();
    await host.flush();
    return exitCode;
  } catch (error) {
    if (!(error instanceof OutputError)) throw error;
    if (error.message !== "") host.printError(`conclave: ${error.message}\n`);
    return error.exitCode;
  }
}
