import { DataDirectoryError, type RunningServer, startServer } from "@conclave/server";
import * as wire from "@conclave/wire";
import { ERROR_CODES } from "../../../packages/client/src/support/errors/errors.ts";
import { parseCommandLine } from "../../../packages/server/src/config/command-line.ts";
import { flags } from "../../../packages/server/src/config/flags.ts";
import { foreignFlags } from "../../../packages/server/src/config/foreign-flags.ts";
import { serverDefaults } from "../../../packages/server/src/config/options.ts";
import { refusalOf } from "../../../packages/server/src/process/exit.ts";
import { RawClient, RpcError } from "../../support/raw-client.ts";
import { outcomeOf } from "./command-outcome.ts";
import type { Names } from "./names.ts";
import { offeredCommands } from "./offered-commands.ts";
import { offeredWarnings } from "./offered-warnings.ts";

/** The interfaces that scripts, dashboards and clients in other languages rely on. */
export interface Offered {
  /** With their default; a switch takes no argument. */
  readonly flags: Names;
  /** etcd flags that existing start scripts may pass, as `--name=value`. */
  readonly acceptedArguments: readonly string[];
  /** Server options and their defaults. */
  readonly defaults: Names;
  readonly exitCodes: Names;
  /** With status and content type. */
  readonly httpRoutes: Names;
  /** With type and labels. */
  readonly metrics: Names;
  /** The implemented methods. */
  readonly grpcMethods: Names;
  readonly errorCodes: Names;
  readonly commands: Names;
  readonly warningCodes: Names;
  /** Those that only a member with production's settings has. */
  readonly productionMetrics?: Names;
}

/** Everything but the production metrics, which need a process. */
export async function offeredToday(checkout: string): Promise<Offered> {
  await using server = await startServer({
    dataDirectory: { inMemory: true },
    listenClientUrls: ["http://127.0.0.1:0"],
    listenPeerUrls: ["http://127.0.0.1:0"],
    logLevel: "fatal",
  });
  const grpcMethods = await servedMethods(server);
  return {
    flags: Object.fromEntries(
      flags.map(({ name, defaultText, isSwitch }) => {
        const fallback = defaultText.includes(" ") ? "told in words" : defaultText;
        return [`--${name}`, `${isSwitch ? "switch" : "value"}, default: ${fallback}`];
      }),
    ),
    acceptedArguments: [...foreignFlags].flatMap(([name, { inertValues }]) =>
      (inertValues === "any" ? ["any"] : inertValues)
        .map((value) => `--${name}=${value}`)
        .filter((argument) => argument !== "--config-file="),
    ),
    defaults: Object.fromEntries(
      Object.entries(serverDefaults).map(([name, value]) => [name, JSON.stringify(value)]),
    ),
    exitCodes: await exitCodes(),
    httpRoutes: await httpRoutes(server),
    metrics: await metrics(server), // after the calls above, because labels appear only once a metric has a sample
    grpcMethods,
    errorCodes: Object.fromEntries(ERROR_CODES.map((code) => [code, "offered"])),
    commands: await offeredCommands(),
    warningCodes: offeredWarnings(checkout),
  };
}

/** Whether the server accepts a command-line argument. */
export function isAccepted(argument: string): boolean {
  try {
    parseCommandLine([argument], {});
    return true;
  } catch {
    return false;
  }
}

async function exitCodes(): Promise<Names> {
  const exitCodeOf = async (args: readonly string[]) => (await outcomeOf(args)).exitCode;
  const listen = { syscall: "listen", code: "EADDRINUSE", address: "127.0.0.1", port: 2379 };
  const codes = {
    "after conclave help": await exitCodeOf(["help"]),
    "after conclave version": await exitCodeOf(["version"]),
    "for an unknown command": await exitCodeOf(["unknown"]),
    "for an unknown flag": await exitCodeOf(["serve", "--unknown"]),
    "for a taken port": refusalOf(Object.assign(new Error("listen"), listen)).exitCode,
    "for a data directory in use": refusalOf(new DataDirectoryError("LOCKED", "in use")).exitCode,
    "for a failing disk": refusalOf(new Error("EIO")).exitCode,
  };
  return Object.fromEntries(Object.entries(codes).map(([when, code]) => [when, String(code)]));
}

const ROUTES = [
  ...["/health", "/health?serializable=true", "/version", "/metrics"],
  ...["/livez", "/readyz", "/livez?verbose", "/readyz?verbose"],
  ...["/livez/serializable_read", "/readyz/serializable_read"],
  ...["/readyz/data_corruption", "/readyz/linearizable_read"],
  ...["/ui/", "/openapi.json", "/v3/text/keys/absent"],
];

async function httpRoutes({ clientUrls: [url = ""] }: RunningServer): Promise<Names> {
  const answers = ROUTES.map(async (route) => {
    const { status, headers } = await fetch(url + route);
    return [route, `${status} ${headers.get("content-type")}`] as const;
  });
  const { paths } = (await (await fetch(`${url}/openapi.json`)).json()) as {
    readonly paths: Readonly<Record<string, object>>;
  };
  const described = Object.entries(paths).flatMap(([path, methods]) =>
    Object.keys(methods).map((method) => [`${method} ${path}`, "in /openapi.json"] as const),
  );
  return Object.fromEntries([...(await Promise.all(answers)), ...described]);
}

async function metrics({ clientUrls: [url = ""] }: RunningServer): Promise<Names> {
  return metricsIn(await (await fetch(`${url}/metrics`)).text());
}

export function metricsIn(text: string): Names {
  const types = [...text.matchAll(/^# TYPE (\S+) (\S+)$/gm)];
  return Object.fromEntries(
    types.map(([, name = "", type = ""]) => {
      const sample = new RegExp(`^${name}(?:_bucket)?\\{(.*)\\}`, "m").exec(text)?.[1] ?? "";
      const labels = [...sample.matchAll(/(\w+)="/g)].map(([, label]) => label);
      return [name, `${type} {${labels.join()}}`];
    }),
  );
}

/** A call that is still waiting after this time counts as implemented. */
const ANSWER_WITHIN_MS = 500;

/** Calls each method without arguments. */
async function servedMethods({ clientUrls: [url = ""] }: RunningServer): Promise<Names> {
  using client = new RawClient(new URL(url).host);
  const services: readonly object[] = Object.values(wire).filter(
    (each) => typeof each === "object",
  );
  const methods = services
    .flatMap((service) => Object.values(service))
    .filter((method) => typeof method?.path === "string");
  const answers = methods.map(async ({ path }) => {
    const answer = client.callPath(path, Buffer.alloc(0), { timeoutMs: ANSWER_WITHIN_MS });
    const code = await answer.then(
      () => "OK",
      (error: unknown) => (error instanceof RpcError ? error.code : String(error)),
    );
    return [path, code === "UNIMPLEMENTED" ? code : "served"] as const;
  });
  return Object.fromEntries((await Promise.all(answers)).filter(([, is]) => is === "served"));
}
