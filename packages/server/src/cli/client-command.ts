import { existsSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { buffer } from "node:stream/consumers";
import { type Client, ConclaveError, type KeyValue } from "@conclave/client";
import { backupEndMessage } from "../backup/backup-end.ts";
import type { BackupEnd } from "../backup/snapshot-survey.ts";
import { checkFile, isIncrement } from "../backup/write-file.ts";
import { errorCode } from "../storage/disk/errors.ts";
import {
  type ClientArguments,
  type ClientCommandName,
  parseClientArguments,
  UsageError,
} from "./client-arguments.ts";
import { connectInTime } from "./client-connect.ts";
import {
  acquireInTime,
  campaignInTime,
  forgetRun,
  NotInTimeError,
  notInTimeError,
  runLeading,
  runLocked,
  runOnce,
} from "./client-hold.ts";
import { codeOfSignal, runExitCodes } from "./client-run.ts";
import { addUser, deleteUser, renewPassword } from "./client-user.ts";
import { explainName } from "./client-why.ts";
import { exitCodes } from "./exit.ts";
import type { ProcessHost } from "./process-host.ts";
import { ProgressLine } from "./progress-line.ts";

/** What a command works with: `stop` aborts on the first SIGTERM or Ctrl-C. */
interface Work {
  readonly client: Client;
  readonly args: ClientArguments;
  readonly stop: AbortSignal;
  readonly host: ProcessHost;
  print(...lines: readonly (string | Uint8Array)[]): void;
}

/** Runs `conclave put` and its like against a running cluster. @returns the code to exit with */
export async function runClientCommand(
  host: ProcessHost,
  name: ClientCommandName,
  args: readonly string[],
): Promise<number> {
  const stop = new AbortController();
  host.onStopSignal((signal) => stop.abort(signal));
  let isRunner = false;
  try {
    const typed = parseClientArguments(name, args, host.environment);
    isRunner = typed.command.length > 0;
    const connected = await connectInTime(typed, host, stop.signal);
    await using client = connected.client;
    const print: Work["print"] = (...lines) => {
      for (const line of lines)
        host.printLine(Buffer.concat([Buffer.from(line), Buffer.from("\n")]));
    };
    return await COMMANDS[name]({ client, args: connected.args, stop: stop.signal, host, print });
  } catch (error) {
    // Success would say that the command has run.
    if (stop.signal.aborted) return isRunner ? codeOfSignal(stop.signal.reason) : exitCodes.stopped;
    if (error instanceof NotInTimeError) {
      host.printError(`conclave: ${error.message}\n`);
      return runExitCodes.notInTime;
    }
    const isRefused = error instanceof UsageError || error instanceof TypeError;
    const isExpected = error instanceof ConclaveError || errorCode(error) !== undefined;
    if (!isRefused && !isExpected) throw error;
    host.printError(`conclave: ${inCommands((error as Error).message)}\n`);
    return isRefused ? exitCodes.refused : exitCodes.failed;
  }
}

/** Remedies of the SDK name what a program writes; here they are options and commands. */
const IN_COMMANDS: readonly (readonly [program: string, commandLine: string])[] = [
  ["{ auth: { username, password } }", "--user NAME:PASSWORD"],
  ['{ namespace: "shop/" }', "--namespace shop/"],
  ["a longer session.ttl", "a longer --ttl"],
  ["tls.ca ", "--cacert "],
  ["tls.cert", "--cert"],
  ["tls.key", "--key"],
  [
    'users.add("root", …), addRole("root") and grantRole("root", "root") come first',
    "run conclave user add root first",
  ],
  [
    "changePassword sets a password",
    "conclave user passwd NAME sets a new password, conclave user delete NAME makes room",
  ],
  ["; list() tells who there is", ""],
];

function inCommands(message: string): string {
  return IN_COMMANDS.reduce((text, [program, words]) => text.replaceAll(program, words), message);
}

const COMMANDS: Readonly<Record<ClientCommandName, (work: Work) => Promise<number>>> = {
  async put({ client, args, print }) {
    const [key = "", value = await buffer(process.stdin)] = args.words;
    await client.kv.put(key, value);
    print("OK");
    return exitCodes.stopped;
  },

  async get({ client, args, print }) {
    const { items } = await client.kv.getAll(targetOf(args));
    for (const pair of items) print(...(args.isValueOnly ? [pair.value] : linesOf(pair)));
    return exitCodes.stopped;
  },

  async del({ client, args, print }) {
    const { deleted } = await client.kv.deleteAll(targetOf(args));
    print(String(deleted));
    return exitCodes.stopped;
  },

  async watch({ client, args, stop, print }) {
    for await (const event of client.watch(targetOf(args), { signal: stop })) {
      print(event.type === "put" ? "PUT" : "DELETE", ...linesOf(event.kv));
    }
    return exitCodes.stopped;
  },

  async lock({ client, args, stop, host, print }) {
    const [name = ""] = args.words;
    if (args.command.length > 0) return runLocked(client, args, host);
    await using lock = await acquireInTime(client, args, stop);
    if (lock === null) throw notInTimeError(name);
    print(lock.key);
    await endOf(lock.signal, stop);
    lock.assert();
    return exitCodes.stopped;
  },

  async elect({ client, args, stop, host, print }) {
    const [name = "", value = ""] = args.words;
    const election = client.election(name, { value });
    if (args.isListening) {
      for await (const leader of election.observe({ signal: stop })) {
        if (leader !== null) print(leader.key, leader.value);
      }
      return exitCodes.stopped;
    }
    if (args.command.length > 0) return runLeading(client, args, host);
    await using term = await campaignInTime(client, args, stop);
    if (term === null) throw notInTimeError(name);
    print(term.key, value);
    await endOf(term.signal, stop);
    term.assert();
    return exitCodes.stopped;
  },

  "run-once": ({ client, args, host, print }) =>
    args.isForgetting ? forgetRun(client, args, print) : runOnce(client, args, host),

  async snapshot({ client, args, stop, host, print }) {
    const [, path = ""] = args.words;
    if (existsSync(path) && statSync(path).isDirectory()) {
      throw new UsageError(`${path} is a directory; name the file to save to`);
    }
    const since = args.since === "" ? undefined : backupEndMessage(endOfFile(args.since, path));
    using line = new ProgressLine(host, `saving ${path}`);
    const { onProgress } = line;
    await client.admin.saveSnapshot(path, { signal: stop, onProgress, ...(since && { since }) });
    line.clear();
    const isFullInstead = since !== undefined && !isIncrement(path);
    const reason = ` as a full snapshot: the member lacks the history since ${args.since}`;
    print(`Snapshot saved at ${path}${isFullInstead ? reason : ""}`);
    return exitCodes.stopped;
  },

  async user({ client, args, host, print }) {
    const [action = "", name = ""] = args.words;
    const { prefix } = args;
    if (action === "add") {
      print(...(await addUser(client, args, name)));
      if (/[\p{L}\p{N}]$/u.test(prefix)) {
        host.printError(
          `conclave: warning: the prefix ${prefix} also covers ${prefix}2/…; to end it at a slash, ` +
            `run conclave user delete ${name}, then conclave user add ${name} --prefix ${prefix}/\n`,
        );
      }
      return exitCodes.stopped;
    }
    const act = { delete: deleteUser, passwd: renewPassword }[action];
    if (act === undefined) {
      throw new UsageError(`unknown command user ${action}; use user add, delete or passwd`);
    }
    if (prefix !== "") throw new UsageError(`user ${action} takes no --prefix`);
    print(...(await act(client, name)));
    return exitCodes.stopped;
  },

  async auth({ client, args, print }) {
    const [action] = args.words;
    if (action === "enable") await client.users.enableAuth();
    else if (action === "disable") await client.users.disableAuth();
    else throw new UsageError(`unknown command auth ${action}; use auth enable or auth disable`);
    print(
      action === "enable"
        ? "Authentication enabled: every client must sign in"
        : "Authentication disabled: every client has full access",
    );
    return exitCodes.stopped;
  },

  async why({ client, args, print }) {
    const [name = ""] = args.words;
    print(...(await explainName(client, name)));
    return exitCodes.stopped;
  },
};

/** @throws UsageError if an increment cannot go on from it */
function endOfFile(path: string, nextPath: string): BackupEnd {
  if (resolve(path) === resolve(nextPath)) {
    throw new UsageError(
      `${path} must not be overwritten: the new snapshot can only be restored together with it; save to another file`,
    );
  }
  // Any earlier snapshot may be a part of the same chain.
  if (existsSync(nextPath) && statSync(nextPath).size > 0) {
    throw new UsageError(
      `${nextPath} exists, and ${path} may go on from it; save to another file, or delete it first`,
    );
  }
  try {
    return checkFile(path);
  } catch (error) {
    throw new UsageError(`${path}: ${error instanceof Error ? error.message : error}`);
  }
}

const targetOf = ({ words: [key = ""], isPrefix }: ClientArguments) =>
  isPrefix ? { prefix: key } : { key };

const linesOf = ({ key, value }: KeyValue) => [key, value];

/** Resolves when one of them has aborted. */
function endOf(...signals: readonly AbortSignal[]): Promise<unknown> {
  return new Promise((resolve) => {
    const either = AbortSignal.any([...signals]);
    if (either.aborted) resolve(undefined);
    else either.addEventListener("abort", resolve, { once: true });
  });
}
