import { join } from "node:path";
import { expect } from "vitest";
import { sandbox } from "../../chaos/sandbox.ts";
import { runCommand } from "../../support/run-command.ts";
import type { Told } from "./program.ts";

/** The timeout of one job on a busy machine. Milliseconds. */
export const JOB_TIMEOUT_MS = 170_000;

/** Runs a job of `program.ts` in its own sandbox. Fails with the job's error. */
export async function launch(told: Told): Promise<void> {
  const program = join(import.meta.dirname, "program.ts");
  const [file = "", ...args] = [...sandbox().command, process.execPath, program];
  const options = { timeoutMs: JOB_TIMEOUT_MS };
  const { code, stderr } = await runCommand(file, [...args, JSON.stringify(told)], options);
  expect(stderr).toBe("");
  expect(code).toBe(0);
}
