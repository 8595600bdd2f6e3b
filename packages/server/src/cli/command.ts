import { type ExitCode, exitCodes } from "../process/exit.ts";
import type { ProcessHost } from "../process/process-host.ts";
import { isClientCommand } from "./client/usage.ts";
import { isHelpWanted, withCommandFirst } from "./command-words.ts";
import { escapingHost } from "./escaping-host.ts";
import { flushedAfter } from "./flushed-after.ts";
import { type FindStartProblems, type StartServer, serve } from "./serve.ts";
import { versionText } from "./texts.ts";
import { suggestionFor } from "./usage.ts";

/**
 * Runs one command, and loads only its code.
 * @returns the exit code, once all output has been written
 */
export async function runCommandLine(
  host: ProcessHost,
  start: StartServer,
  findStartProblems: FindStartProblems = async () => [],
): Promise<number> {
  const [command = "help", ...rest] = withCommandFirst(host.args);
  const asked = textAskedFor(command, rest);
  // A member's exit neither waits for the reader of its log nor depends on it.
  if (asked === null && command === "serve" && !isProxyOfEtcd(rest[0])) {
    return serve(host, rest, start, findStartProblems);
  }
  const text = await asked;
  return flushedAfter(host, () =>
    text === null ? dispatch(escapingHost(host), command, rest) : print(host, text),
  );
}

/** The help imports every command. */
const loadHelp = () => import("./help.ts");

/** The help or the version, if the arguments ask for one of them. */
function textAskedFor(
  command: string,
  rest: readonly string[],
): Promise<string | null> | string | null {
  if (/^-{0,2}h(elp)?$/.test(command)) {
    const [topic = "", ...args] = rest;
    return loadHelp().then(({ commandHelpText, flagsText, overviewText }) =>
      topic === "flags" ? flagsText() : (commandHelpText(topic, args) ?? overviewText()),
    );
  }
  if (isHelpWanted(command, rest)) {
    return loadHelp().then(({ commandHelpText }) => commandHelpText(command, rest));
  }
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
  if (command === "certs") return (await import("./certs-command.ts")).runCertsCommand(host, rest);
  if (command === "init")
    return (await import("./init/init-command.ts")).runInitCommand(host, rest);
  if (command === "snapshot") {
    const { runSnapshotCommand, snapshotCommandOf } = await import("./snapshot-command.ts");
    const fileCommand = snapshotCommandOf(rest);
    if (fileCommand !== null) return runSnapshotCommand(host, fileCommand, rest);
  }
  if (isClientCommand(command)) {
    const { runClientCommand } = await import("./client/command.ts");
    return runClientCommand(host, command, rest);
  }
  const { isOfflineCommand, runOfflineCommand } = await import("./offline-command.ts");
  if (isOfflineCommand(command)) return runOfflineCommand(host, command, rest);
  const nearest = suggestionFor(command, (await loadHelp()).commandNames);
  const hint = nearest === undefined ? "see conclave help" : `did you mean conclave ${nearest}?`;
  host.printError(`conclave: ${JSON.stringify(command)} is not a command; ${hint}\n`);
  return exitCodes.refused;
}

/** Subcommands of the `etcd` program that do not start a member. */
const isProxyOfEtcd = (word = ""): boolean => ["gateway", "grpc-proxy"].includes(word);

function print(host: ProcessHost, text: string): ExitCode {
  host.printLine(text);
  return exitCodes.succeeded;
}
