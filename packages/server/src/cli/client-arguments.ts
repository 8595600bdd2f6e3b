import { readFileSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import type { ConnectOptions, UserLimits } from "@conclave/client";
import {
  addressProblemOf,
  type Environment,
  parseDuration,
  parseList,
  unquoted,
  variableOf,
} from "../config/typed-values.ts";
import { LIMIT_OPTIONS, parseLimits } from "./client-limits.ts";
import {
  type GivenRegisterOptions,
  REGISTER_OPTIONS,
  REGISTER_ROWS,
  type RegisterArguments,
  type RegisterTime,
  registerArgumentsOf,
} from "./client-register-options.ts";
import { type Options, parseOptions, type Usage, UsageError } from "./usage.ts";

/** A command that connects to a cluster. Arguments and output follow etcdctl. */
interface ClientCommand extends Usage {
  readonly options: readonly (keyof typeof OPTIONS)[];
  /** Minimum and maximum number of positional arguments. */
  readonly words: readonly [least: number, most: number];
  /** The valid values of the first positional argument, if it is a subcommand. */
  readonly actions?: readonly string[];
}

const OPTIONS = {
  endpoints: { type: "string", multiple: true },
  user: { type: "string" },
  namespace: { type: "string" },
  cacert: { type: "string" },
  cert: { type: "string" },
  key: { type: "string" },
  "insecure-skip-tls-verify": { type: "boolean" },
  prefix: { type: "boolean" },
  "read-prefix": { type: "string", multiple: true },
  "with-role": { type: "boolean" },
  "no-password": { type: "boolean" },
  "max-bytes": { type: "string" },
  "max-leases": { type: "string" },
  "max-watches": { type: "string" },
  "max-rate": { type: "string" },
  "print-value-only": { type: "boolean" },
  listen: { type: "boolean", short: "l" },
  ttl: { type: "string" },
  timeout: { type: "string" },
  "no-wait": { type: "boolean" },
  grace: { type: "string" },
  "fast-failover": { type: "boolean" },
  force: { type: "boolean" },
  forget: { type: "boolean" },
  since: { type: "string" },
  "peer-urls": { type: "string", multiple: true },
  learner: { type: "boolean" },
  cluster: { type: "boolean" },
  "write-out": { type: "string", short: "w" },
  json: { type: "boolean" },
  all: { type: "boolean" },
  ...REGISTER_OPTIONS,
} as const;

type Given = GivenRegisterOptions & {
  readonly [Name in Exclude<
    keyof typeof OPTIONS,
    keyof GivenRegisterOptions
  >]?: (typeof OPTIONS)[Name] extends { multiple: true }
    ? readonly string[]
    : (typeof OPTIONS)[Name]["type"] extends "string"
      ? string
      : boolean;
};

const CONNECTION = [
  "endpoints",
  "user",
  "namespace",
  "cacert",
  "cert",
  "key",
  "insecure-skip-tls-verify",
] as const;

const PREFIX_ROW = ["--prefix", "all keys that start with KEY"] as const;
const JSON_ROW = ["-w, --write-out json", "print JSON"] as const;
const RUN_OPTIONS = ["ttl", "timeout", "no-wait", "grace", "fast-failover"] as const;
const RUN_ROWS = [
  ["--timeout TIME", "maximum wait for the server and the lock (default: no limit for the lock)"],
  ["--no-wait", "do not wait for the lock"],
  ["--ttl TIME", "time after a crash until the lock is released (default 10s)"],
  ["--grace TIME", "time between SIGTERM and SIGKILL if the lock is lost (default 30% of --ttl)"],
  ["--fast-failover", "if conclave is killed, release the lock without waiting for --ttl"],
] as const;

export const clientCommands = {
  put: {
    usage: "put KEY [VALUE]",
    summary: "Store a value",
    rows: [["VALUE", "the value to store (default: standard input)"]],
    options: [],
    words: [1, 2],
  },
  get: {
    usage: "get [--prefix] [--print-value-only] KEY",
    summary: "Print keys and their values",
    rows: [PREFIX_ROW, ["--print-value-only", "omit the keys"]],
    options: ["prefix", "print-value-only"],
    words: [1, 1],
  },
  del: {
    usage: "del [--prefix] KEY",
    summary: "Delete keys and print how many were deleted",
    rows: [PREFIX_ROW],
    options: ["prefix"],
    words: [1, 1],
  },
  watch: {
    usage: "watch [--prefix] KEY",
    summary: "Print every change until Ctrl-C",
    rows: [PREFIX_ROW],
    options: ["prefix"],
    words: [1, 1],
  },
  lock: {
    usage: "lock [OPTIONS] NAME [[--] COMMAND ...]",
    summary: "Hold a lock while a command runs, or until Ctrl-C",
    rows: RUN_ROWS,
    options: RUN_OPTIONS,
    words: [1, 1],
  },
  elect: {
    usage: "elect [OPTIONS] NAME [VALUE] [-- COMMAND ...]",
    summary: "Campaign, then lead while a command runs, or until Ctrl-C",
    rows: [...RUN_ROWS, ["-l, --listen", "print each new leader instead of campaigning"]],
    options: [...RUN_OPTIONS, "listen"],
    words: [1, 2],
  },
  "run-once": {
    usage: "run-once [OPTIONS] NAME [--] COMMAND ... | --forget NAME",
    summary: "Run a command unless it has already succeeded under this name",
    rows: [
      ...RUN_ROWS,
      ["--force", "run the command even if it has succeeded before"],
      ["--forget", "delete the record of an earlier run, and run nothing"],
    ],
    options: [...RUN_OPTIONS, "force", "forget"],
    words: [1, 1],
  },
  why: {
    usage: "why NAME",
    summary: "Print the holder and the waiters of a lock or an election",
    options: [],
    words: [1, 1],
  },
  locks: {
    usage: "locks [--json] [PREFIX]",
    summary: "List the locks and elections with their holders",
    rows: [
      ["PREFIX", "only names that start with PREFIX"],
      ["--json, --write-out json", "print JSON, which includes the waiters"],
    ],
    options: ["json", "write-out"],
    words: [0, 1],
  },
  register: {
    usage: "register [OPTIONS] NAME ADDRESS [-- COMMAND ...]",
    summary: "Register an instance of a service while a command runs, or until Ctrl-C",
    rows: REGISTER_ROWS,
    options: [
      ...(Object.keys(REGISTER_OPTIONS) as (keyof GivenRegisterOptions)[]),
      "ttl",
      "timeout",
      "no-wait",
      "grace",
    ],
    words: [2, 2],
  },
  services: {
    usage: "services [--all] [--json] [NAME] | drain NAME ADDRESS | undrain NAME ADDRESS",
    summary: "List the instances of all services or of one, or drain an instance",
    rows: [
      ["drain, undrain", "stop or resume sending requests to an instance"],
      ["--all", "include instances that have never passed their health check"],
      ["--json, --write-out json", "print JSON"],
    ],
    options: ["all", "json", "write-out"],
    words: [0, 3],
  },
  shards: {
    usage: "shards [--json] NAME",
    summary: "List the workers of a shard group, and why any has less than its share",
    rows: [["--json, --write-out json", "print JSON, which includes the ids of the shards"]],
    options: ["json", "write-out"],
    words: [1, 1],
  },
  status: {
    usage: "status [--cluster] [-w json]",
    summary: "Print the state of each endpoint; exit with 1 if any is unhealthy",
    rows: [["--cluster", "query all members at their advertised URLs (needs a quorum)"], JSON_ROW],
    options: ["cluster", "write-out"],
    words: [0, 0],
  },
  member: {
    usage: "member list | add NAME | update MEMBER | promote MEMBER | remove MEMBER",
    summary: "List or change the members of the cluster",
    rows: [
      ["MEMBER", "ID or name of a member"],
      ["--peer-urls URL,...", "add, update: where the other members reach it (required)"],
      ["--learner", "add: the member does not vote until it is promoted"],
      ["-w, --write-out json", "list: print JSON"],
    ],
    options: ["peer-urls", "learner", "write-out"],
    words: [1, 2],
    actions: ["list", "add", "update", "promote", "remove"],
  },
  snapshot: {
    usage: "snapshot save [--since PREVIOUS] FILE",
    summary: "Save a snapshot of a running member",
    rows: [["--since PREVIOUS", "save only the changes after this snapshot"]],
    options: ["since"],
    words: [2, 2],
    actions: ["save", "status", "restore"],
  },
  user: {
    usage: "user add NAME --prefix PREFIX | limit NAME | delete NAME | passwd NAME",
    summary: "Add, limit or delete a user, or replace its password",
    rows: [
      ["add", "add a user with a role of the same name, and print its password"],
      ["limit", "set limits (the value none removes one), and print limits and usage"],
      ["delete", "delete a user and the role that add created for it"],
      ["passwd", "generate and print a new password"],
      ["--prefix PREFIX", "add: may read and write the keys below PREFIX; can be repeated"],
      ["--read-prefix PREFIX", "add: may only read the keys below PREFIX; can be repeated"],
      ["--with-role", "delete: delete its role even if that has other permissions"],
      ["--no-password", "add: the user signs in with a certificate or a provider's token"],
      ["--max-bytes SIZE", "add, limit: stored bytes, such as 500MB"],
      ["--max-leases N", "add, limit: leases in the cluster"],
      ["--max-watches N", "add, limit: watches on each member"],
      ["--max-rate N", "add, limit: requests per second to each member"],
    ],
    options: ["prefix", "read-prefix", "with-role", "no-password", ...LIMIT_OPTIONS],
    words: [2, 2],
    actions: ["add", "limit", "delete", "passwd"],
  },
  auth: {
    usage: "auth enable | disable",
    summary: "Enable or disable authentication",
    options: [],
    words: [1, 1],
    actions: ["enable", "disable"],
  },
} as const satisfies Readonly<Record<string, ClientCommand>>;

export type ClientCommandName = keyof typeof clientCommands;

export const isClientCommand = (name: string): name is ClientCommandName =>
  Object.hasOwn(clientCommands, name);

/** Whether `arg` is an option whose value is the next argument. */
export const takesValue = (arg: string): boolean =>
  Object.entries(OPTIONS).some(([name, { type }]) => type === "string" && arg === `--${name}`);

/** The parsed arguments of a client command. */
export interface ClientArguments {
  readonly endpoints: readonly string[];
  /** Those of all but the last `--endpoints`, which may belong to another cluster. See client-endpoints.ts. */
  readonly earlierEndpoints: readonly string[];
  readonly connection: ConnectOptions;
  readonly words: readonly string[];
  readonly isPrefix: boolean;
  /** The prefixes that a new user may read and write, and those that it may only read. */
  readonly prefixes: readonly string[];
  readonly readPrefixes: readonly string[];
  readonly isWithRole: boolean;
  readonly hasNoPassword: boolean;
  /** The limits of a user that are to change. */
  readonly limits: Partial<UserLimits>;
  readonly isValueOnly: boolean;
  readonly isListening: boolean;
  /** The snapshot that an incremental one continues from; empty if none. */
  readonly since: string;
  /** The command to run and its arguments; empty if none. */
  readonly command: readonly string[];
  /** Maximum wait for the lock. Null means no limit, and 0 means no waiting. */
  readonly waitMs: number | null;
  /** Time that the command has to exit after the lock is lost. */
  readonly graceMs: number;
  readonly isFastFailover: boolean;
  readonly isForced: boolean;
  readonly isForgetting: boolean;
  readonly peerUrls: readonly string[];
  readonly isLearner: boolean;
  readonly isWholeCluster: boolean;
  readonly isJson: boolean;
  readonly isAll: boolean;
  readonly register: RegisterArguments;
}

/** @throws UsageError */
export function parseClientArguments(
  name: ClientCommandName,
  args: readonly string[],
  environment: Environment,
): ClientArguments {
  const command: ClientCommand = clientCommands[name];
  const refuse = (problem: string): never => {
    throw new UsageError(problem, command);
  };
  const names = [...CONNECTION, ...command.options];
  const options = Object.fromEntries(names.map((option) => [option, OPTIONS[option]]));
  // For `user`, --prefix takes a value. For the key commands it is a switch, as in etcdctl.
  if (name === "user") options.prefix = { type: "string", multiple: true };
  const { ownArgs, command: toRun } = splitOffCommand(name, args, options);
  const { values, positionals: words } = parseOptions(ownArgs, options, command);
  const given = values as Given;
  const { actions } = command;
  if (actions !== undefined && !actions.includes(words[0] ?? "")) {
    const problem =
      words.length === 0 ? "a subcommand is missing" : `unknown command ${name} ${words[0]}`;
    throw new UsageError(`${problem}; use conclave ${name} ${actions.join("|")}`);
  }
  const [least, most] = command.words;
  const isEverything = words[0] === "" && given.prefix === true;
  if (name === "register" && words.length === 1) refuse("an address is missing");
  if (words.length < least || (words[0] === "" && !isEverything)) refuse("a name is missing");
  if (words.length > most) refuse(`unexpected argument ${JSON.stringify(words[most])}`);
  const memberProblem = name === "member" ? problemOfMember(words, given) : null;
  if (memberProblem !== null) refuse(memberProblem);
  const { "write-out": format = "simple" } = given;
  if (format !== "simple" && format !== "json")
    refuse(`-w must be simple or json; received ${format}`);
  const ttlMs = given.ttl === undefined ? undefined : parseTimeMs(given.ttl);
  if (ttlMs !== undefined && !(ttlMs > 0 && ttlMs % 1_000 === 0)) {
    refuse(
      `--ttl must be a whole number of seconds, such as 10, 10s or 5m; received ${JSON.stringify(given.ttl)}`,
    );
  }
  const timeOf = (option: "timeout" | "grace" | RegisterTime): number | null => {
    const text = given[option];
    if (text === undefined) return null;
    const ms = parseTimeMs(text);
    if (ms >= 0) return ms;
    return refuse(
      `--${option} must be seconds or a time such as 5m; received ${JSON.stringify(text)}`,
    );
  };
  const isNoWait = given["no-wait"] === true;
  if (isNoWait && given.timeout !== undefined) refuse("use --timeout or --no-wait, not both");
  const waitMs = isNoWait ? 0 : timeOf("timeout");
  const graceMs = timeOf("grace");
  const session = sessionFor(ttlMs, name === "register" ? null : graceMs);
  if (session === null) refuse("--grace must be less than two thirds of --ttl");
  // This is what `-- $COMMAND` gives if the variable is empty. The lock would be held forever.
  const isHolder = name === "lock" || name === "elect" || name === "register";
  if (isHolder && toRun.length === 0 && args.at(-1) === "--")
    refuse("a command is missing after --");
  if (name === "run-once") {
    if (given.forget === true && toRun.length > 0) refuse("--forget takes no command");
    if (given.forget !== true && toRun.length === 0) refuse("a command is missing");
  }
  const variable = (name: string) => variableOf(environment, `ETCDCTL_${name}`);
  const lists = given.endpoints ?? [];
  const fallback = variable("ENDPOINTS") ?? "127.0.0.1:2379";
  // As from an unset shell variable.
  if (lists.at(-1) === "") process.emitWarning(`--endpoints is empty; ${fallback} is used`);
  const last = new Set(parseList(lists.at(-1) || fallback));
  const earlier = new Set(
    lists
      .slice(0, -1)
      .flatMap(parseList)
      .filter((each) => !last.has(each)),
  );
  if (last.size === 0) refuse("--endpoints contains no address");
  for (const problem of [...earlier, ...last].map(addressProblemOf)) {
    if (problem !== null) refuse(`--endpoints ${problem}`);
  }
  const tls = tlsOf({
    ca: given.cacert ?? variable("CACERT"),
    cert: given.cert ?? variable("CERT"),
    key: given.key ?? variable("KEY"),
  });
  const skipsVerification = given["insecure-skip-tls-verify"] === true;
  // As in etcdctl, certificates imply TLS for addresses without a scheme.
  const scheme = tls.tls === undefined ? "" : "https://";
  const withScheme = (each: string): string => (each.includes("://") ? each : scheme + each);
  const isFastFailover = given["fast-failover"] === true;
  // With a command, the watchdog releases instead: see client-release.ts.
  const isBound = isFastFailover && toRun.length === 0;
  return {
    endpoints: [...last].map(withScheme),
    earlierEndpoints: [...earlier].map(withScheme),
    connection: {
      ...(session !== null && session.ttl !== undefined && { session }),
      ...(isBound && { session: { ...session, fastFailover: true } }),
      ...(given.namespace !== undefined && { namespace: given.namespace }),
      ...authOf(given.user, environment),
      ...tls,
      ...(skipsVerification && { tls: { ...tls.tls, rejectUnauthorized: false } }),
    },
    words,
    isPrefix: given.prefix === true,
    prefixes: Array.isArray(given.prefix) ? given.prefix : [],
    readPrefixes: given["read-prefix"] ?? [],
    isWithRole: given["with-role"] === true,
    hasNoPassword: given["no-password"] === true,
    limits: parseLimits(given),
    isValueOnly: given["print-value-only"] === true,
    isListening: given.listen === true,
    since: given.since ?? "",
    command: toRun,
    waitMs,
    graceMs: graceMs ?? (ttlMs ?? TTL_DEFAULT_MS) * MARGIN_PART,
    isFastFailover,
    isForced: given.force === true,
    isForgetting: given.forget === true,
    peerUrls: given["peer-urls"]?.flatMap(parseList) ?? [],
    isLearner: given.learner === true,
    isWholeCluster: given.cluster === true,
    isJson: format === "json" || given.json === true,
    isAll: given.all === true,
    register: registerArgumentsOf(given, timeOf, refuse),
  };
}

/** What is wrong with the arguments of `conclave member`, or null. */
function problemOfMember([action, name = ""]: readonly string[], given: Given): string | null {
  if (action === "list" && name !== "") return `unexpected argument ${JSON.stringify(name)}`;
  if (action !== "list" && name === "") return "a name is missing";
  const owners = { "peer-urls": ["add", "update"], learner: ["add"], "write-out": ["list"] };
  for (const [option, actions] of Object.entries(owners)) {
    if (option in given && !actions.includes(action!))
      return `member ${action} takes no --${option}`;
  }
  const urls = given["peer-urls"]?.flatMap(parseList) ?? [];
  const areUrls = urls.length > 0 && urls.every((url) => /^\w+:\/\/./.test(url));
  const needsUrls = owners["peer-urls"].includes(action!);
  return needsUrls && !areUrls
    ? `member ${action} requires --peer-urls, such as http://10.0.0.5:2380`
    : null;
}

/** The SDK's default session TTL, and the part of it by which a loss is reported before the lease expires. */
const TTL_DEFAULT_MS = 10_000;
const MARGIN_PART = 0.3;
const MARGIN_PART_MAX = 2 / 3;

/**
 * Session options that report a loss at least `graceMs` before another client can acquire the lock, so that a command that is killed after the
 * grace period never overlaps with its successor.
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

/** A plain number means seconds, as for `flock` and `timeout`. NaN if the text is invalid. */
function parseTimeMs(text: string): number {
  const ms = parseDuration(text, "s") ?? Number.NaN;
  return Number.isSafeInteger(ms) ? ms : Number.NaN;
}

/**
 * Separates our arguments from the command to run, which has options of its own. The command follows
 * `--`. For `lock` and `run-once` it may also start at the first positional argument after the name.
 */
function splitOffCommand(
  name: ClientCommandName,
  args: readonly string[],
  options: Options,
): { readonly ownArgs: readonly string[]; readonly command: readonly string[] } {
  const isRunner = name === "lock" || name === "run-once";
  if (!isRunner && name !== "elect" && name !== "register") return { ownArgs: args, command: [] };
  const { tokens } = parseArgs({ args: [...args], options, strict: false, tokens: true as const });
  const end = tokens.find(({ kind }) => kind === "option-terminator");
  const before = tokens.filter(
    ({ kind, index }) => kind === "positional" && index < (end?.index ?? 0),
  );
  const after = end === undefined ? [] : args.slice(end.index + 1);
  const isCommand = isRunner
    ? before.length === 1
    : before.length > 0 && !after[0]?.startsWith("-");
  if (end !== undefined && isCommand) return { ownArgs: args.slice(0, end.index), command: after };
  if (!isRunner) return { ownArgs: args, command: [] };
  const [, start] = tokens.filter(({ kind }) => kind === "positional");
  if (start === undefined) return { ownArgs: args, command: [] };
  return { ownArgs: args.slice(0, start.index), command: args.slice(start.index) };
}

/** A password may contain quotes and spaces, so they are removed only around the whole of `ETCDCTL_USER`. @throws UsageError */
function authOf(
  option: string | undefined,
  environment: Environment,
): Pick<ConnectOptions, "auth"> {
  const { ETCDCTL_USER: variable = "", ETCDCTL_PASSWORD: separate } = environment;
  const user = option ?? (/^["']/.test(variable) ? unquoted(variable) : variable);
  if (user === "") return {};
  const [username = "", ...rest] = user.split(":");
  const inline = rest.length > 0 ? rest.join(":") : undefined;
  const [first, second] = option === undefined ? [separate, inline] : [inline, separate];
  const password = first || (second ?? first);
  if (password !== undefined) return { auth: { username, password } };
  throw new UsageError("--user requires a password: write NAME:PASSWORD, or set ETCDCTL_PASSWORD");
}

type TlsPaths = Readonly<Record<"ca" | "cert" | "key", string | undefined>>;

/** @throws UsageError for a file that cannot be read */
function tlsOf(paths: TlsPaths): Pick<ConnectOptions, "tls"> {
  const given = Object.entries(paths).filter(([, path]) => path !== undefined && path !== "");
  if (!paths.cert !== !paths.key) {
    throw new UsageError(
      `${paths.cert ? "--key" : "--cert"} is missing: a client certificate requires both --cert and --key`,
    );
  }
  if (given.length === 0) return {};
  const read = ([name, path = ""]: readonly [string, string | undefined]) => {
    try {
      const content = [name, readFileSync(path, "utf8")];
      // A pipe, such as that of a process substitution, can be read only once.
      return statSync(path).isFile() ? [content, [`${name}File`, resolve(path)]] : [content];
    } catch (error) {
      throw new UsageError((error as Error).message);
    }
  };
  return { tls: Object.fromEntries(given.flatMap(read)) };
}
