/** The options of `conclave register`. */
import type { Instance, RegisterOptions } from "@conclave/client";
import { commonArguments, declareCommand, type Input } from "./arguments.ts";
import type { Given } from "./option.ts";
import { refuseEmptyCommand, timeMsOf, ttlMsOf, waitMsOf } from "./option-values.ts";

const OPTIONS = {
  "check-http": {
    type: "string",
    value: "PATH|URL",
    help: "healthy if GET returns 200 to 399; also --check-header 'NAME: VALUE'",
  },
  "check-header": { type: "string", multiple: true, help: null },
  "check-tcp": { type: "boolean", help: "healthy if ADDRESS accepts a connection" },
  "check-command": {
    type: "string",
    value: "TEXT",
    help: "healthy if this shell command exits with 0",
  },
  "check-interval": { type: "string", value: "TIME", help: "time between checks (default 2s)" },
  "check-timeout": { type: "string", value: "TIME", help: "time limit of the checks (default 2s)" },
  "check-failures": {
    type: "string",
    value: "N",
    help: "failures in a row that make it unhealthy (default 1)",
  },
  "check-successes": {
    type: "string",
    value: "N",
    help: "successes in a row that make it healthy (default 1)",
  },
  "check-cacert": {
    type: "string",
    value: "FILE",
    help: "CA for HTTPS; also --check-server-name NAME and --check-insecure",
  },
  "check-server-name": { type: "string", help: null },
  "check-insecure": { type: "boolean", help: null },
  "when-unhealthy": {
    type: "string",
    value: "ACTION",
    help: "remove (default) or mark an unhealthy instance",
  },
  meta: { type: "string", multiple: true, value: "NAME=VALUE", help: "metadata; can be repeated" },
  zone: { type: "string", value: "ZONE", help: "where the instance runs" },
  weight: { type: "string", value: "NUMBER", help: "relative share of the requests (default 1)" },
  traefik: { type: "boolean", help: "publish it for Traefik; --traefik-root KEY sets its rootKey" },
  "traefik-root": { type: "string", help: null },
  coredns: {
    type: "string",
    value: "DOMAIN",
    help: "publish it as NAME.DOMAIN; also --coredns-path and --coredns-ttl",
  },
  "coredns-path": { type: "string", help: null },
  "coredns-ttl": { type: "string", help: null },
  "publish-as": {
    type: "string",
    value: "NAME",
    help: "service name for Traefik and CoreDNS, if it differs",
  },
  drain: {
    type: "string",
    value: "TIME",
    help: "time to drain (default 1s; 5s for Traefik, TTL + 1s for CoreDNS)",
  },
  ttl: {
    type: "string",
    value: "TIME",
    help: "maximum time after a crash until it is removed (default 10s)",
  },
  replace: { type: "boolean", help: "take over ADDRESS if it is already registered" },
  timeout: {
    type: "string",
    value: "TIME",
    help: "maximum wait for the server and for ADDRESS (default 30s for ADDRESS)",
  },
  "no-wait": {
    type: "boolean",
    help: "start the command at once, and register it when that is possible",
  },
  grace: { type: "string", value: "TIME", help: "time between a forwarded SIGTERM and SIGKILL" },
} as const;

type RegisterInput = Input<typeof OPTIONS>;

export const register = declareCommand({
  usage: "register [OPTIONS] NAME ADDRESS [-- COMMAND ...]",
  summary: "Register an instance of a service while a command runs, or until Ctrl-C",
  rows: [["ADDRESS", "HOST:PORT, or a URL"]],
  options: OPTIONS,
  notes: [
    "TIME is a number of seconds, or a duration such as 500ms. The exit code is that of COMMAND.",
    "On SIGTERM the instance drains and is removed; then COMMAND receives the signal.",
  ],
  words: [2, 2],
  wordNames: ["a name", "an address"],
  commandAfter: "--",
  handlesSignals: true,
  argumentsOf(input) {
    const ttl = ttlMsOf(input);
    const waitMs = waitMsOf(input);
    const graceMs = timeMsOf(input, "grace");
    refuseEmptyCommand(input);
    const common = commonArguments(input);
    const register = registerArgumentsOf(input, graceMs);
    const connection = { ...(ttl !== undefined && { session: { ttl } }), ...common.connection };
    const warnings = (input.given.meta ?? [])
      .filter((text) => /=.*,\s*[\w./-]+=/.test(text))
      .map((text) => `--meta ${text} is a single value; repeat --meta to set several`);
    return { ...common, connection, waitMs, register, warnings };
  },
});

/** What the options of `conclave register` ask for. */
export interface RegisterArguments {
  readonly instance: Omit<Instance, "addr">;
  readonly options: RegisterOptions & { readonly healthTimeout: number };
  readonly checks: Pick<Given<typeof OPTIONS>, keyof typeof OPTIONS & `check-${string}`>;
  /** Whether the command starts before the instance is registered. */
  readonly isStartedFirst: boolean;
  /** Null if `--grace` was not given. */
  readonly graceMs: number | null;
}

/** Shorter than the SDK's default, because a command that has just started waits for its first successful check. */
const CHECK_INTERVAL_DEFAULT_MS = 2_000;
const CHECK_TIMEOUT_DEFAULT_MS = 2_000;

/** Options that have no effect without one of some others. */
const REQUIRES: Readonly<Record<string, readonly string[]>> = {
  "check-interval": ["check-http", "check-tcp", "check-command"],
  "check-timeout": ["check-http", "check-tcp", "check-command"],
  "check-failures": ["check-http", "check-tcp", "check-command"],
  "check-successes": ["check-http", "check-tcp", "check-command"],
  "check-header": ["check-http"],
  "check-cacert": ["check-http"],
  "check-server-name": ["check-http"],
  "check-insecure": ["check-http"],
  "when-unhealthy": ["check-http", "check-tcp", "check-command"],
  "traefik-root": ["traefik"],
  "coredns-path": ["coredns"],
  "coredns-ttl": ["coredns"],
  "publish-as": ["traefik", "coredns"],
};

/** The SDK validates the names and the address. */
function registerArgumentsOf(input: RegisterInput, graceMs: number | null): RegisterArguments {
  const { given, refuse } = input;
  checkRequiredOptions(input);
  const { zone, weight = "1", meta, "when-unhealthy": whenUnhealthy = "remove" } = given;
  if (!/^\d+(\.\d+)?$/.test(weight))
    refuse(`--weight must be a number of 0 or more; received ${JSON.stringify(weight)}`);
  if (whenUnhealthy !== "remove" && whenUnhealthy !== "mark") {
    return refuse(
      `--when-unhealthy must be remove or mark; received ${JSON.stringify(whenUnhealthy)}`,
    );
  }
  // As from an unset variable. An empty command would always pass.
  if (given["check-command"]?.trim() === "") refuse("--check-command is empty");
  const entries = meta?.map((text) => {
    const [, name, value] =
      /^([^=]+)=(.*)$/s.exec(text) ??
      refuse(`--meta must be NAME=VALUE; received ${JSON.stringify(text)}`);
    return [name, value];
  });
  const drain = timeMsOf(input, "drain");
  const publish = publishOf(input);
  const healthTimeout = positiveTimeOf(input, "check-timeout");
  return {
    instance: {
      weight: Number(weight),
      ...(zone !== undefined && { zone }),
      ...(entries !== undefined && { meta: Object.fromEntries(entries) }),
    },
    options: {
      whenUnhealthy,
      replace: given.replace === true,
      healthInterval: positiveTimeOf(input, "check-interval") ?? CHECK_INTERVAL_DEFAULT_MS,
      healthTimeout: healthTimeout ?? CHECK_TIMEOUT_DEFAULT_MS,
      healthFailures: countOf(input, "check-failures"),
      healthSuccesses: countOf(input, "check-successes"),
      ...(drain !== null && { drain }),
      publish,
    },
    checks: given,
    isStartedFirst: given["no-wait"] === true,
    graceMs,
  };
}

function checkRequiredOptions({ given, refuse }: RegisterInput): void {
  for (const [option, others] of Object.entries(REQUIRES)) {
    if (option in given && !others.some((other) => other in given)) {
      refuse(`--${option} requires ${others.map((other) => `--${other}`).join(" or ")}`);
    }
  }
}

function publishOf(input: RegisterInput): NonNullable<RegisterOptions["publish"]> {
  const { given } = input;
  const { "publish-as": name, "traefik-root": root, coredns, "coredns-path": path } = given;
  const ttl = positiveTimeOf(input, "coredns-ttl");
  return {
    ...(name !== undefined && { name }),
    traefik: root === undefined ? given.traefik === true : { root },
    ...(coredns !== undefined && {
      coredns: {
        zone: coredns,
        ...(path !== undefined && { path }),
        ...(ttl !== null && { ttl }),
      },
    }),
  };
}

function positiveTimeOf(
  input: RegisterInput,
  option: "check-interval" | "check-timeout" | "coredns-ttl",
): number | null {
  const ms = timeMsOf(input, option);
  return ms === 0 ? input.refuse(`--${option} must be more than 0`) : ms;
}

function countOf(
  { given, refuse }: RegisterInput,
  option: "check-failures" | "check-successes",
): number {
  const text = given[option] ?? "1";
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text);
  return refuse(
    `--${option} must be a whole number of 1 or more; received ${JSON.stringify(text)}`,
  );
}
