import { methodOf } from "../../../support/etcd-protocol.ts";
import type { ProcessCluster } from "../../../support/process-cluster.ts";
import { RawClient } from "../../../support/raw-client.ts";
import { h2load } from "../../../support/tools.ts";
import { type H2loadSettings, runH2load } from "../h2load.ts";
import type { ServerRow } from "../row.ts";

const base64 = (text: string): string => Buffer.from(text).toString("base64");
const KEY = "k".repeat(16);
const VALUE = "v".repeat(64);

/** HTTP/1 allows one request at a time per connection. The gRPC comparison uses the same limit. */
const LOAD = { connections: 64, streams: 1 } as const;

/** Enough requests for JIT compilation to finish. */
const WARM_UP_REQUESTS = 20_000;

/** Small requests to the JSON gateway, compared with the same requests over gRPC. */
export const httpRows: readonly ServerRow[] = [
  httpRow("put-http", "Put", "/v3/kv/put", "KV.Put", { key: KEY, value: VALUE }),
  httpRow("get-http", "Linearizable get", "/v3/kv/range", "KV.Range", { key: KEY }),
];

function httpRow(
  name: string,
  what: string,
  path: string,
  method: string,
  request: Readonly<Record<string, string>>,
): ServerRow {
  const { path: grpcPath, encode } = methodOf(method);
  const fields = Object.entries(request).map(([field, value]) => [field, base64(value)]);
  const json = { path, message: JSON.stringify(Object.fromEntries(fields)) };
  const grpc = { path: grpcPath, message: encode(request) };
  return {
    name,
    title: `${what} of one key in JSON over HTTP/1, 64 connections`,
    members: 1,
    needs: h2load,
    figures: [
      { name: "rate", title: "calls/s", isBetter: "more" },
      { name: "serverCpu", title: "server CPU, µs/op", isBetter: "less", ratioGoal: 1 },
      { name: "timesGrpc", title: "CPU relative to gRPC", isBetter: "less", valueGoal: 3 },
    ],
    async measure(deployment, effort) {
      using client = new RawClient(deployment.endpoints[0]!);
      await client.call("KV.Put", { key: KEY, value: VALUE });
      const amount = effort.isQuick ? { requests: 256 } : { durationMs: effort.durationMs };
      const warmUp = { requests: effort.isQuick ? 64 : WARM_UP_REQUESTS };
      for (const request of [json, grpc]) await run(deployment, request, warmUp);
      const overHttp = await run(deployment, json, amount);
      const overGrpc = await run(deployment, grpc, amount);
      const { perSecond: rate, cpuEach: serverCpu } = overHttp;
      return { figures: { rate, serverCpu, timesGrpc: serverCpu / overGrpc.cpuEach } };
    },
  };
}

async function run(
  deployment: ProcessCluster,
  request: Pick<H2loadSettings, "path" | "message">,
  amount: H2loadSettings["amount"],
): Promise<{ readonly perSecond: number; readonly cpuEach: number }> {
  const report = await runH2load(deployment, { ...request, ...LOAD, amount });
  return { perSecond: report.perSecond, cpuEach: report.serverCpuMicros / report.answered };
}
