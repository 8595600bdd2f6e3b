import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ProcessCluster } from "../../support/process-cluster.ts";
import { runCommand } from "../../support/run-command.ts";
import { h2load } from "../../support/tools.ts";
import { residentMiB, serverCpuMicros } from "./cost.ts";

/** The results of an h2load run, and the server's resource use. */
export interface H2loadReport {
  readonly answered: number;
  readonly perSecond: number;
  /** Total size of the response bodies. */
  readonly bodyBytes: number;
  readonly meanMs: number;
  readonly serverCpuMicros: number;
  readonly residentMiB: number;
}

/** One request that is sent repeatedly, spread evenly over the members. */
export interface H2loadSettings {
  /** `/package.Service/Method`, or a path of the JSON gateway. */
  readonly path: string;
  /** Bytes are sent with a gRPC prefix. A string is sent as JSON over HTTP/1. */
  readonly message: Uint8Array | string;
  /** Total over all members. Requires: a multiple of the member count. */
  readonly connections: number;
  /** Concurrent requests per connection. */
  readonly streams: number;
  /** A duration or a request count. */
  readonly amount: Amount;
}

/** `requests` is per member. */
type Amount = { readonly durationMs: number } | { readonly requests: number };

/** The results of one h2load process. */
type ParsedReport = ReturnType<typeof reportIn>;

const TIMEOUT_MS = 300_000;
const GRPC_ARGUMENTS = ["-H", "content-type: application/grpc", "-H", "te: trailers"];
const JSON_ARGUMENTS = ["--h1", "-H", "content-type: application/json"];

/** @throws Error if a request failed or its status was not 200 */
export async function runH2load(
  deployment: ProcessCluster,
  settings: H2loadSettings,
): Promise<H2loadReport> {
  const { endpoints } = deployment;
  await using directory = await mkdtempDisposable(join(tmpdir(), "bench-h2load-"));
  const body = join(directory.path, "body");
  const { message } = settings;
  await writeFile(body, typeof message === "string" ? message : withPrefix(message));
  const before = serverCpuMicros(deployment);
  const runs = endpoints.map((endpoint) => runAt(endpoint, endpoints.length, body, settings));
  const report = sumOf(await Promise.all(runs));
  const cost = {
    serverCpuMicros: serverCpuMicros(deployment) - before,
    residentMiB: residentMiB(deployment),
  };
  return { ...report, ...cost };
}

async function runAt(
  endpoint: string,
  endpointCount: number,
  body: string,
  { path, message, connections, streams, amount }: H2loadSettings,
): Promise<ParsedReport> {
  const args = [
    ...("requests" in amount ? ["-n", `${amount.requests}`] : ["-D", `${amount.durationMs}ms`]),
    ...["-c", `${connections / endpointCount}`, "-m", `${streams}`, "-d", body],
    ...(typeof message === "string" ? JSON_ARGUMENTS : GRPC_ARGUMENTS),
    `http://${endpoint}${path}`,
  ];
  const { code, stdout, stderr } = await runCommand(h2load.path, args, { timeoutMs: TIMEOUT_MS });
  if (code !== 0) throw new Error(`h2load exited with code ${code}: ${stderr}`);
  return reportIn(stdout);
}

function sumOf(reports: readonly ParsedReport[]): ParsedReport {
  const total = (of: (report: ParsedReport) => number) =>
    reports.reduce((sum, report) => sum + of(report), 0);
  const answered = total((report) => report.answered);
  return {
    answered,
    perSecond: total((report) => report.perSecond),
    bodyBytes: total((report) => report.bodyBytes),
    meanMs: total((report) => report.meanMs * report.answered) / answered,
  };
}

/** Parses the output of h2load. Exported for tests. */
export function reportIn(output: string) {
  const number = (pattern: RegExp) => Number(pattern.exec(output)?.[1] ?? Number.NaN);
  const [answered, refused] = [number(/ (\d+) succeeded/), number(/ (\d+) failed/)];
  const unexpected = number(/2xx, (\d+) 3xx/) + number(/3xx, (\d+) 4xx/) + number(/4xx, (\d+) 5xx/);
  if (answered === 0 || refused !== 0 || unexpected !== 0) {
    throw new Error(`h2load reported failed or unexpected responses:\n${output}`);
  }
  return {
    answered,
    perSecond: number(/, ([\d.]+) req\/s/),
    bodyBytes: number(/\((\d+)\) data/),
    meanMs: meanMsIn(output),
  };
}

/** The line lists min, max and mean, each with its own unit. */
function meanMsIn(output: string): number {
  const mean = /time for request:\s+\S+\s+\S+\s+([\d.]+)(us|ms|s)\s/.exec(output);
  const unitMs = { us: 0.001, ms: 1, s: 1000 };
  return Number(mean?.[1]) * (unitMs[mean?.[2] as keyof typeof unitMs] ?? Number.NaN);
}

function withPrefix(message: Uint8Array): Buffer {
  const prefix = Buffer.alloc(5); // not compressed
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}
