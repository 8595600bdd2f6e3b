/** Shared by the scripts: the repository root, child processes, and readable errors. */
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

/** The root of the repository. */
export const root = fileURLToPath(new URL("..", import.meta.url));

export const readJson = (path: string) => JSON.parse(readFileSync(path, "utf8"));

/** A failed command. `output` is its output, if that has not been shown yet. */
export class CommandFailed extends Error {
  readonly output: string;

  constructor(message: string, output = "") {
    super(message);
    this.output = output;
  }
}

interface RunOptions {
  readonly cwd?: string;
  readonly env?: NodeJS.ProcessEnv;
  /** Whether the output is returned instead of shown. */
  readonly isQuiet?: boolean;
}

/**
 * Runs a command and waits for it to exit.
 * @returns code: 1 if a signal terminated the command
 */
export function run(
  command: string,
  args: readonly string[],
  { cwd = root, env = process.env, isQuiet = false }: RunOptions = {},
): Promise<{ code: number; output: string }> {
  return new Promise((resolve, reject) => {
    const stdio = isQuiet ? "pipe" : "inherit";
    const child = spawn(command, args, { cwd, env, stdio: ["ignore", stdio, stdio] });
    const output: Buffer[] = [];
    child.stdout?.on("data", (chunk) => output.push(chunk));
    child.stderr?.on("data", (chunk) => output.push(chunk));
    child.once("error", reject);
    child.once("close", (code) => {
      resolve({ code: code ?? 1, output: Buffer.concat(output).toString("utf8") });
    });
  });
}

/**
 * Like {@link run}, for npm and npx. On Windows these are batch files, which only cmd can start.
 * @param args without characters that are special to cmd
 */
export function runNpm(command: "npm" | "npx", args: readonly string[], options?: RunOptions) {
  if (process.platform !== "win32") return run(command, args, options);
  return run(process.env.ComSpec ?? "cmd.exe", ["/d", "/c", command, ...args], options);
}

/**
 * Runs the body of a script. A failed command is reported without a stack trace, and the script
 * exits with 1.
 */
export async function main(body: () => Promise<void>) {
  try {
    await body();
  } catch (error) {
    if (!(error instanceof CommandFailed)) throw error;
    process.stderr.write(`${error.output}${error.message}\n`);
    process.exitCode = 1;
  }
}
