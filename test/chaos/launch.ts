import { mkdtempSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { dataPlace } from "../support/data-place.ts";
import { runCommand } from "../support/run-command.ts";
import { FROM_SOURCES } from "../support/source-flags.ts";
import { conclaveServer } from "../support/tools.ts";
import type { Jobs } from "./program.ts";
import { sandbox } from "./sandbox.ts";
import { settings } from "./settings.ts";

const PROGRAM = fileURLToPath(new URL("program.ts", import.meta.url));

/** The options that `launch` adds to every job. */
type LauncherOption = "server" | "directory" | "isBrief";

/**
 * Runs a job in its own process and sandbox.
 * @returns the job's report
 * @throws Error with the cause, and the directory in which the logs and the history are kept
 */
export async function launch<Name extends keyof Jobs>(
  job: Name,
  options: Omit<Parameters<Jobs[Name]>[0], LauncherOption>,
  timeoutMs: number,
): Promise<Awaited<ReturnType<Jobs[Name]>>> {
  const directory = mkdtempSync(join(await dataPlace(), `chaos-${job}-`));
  const common = { server: conclaveServer.path, directory, isBrief: settings.isBrief };
  const request = { job, options: { ...options, ...common } };
  const node = [
    process.execPath,
    ...FROM_SOURCES,
    "--disable-warning=CONCLAVE_OUTAGE",
    "--disable-warning=CONCLAVE_SESSION_LOST",
  ];
  const [file = "", ...args] = [...sandbox().command, ...node, PROGRAM];
  const ended = await runCommand(file, [...args, JSON.stringify(request)], { timeoutMs });
  if (ended.code === 0) {
    await rm(directory, { recursive: true, force: true });
    return JSON.parse(ended.stdout);
  }
  const reason = ended.code === null ? `timed out after ${timeoutMs} ms` : ended.stderr.trim();
  throw new Error(`${reason}\nlogs and history: ${directory}`);
}
