import { methodOf } from "../../../support/etcd-protocol.ts";
import type { ProcessCluster } from "../../../support/process-cluster.ts";
import { RawClient } from "../../../support/raw-client.ts";
import { h2load } from "../../../support/tools.ts";
import type { Effort } from "../../section.ts";
import { type H2loadReport, type H2loadSettings, runH2load } from "../h2load.ts";
import type { Figure, Sample, ServerRow } from "../row.ts";

const KEY = "k".repeat(16);
const VALUE = "v".repeat(256);

interface H2loadRowOptions {
  readonly name: string;
  readonly title: string;
  /** An etcd request message and its path. */
  readonly request: Pick<H2loadSettings, "path" | "message">;
  readonly writes: boolean;
  readonly reads: boolean;
  /** The goal for Conclave ÷ etcd. */
  readonly rateGoal: number;
}

function requestOf(name: string, request: object) {
  const { path, encode } = methodOf(name);
  return { path, message: encode(request) };
}

const PUT = requestOf("KV.Put", { key: KEY, value: VALUE });
const GET = requestOf("KV.Range", { key: KEY });

const PUTS = { request: PUT, writes: true, reads: false } as const;
const GETS = { request: GET, writes: false, reads: true } as const;
const load = { connections: 16, streams: 16 } as const;

/** The same requests from a generator that uses almost no CPU, so that the server has a core to itself. */
export const h2loadRows: readonly ServerRow[] = [
  h2loadRow({
    name: "put-h2load",
    title: "Put of one key, 1 member, 256 concurrent h2load requests",
    ...PUTS,
    rateGoal: 2.5,
  }),
  h2loadRow({
    name: "get-h2load",
    title: "Linearizable get of one key, 1 member, 256 concurrent h2load requests",
    ...GETS,
    rateGoal: 5,
  }),
];

function h2loadRow(options: H2loadRowOptions): ServerRow {
  const { name, title, request, writes, reads, rateGoal } = options;
  return {
    name,
    title,
    members: 1,
    needs: h2load,
    figures: figuresWith(rateGoal),
    async measure(deployment, effort) {
      await runH2load(deployment, { ...PUT, ...load, amount: warmUpOf(effort) });
      const before = await revisionOf(deployment);
      const report = await runH2load(deployment, { ...request, ...load, amount: amountOf(effort) });
      const written = (await revisionOf(deployment)) - before;
      if (writes) checkWrites(report, written);
      if (reads) checkReads(report);
      return sampleOf(report);
    },
  };
}

function figuresWith(rateGoal: number): readonly Figure[] {
  return [
    { name: "rate", title: "calls/s", isBetter: "more", ratioGoal: rateGoal },
    { name: "mean", title: "mean, ms", isBetter: "less" },
    { name: "serverCpu", title: "server CPU, µs/op", isBetter: "less" },
    { name: "resident", title: "RSS of the largest member, MiB", isBetter: "less" },
  ];
}

/** h2load checks only the HTTP status, so gRPC errors are detected from the effects of the calls. */
function checkWrites({ answered }: H2loadReport, written: number): void {
  if (written < answered) throw new Error(`${answered} responses, but only ${written} puts`);
}

function checkReads({ answered, bodyBytes }: H2loadReport): void {
  if (bodyBytes >= answered * VALUE.length) return;
  throw new Error(`${answered} responses contain only ${bodyBytes} bytes`);
}

/** A quick run uses a request count, because a short timed run may complete no request on a busy machine. */
function amountOf({ isQuick, durationMs }: Pick<Effort, "isQuick" | "durationMs">) {
  return isQuick ? { requests: 512 } : { durationMs };
}

function warmUpOf({ isQuick, warmUpMs }: Effort) {
  return amountOf({ isQuick, durationMs: warmUpMs });
}

function sampleOf(report: H2loadReport): Sample {
  return {
    figures: {
      rate: report.perSecond,
      mean: report.meanMs,
      serverCpu: report.serverCpuMicros / report.answered,
      resident: report.residentMiB,
    },
  };
}

async function revisionOf({ endpoints }: ProcessCluster): Promise<number> {
  using client = new RawClient(endpoints[0]!);
  const { header } = await client.call("KV.Range", { key: "nothing" });
  return header.revision;
}
