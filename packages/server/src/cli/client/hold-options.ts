/** The options of `conclave lock`, `elect` and `run-once`. */
import { type ClientArguments, commonArguments, declareCommand, type Input } from "./arguments.ts";
import { refuseEmptyCommand, timeMsOf, ttlMsOf, waitMsOf } from "./option-values.ts";

const HOLD_OPTIONS = {
  timeout: {
    type: "string",
    value: "TIME",
    help: "maximum wait for the server and the lock (default: no limit for the lock)",
  },
  "no-wait": { type: "boolean", help: "do not wait for the lock" },
  ttl: {
    type: "string",
    value: "TIME",
    help: "time after a crash until the lock is released (default 10s)",
  },
  grace: {
    type: "string",
    value: "TIME",
    help: "time between SIGTERM and SIGKILL if the lock is lost (default 30% of --ttl)",
  },
  "fast-failover": {
    type: "boolean",
    help: "if conclave is killed, release the lock without waiting for --ttl",
  },
} as const;

const NOTES = [
  "TIME is a number of seconds, or a duration such as 500ms, 10s, 5m, 2h or 30d.",
  "COMMAND receives the fencing token in the environment variable CONCLAVE_FENCE.",
  "Exit code: that of COMMAND, or 75 if the wait timed out, 76 if the lock was lost,",
  "126 if COMMAND cannot be executed, 127 if it is not found, 128 + n after signal n,",
  "1 if the cluster is unreachable or refuses the request, 2 for an invalid argument.",
];

export interface HoldArguments extends ClientArguments {
  /** Time that the command has to exit after the lock is lost. */
  readonly graceMs: number;
  readonly isFastFailover: boolean;
}

export const lock = declareCommand({
  usage: "lock [OPTIONS] NAME [[--] COMMAND ...]",
  summary: "Hold a lock while a command runs, or until Ctrl-C",
  options: HOLD_OPTIONS,
  notes: NOTES,
  words: [1, 1],
  commandAfter: "name",
  handlesSignals: true,
  argumentsOf: (input) => holdArguments(input, refuseEmptyCommand),
});

export const elect = declareCommand({
  usage: "elect [OPTIONS] NAME [VALUE] [-- COMMAND ...]",
  summary: "Campaign, then lead while a command runs, or until Ctrl-C",
  options: {
    ...HOLD_OPTIONS,
    listen: { type: "boolean", short: "l", help: "print each new leader instead of campaigning" },
  },
  notes: NOTES,
  words: [1, 2],
  commandAfter: "--",
  handlesSignals: true,
  argumentsOf: (input) => ({
    ...holdArguments(input, refuseEmptyCommand),
    isObserver: input.given.listen === true,
    warnings: checkElectCommand(input, input.given.listen),
  }),
});

/** A relative path, or a script with any arguments. A URL or a host name is an ordinary value. */
const COMMAND = /^\.{1,2}[/\\]|^([^:{]*\/)?[^:{./]*\.(sh|[cm]?[jt]s|py|rb|exe|cmd|bat)( |$)/;
/** May be a command, or a value such as the leader's socket. */
const ABSOLUTE_PATH = /^~?[/\\]/;

/** Unlike `lock`, `elect` takes the word after the name as a value. @returns the warnings */
function checkElectCommand({ words, command, refuse }: Input, isObserver = false): string[] {
  if (command.length > 0) return isObserver ? refuse("--listen takes no command") : [];
  const [, value = ""] = words;
  const text = `${JSON.stringify(value)} is the leader's value, and is not run; put -- before a command`;
  if (COMMAND.test(value)) refuse(text);
  return ABSOLUTE_PATH.test(value) ? [text] : [];
}

export const runOnce = declareCommand({
  usage: "run-once [OPTIONS] NAME [--] COMMAND ... | --forget NAME",
  summary: "Run a command unless it has already succeeded under this name",
  options: {
    ...HOLD_OPTIONS,
    force: { type: "boolean", help: "run the command even if it has succeeded before" },
    forget: { type: "boolean", help: "delete the record of an earlier run, and run nothing" },
  },
  notes: NOTES,
  words: [1, 1],
  commandAfter: "name",
  handlesSignals: true,
  argumentsOf(input) {
    const isForgetting = input.given.forget === true;
    const args = holdArguments(input, ({ command, refuse }) => {
      if (isForgetting && command.length > 0) refuse("--forget takes no command");
      if (!isForgetting && command.length === 0) refuse("a command is missing");
    });
    return { ...args, isForgetting, isForced: input.given.force === true };
  },
});

function holdArguments(
  input: Input<typeof HOLD_OPTIONS>,
  checkCommand: (input: Input) => void,
): HoldArguments {
  const ttlMs = ttlMsOf(input);
  const waitMs = waitMsOf(input);
  const graceMs = timeMsOf(input, "grace");
  const session =
    sessionFor(ttlMs, graceMs) ?? input.refuse("--grace must be less than two thirds of --ttl");
  checkCommand(input);
  const common = commonArguments(input);
  const isFastFailover = input.given["fast-failover"] === true;
  // With a command, the watchdog releases instead: see release.ts.
  const isBound = isFastFailover && input.command.length === 0;
  return {
    ...common,
    connection: {
      ...(session.ttl !== undefined && { session }),
      ...(isBound && { session: { ...session, fastFailover: true } }),
      ...common.connection,
    },
    waitMs,
    graceMs: graceMs ?? (ttlMs ?? TTL_DEFAULT_MS) * MARGIN_PART,
    isFastFailover,
  };
}

/** The SDK's default session TTL, and the part of it that is left when a loss is reported. */
const TTL_DEFAULT_MS = 10_000;
const MARGIN_PART = 0.3;
const MARGIN_PART_MAX = 2 / 3;

/**
 * Session options that report a loss at least `graceMs` before another client can acquire the lock,
 * so that a command that is killed after the grace period never overlaps with its successor.
 * @returns null if the TTL is too short for the grace period
 */
function sessionFor(
  ttl: number | undefined,
  graceMs: number | null,
): { readonly ttl?: number; readonly margin?: `${number}ms` } | null {
  if (graceMs === null) return ttl === undefined ? {} : { ttl };
  const marginMs = Math.max(1, graceMs);
  const fittingMs = ttl ?? Math.max(TTL_DEFAULT_MS, Math.ceil((marginMs * 2) / 1_000) * 1_000);
  return marginMs < fittingMs * MARGIN_PART_MAX
    ? { ttl: fittingMs, margin: `${marginMs}ms` }
    : null;
}
