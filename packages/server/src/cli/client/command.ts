import { escaped } from "@conclave/base";
import { type Client, ConclaveError } from "@conclave/client";
import { unquoted } from "../../config/typed-values.ts";
import { codeOfSignal, exitCodes } from "../../process/exit.ts";
import { OutputError } from "../../process/output.ts";
import type { ProcessHost } from "../../process/process-host.ts";
import { errorCode } from "../../storage/disk/errors.ts";
import { UsageError } from "../usage.ts";
import type { ClientArguments } from "./arguments.ts";
import { clusterStatus, runMemberAction } from "./cluster.ts";
import { connectInTime } from "./connect.ts";
import type { CommandContext } from "./context.ts";
import { forgetRun, runElect, runLock, runOnce } from "./hold.ts";
import { runDel, runGet, runPut, runWatch } from "./keys.ts";
import { drainInstance, listLocks, listServices, listShardWorkers } from "./lists.ts";
import type { ClientCommandName } from "./names.ts";
import { NotInTimeError } from "./not-in-time.ts";
import { runRegistered } from "./register.ts";
import { runExitCodes } from "./run.ts";
import { runSnapshot } from "./snapshot.ts";
import { runAlarm, runCompaction, runDefrag } from "./space.ts";
import { runUnlock } from "./unlock.ts";
import { type ArgumentsOf, clientCommands } from "./usage.ts";
import { runAuth, runUser } from "./user.ts";
import { explainName } from "./why.ts";

/** @returns the exit code */
type Runner<Arguments> = (context: CommandContext<Arguments>) => Promise<number>;

const RUNNERS: { readonly [Name in ClientCommandName]: Runner<ArgumentsOf<Name>> } = {
  put: connected(runPut),
  get: connected(runGet),
  del: connected(runDel),
  watch: connected(runWatch),
  lock: connected(runLock),
  elect: connected(runElect),
  "run-once": connected(({ client, args, host, print }) =>
    args.isForgetting ? forgetRun(client, args, print) : runOnce(client, args, host),
  ),
  why: connected(async (context) => {
    await context.print(joined(await explainName(context)));
    return exitCodes.succeeded;
  }),
  unlock: connected(runUnlock),
  locks: printing(listLocks),
  register: ({ args, host, print }) => runRegistered(args, host, print),
  services: printing((client, args, host) =>
    args.words.length > 1 ? drainInstance(client, args) : listServices(client, args, host),
  ),
  shards: printing(listShardWorkers),
  async status({ args, host, stop, print }) {
    const { lines, warnings, isHealthy } = await clusterStatus(args, host, stop);
    await print(...lines);
    for (const warning of warnings) host.printError(`conclave: warning: ${warning}\n`);
    return isHealthy ? exitCodes.succeeded : exitCodes.failed;
  },
  member: printing(runMemberAction),
  snapshot: connected(runSnapshot),
  user: connected(runUser),
  auth: connected(runAuth),
  alarm: connected(runAlarm),
  compaction: connected(runCompaction),
  defrag: runDefrag,
};

/** Connects before `run`, and closes the client after it. */
function connected<Arguments extends ClientArguments>(
  run: (context: CommandContext<Arguments> & { readonly client: Client }) => Promise<number>,
): Runner<Arguments> {
  return async (context) => {
    const connection = await connectInTime(context.args, context.host, context.stop);
    await using client = connection.client;
    return await run({ ...context, client, args: connection.args });
  };
}

/** Connects, and prints the lines that `run` returns. */
function printing<Arguments extends ClientArguments>(
  run: (client: Client, args: Arguments, host: ProcessHost) => Promise<readonly string[]>,
): Runner<Arguments> {
  return connected(async ({ client, args, host, print }) => {
    await print(joined(await run(client, args, host)));
    return exitCodes.succeeded;
  });
}

/** For more lines than a call can have arguments. */
const joined = (lines: readonly string[]): Uint8Array => Buffer.from(lines.map(escaped).join("\n"));

const NEWLINE = Buffer.from("\n");

/** Runs a command against a running cluster. @returns the exit code @throws OutputError */
export async function runClientCommand<Name extends ClientCommandName>(
  host: ProcessHost,
  name: Name,
  args: readonly string[],
): Promise<number> {
  const command = clientCommands[name];
  const stop = new AbortController();
  if (command.handlesSignals) host.onStopSignal((signal) => stop.abort(signal));
  const print: CommandContext<unknown>["print"] = (...lines) => {
    const encoded = lines.map((line) => (typeof line === "string" ? joined([line]) : line));
    host.printLine(Buffer.concat(encoded.flatMap((line) => [line, NEWLINE])));
    return host.flush();
  };
  let isObserver = false;
  try {
    const parsed = command.parse(args, host.environment);
    isObserver = parsed.isObserver;
    for (const warning of parsed.warnings) host.printError(`conclave: warning: ${warning}\n`);
    return await RUNNERS[name]({ args: parsed, stop: stop.signal, host, print });
  } catch (error) {
    if (error instanceof OutputError) throw error;
    // A signal is the normal end of an observer. Any other command has not done its work.
    if (stop.signal.aborted)
      return isObserver ? exitCodes.succeeded : codeOfSignal(stop.signal.reason);
    return reportError(error, host);
  }
}

/** Prints an expected error, and rethrows any other. @returns the exit code */
function reportError(error: unknown, host: ProcessHost): number {
  if (error instanceof NotInTimeError) {
    host.printError(`conclave: ${error.message}\n`);
    return runExitCodes.notInTime;
  }
  const isRefused = [UsageError, TypeError, RangeError].some((type) => error instanceof type);
  const isExpected = error instanceof ConclaveError || errorCode(error) !== undefined;
  if (!isRefused && !isExpected) throw error;
  const { message } = error as Error;
  host.printError(`conclave: ${message}${passwordHint(message, host)}\n`);
  return isRefused ? exitCodes.refused : exitCodes.failed;
}

/** `docker --env-file` keeps quotes and carriage returns. They are not removed, because they may be part of the password. */
function passwordHint(message: string, { environment }: ProcessHost): string {
  if (!message.includes("authentication failed")) return "";
  const name = ["ETCDCTL_PASSWORD", "ETCDCTL_USER"].find((each) => {
    const value = environment[each] ?? "";
    return value !== unquoted(value);
  });
  return name === undefined ? "" : `; check the quotes or spaces around the value of ${name}`;
}
