import { isSetting } from "../config/command-line.ts";
import { type ExitCode, exitCodes } from "../process/exit.ts";
import { OutputError } from "../process/output.ts";
import type { ProcessHost } from "../process/process-host.ts";
import { runCertsCommand } from "./certs-command.ts";
import { isClientCommand, takesValue } from "./client/usage.ts";
import { escapingHost } from "./escaping-host.ts";
import { commandHelpText, commandNames, flagsText, overviewText } from "./help.ts";
import { runInitCommand } from "./init/init-command.ts";
import { isOfflineCommand, runOfflineCommand } from "./offline-command.ts";
import { type FindStartProblems, type StartServer, serve } from "./serve.ts";
import { runSnapshotCommand, snapshotCommandOf } from "./snapshot-command.ts";
import { versionText } from "./texts.ts";
import { suggestionFor } from "./usage.ts";

/** Runs one command. @returns the exit code, once all output has been written */
export async function runCommandLine(
  host: ProcessHost,
  start: StartServer,
  findStartProblems: FindStartProblems = async () => [],
): Promise<number> {
  const [command = "help", ...rest] = withCommandFirst(host.args);
  const text = textAskedFor(command, rest);
  // A member's exit neither waits for the reader of its log nor depends on it.
  if (text === null && command === "serve" && !isProxyOfEtcd(rest[0])) {
    return serve(host, rest, start, findStartProblems);
  }
  try {
    const exitCode =
      text === null ? await dispatch(escapingHost(host), command, rest) : print(host, text);
    await host.flush();
    return exitCode;
  } catch (error) {
    if (!(error instanceof OutputError)) throw error;
    if (error.message !== "") host.printError(`conclave: ${error.message}\n`);
    return error.exitCode;
  }
}

/** The help or the version, if the arguments ask for one of them. */
function textAskedFor(command: string, rest: readonly string[]): string | null {
  if (/^-{0,2}h(elp)?$/.test(command)) {
    const [topic = "", ...args] = rest;
    return topic === "flags" ? flagsText() : (commandHelpText(topic, args) ?? overviewText());
  }
  if (isHelpWanted(command, rest)) return commandHelpText(command, rest);
  const isFlag = (arg: string): boolean => /^--?version$/.test(arg);
  const isVersion =
    command === "version" || isFlag(command) || (command === "serve" && rest.some(isFlag));
  return isVersion ? versionText() : null;
}

async function dispatch(
  host: ProcessHost,
  command: string,
  rest: readonly string[],
): Promise<number> {
  if (command === "serve") {
    host.printError(
      `conclave: ${rest[0]} is not supported; use etcd ${rest[0]} or any TCP proxy in front of the members\n`,
    );
    return exitCodes.refused;
  }
  if (command === "certs") return runCertsCommand(host, rest);
  if (command === "init") return runInitCommand(host, rest);
  const fileCommand = command === "snapshot" ? snapshotCommandOf(rest) : null;
  if (fileCommand !== null) return runSnapshotCommand(host, fileCommand, rest);
  if (isClientCommand(command)) {
    const { runClientCommand } = await import("./client/command.ts"); // A member does not load the SDK.
    return runClientCommand(host, command, rest);
  }
  if (isOfflineCommand(command)) return runOfflineCommand(host, command, rest);
  const nearest = suggestionFor(command, commandNames);
  const hint = nearest === undefined ? "see conclave help" : `did you mean conclave ${nearest}?`;
  host.printError(`conclave: ${JSON.stringify(command)} is not a command; ${hint}\n`);
  return exitCodes.refused;
}

/**
 * As in etcdctl, client options may precede the command: `conclave --endpoints=127.0.0.1:2379 get greeting`. As in etcd, a member's flags need
 * no command: `conclave --name m1`.
 */
function withCommandFirst(args: readonly string[]): readonly string[] {
  const [, flag = ""] = /^--?([^=]{3,})/.exec(args[0] ?? "") ?? [];
  if (isSetting(flag)) return ["serve", ...args];
  const isCommand = (arg: string, index: number): boolean =>
    isClientCommand(arg) && !takesValue(args[index - 1] ?? "");
  const at = args[0]?.startsWith("-") ? args.findIndex(isCommand) : 0;
  return at <= 0 ? args : [args[at]!, ...args.slice(0, at), ...args.slice(at + 1)];
}

/** Subcommands of the `etcd` program that do not start a member. */
const isProxyOfEtcd = (word = ""): boolean => ["gateway", "grpc-proxy"].includes(word);

/** Their later arguments are values or a command: `--help` among those must not exit with 0. */
const TAKING_VALUES = ["put", "lock", "elect", "run-once"];

function isHelpWanted(command: string, rest: readonly string[]): boolean {
  const end = TAKING_VALUES.includes(command) ? 1 : rest.indexOf("--");
  const own = end === -1 ? rest : rest.slice(0, end);
  return own.some((arg) => /^--?h(elp)?$/.test(arg));
}

function print(host: ProcessHost, text: string): ExitCode {
  host.printLine(text);
  return exitCodes.succeeded;
}
