import { constants } from "node:os";
import { isError } from "@conclave/base";
import { flagForSetting } from "../config/command-line.ts";
import { ConfigError } from "../config/values.ts";
import { UsageError } from "../errors/usage-error.ts";

/** Exit codes of the process. */
export const exitCodes = {
  /** The command has done its work, or a server or an observer has stopped on request. */
  succeeded: 0,
  /** A runtime failure. */
  failed: 1,
  /** An invalid request, such as a bad flag, a port in use, or another member's data directory. */
  refused: 2,
} as const;

export type ExitCode = (typeof exitCodes)[keyof typeof exitCodes];

/** The exit code that a shell reports for a process that this signal ended. */
export const codeOfSignal = (signal: NodeJS.Signals): number => 128 + constants.signals[signal];

export interface Refusal {
  readonly exitCode: ExitCode;
  /** One line, without newline. */
  readonly message: string;
}

const listenProblems: Readonly<Record<string, string>> = {
  EADDRINUSE: "address already in use; stop the other process, or choose another port",
  EACCES: "permission denied; choose a port above 1023, or run with CAP_NET_BIND_SERVICE",
  EPERM: "permission denied; choose a port above 1023, or run with CAP_NET_BIND_SERVICE",
  EADDRNOTAVAIL: "this machine does not have that address",
};

/** A directory that is locked, foreign, damaged or not writable, or that of a member which was removed. */
const dataDirectoryRefusals = new Set([
  "DataDirectoryError",
  "WalMismatch",
  "WalCorruption",
  "MemberRemoved",
]);

/**
 * The message and the exit code for an error that prevented the server from starting.
 * @param labels how settings were spelled on the command line
 */
export function refusalOf(
  error: unknown,
  labels: ReadonlyMap<string, string> = new Map(),
): Refusal {
  if (error instanceof ConfigError) {
    const message = `${flagForSetting(error.setting, labels)} ${error.problem}`;
    return { exitCode: exitCodes.refused, message };
  }
  if (error instanceof UsageError) return { exitCode: exitCodes.refused, message: error.message };
  if (!isError(error)) return { exitCode: exitCodes.failed, message: String(error) };
  if (dataDirectoryRefusals.has(error.name)) {
    return { exitCode: exitCodes.refused, message: oneLine(error.message) };
  }
  const { code, syscall, address, port } = error as NodeJS.ErrnoException & {
    readonly address?: string;
    readonly port?: number;
  };
  const problem = listenProblems[code ?? ""];
  if (syscall === "listen" && problem !== undefined) {
    const place = port === undefined ? String(address) : `${address}:${port}`;
    return { exitCode: exitCodes.refused, message: `cannot listen on ${place}: ${problem}` };
  }
  return { exitCode: exitCodes.failed, message: oneLine(`${error.name}: ${withCauses(error)}`) };
}

/** The messages for several errors, without duplicates. */
export function refusalsOf(
  errors: readonly unknown[],
  labels: ReadonlyMap<string, string>,
): readonly string[] {
  const each = errors.flatMap((error) =>
    error instanceof ConfigError
      ? [error, ...error.others].map(({ setting, problem }) => new ConfigError(setting, problem))
      : [error],
  );
  return [...new Set(each.map((error) => refusalOf(error, labels).message))];
}

/** The message followed by those of its causes, such as the system's error for a disk. */
function withCauses({ message, cause }: Error): string {
  return isError(cause) ? `${message}: ${withCauses(cause)}` : message;
}

function oneLine(text: string): string {
  return text.replace(/\s*\n\s*/g, " ");
}
