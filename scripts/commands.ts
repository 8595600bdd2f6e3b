// @ts-check
/** Shared by the scripts: the repository root, child processes, and readable errors. */
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import manifest from "../package.json" with { type: "json" };

/** The root of the repository. */
export const root = fileURLToPath(new URL("..", import.meta.url));

/** @param {string} path @returns {any} */
export const readJson = (path) => JSON.parse(readFileSync(path, "utf8"));

// npm only warns about `engines`, and an older Node would fail with an error that names no cause.
const needed = Number(/\d+/.exec(manifest.engines.node));
if (Number.parseInt(process.versions.node, 10) < needed) {
  process.stderr.write(`Conclave needs Node.js ${needed} or later; this is ${process.version}\n`);
  process.exit(1);
}

/** A failed command. `output` is its output, if that has not been shown yet. */
export class CommandFailed extends Error {
  /** @param {string} message @param {string} [output] */
  constructor(message, output = "") {
    super(message);
    this.output = output;
  }
}

/**
 * Runs a command and waits for it to exit.
 * @param {string} command
 * @param {readonly string[]} args
 * @param {{ cwd?: string, env?: NodeJS.ProcessEnv, isQuiet?: boolean }} [options] isQuiet: the output is returned, not shown
 * @returns {Promise<{ code: number, output: string }>} code: 1 if a signal terminated the command
 */
export function run(command, args, { cwd = root, env = process.env, isQuiet = false } = {}) {
  return new Promise((resolve, reject) => {
    const stdio = isQuiet ? "pipe" : "inherit";
    const child = spawn(command, args, { cwd, env, stdio: ["ignore", stdio, stdio] });
    /** @type {Buffer[]} */
    const output = [];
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
 * @param {"npm" | "npx"} command
 * @param {readonly string[]} args without characters that are special to cmd
 * @param {Parameters<typeof run>[2]} [options]
 */
export function runNpm(command, args, options) {
  if (process.platform !== "win32") return run(command, args, options);
  return run(process.env.ComSpec ?? "cmd.exe", ["/d", "/c", command, ...args], options);
}

/**
 * Runs the body of a script. A failed command is reported without a stack trace, and the script exits with 1.
 * @param {() => Promise<void>} body
 */
export async function main(body) {
  try {
    await body();
  } catch (error) {
    if (!(error instanceof CommandFailed)) throw error;
    process.stderr.write(`${error.output}${error.message}\n`);
    process.exitCode = 1;
  }
}
