/// <reference path="./cross-spawn.d.ts" />
import { type ChildProcess, type SpawnOptions, spawn } from "node:child_process";
import { once } from "node:events";
import { isWindows } from "./command-processes.ts";

export type StartedCommand = ChildProcess & { readonly pid: number };

/**
 * Starts a program, which receives its arguments unchanged.
 * @throws the error of `spawn`, such as ENOENT
 */
export async function startCommand(
  [file = "", ...args]: readonly string[],
  options: SpawnOptions,
): Promise<StartedCommand> {
  const child = isWindows ? await spawnOnWindows(file, args, options) : spawn(file, args, options);
  if (child.pid === undefined) throw (await once(child, "error"))[0];
  return child as StartedCommand;
}

/** The `echo` of cmd.exe would print the quotes that keep its arguments from being interpreted. */
const ECHO = ["-e", 'console.log(process.argv.slice(1).join(" "))', "--"];

/** Batch files, such as `npm.cmd`, run only through cmd.exe, which has its own quoting rules. */
async function spawnOnWindows(
  file: string,
  args: readonly string[],
  options: SpawnOptions,
): Promise<ChildProcess> {
  const { default: crossSpawn } = await import("cross-spawn");
  // Its `spawn` would report a missing program only after cmd.exe has failed to find it.
  const parsed = crossSpawn._parse(file, args, options);
  if (parsed.file !== undefined) return spawn(parsed.command, parsed.args, parsed.options);
  if (file.toLowerCase() === "echo") return spawn(process.execPath, [...ECHO, ...args], options);
  const message = `${file} was not found; if it is built into cmd.exe, use cmd /c ${file}`;
  throw Object.assign(new Error(message), { code: "ENOENT" });
}
