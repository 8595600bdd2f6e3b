import { fileURLToPath } from "node:url";
import { expect } from "vitest";
import { sandbox } from "../../chaos/sandbox.ts";
import { runCommand } from "../../support/run-command.ts";
import { sourceProgram } from "../../support/source-program.ts";
import type { Told } from "./program.ts";

/** The timeout of one job on a busy machine. Milliseconds. */
export const JOB_TIMEOUT_MS = 170_000;

/** Runs a job of `program.ts` in its own sandbox. Fails with the job's error. */
export async function launch(told: Told): Promise<void> {
  await using program = await sourceProgram(fileURLToPath(new URL("program.ts", import.meta.url)));
  const [file = "", ...args] = [...sandbox().command, process.execPath, program.file];
  const options = { timeoutMs: JOB_TIMEOUT_MS };
  const { code, stderr } = await runCommand(file, [...args, JSON.stringify(told)], options);
  expect(stderr).toBe("");
  expect(code).toBe(0);
}
