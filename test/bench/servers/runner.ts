import { tmpdir } from "node:os";
import type { ServerKind } from "../../support/member-process.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { conclaveServer, etcdServer } from "../../support/tools.ts";
import type { Effort } from "../section.ts";
import { figureText } from "../statistics.ts";
import type { Sample, ServerRow } from "./row.ts";

/** The rounds of a row, in run order. */
export interface RowResult {
  readonly row: ServerRow;
  /** For each installed server, Conclave first. */
  readonly samples: ReadonlyMap<ServerKind, readonly Sample[]>;
}

/** Raises the quota from the default of 2 GiB on both servers, to fit what the rows write. */
export const FLAGS = ["--quota-backend-bytes", `${8 * 2 ** 30}`];

function installedServers(): ServerKind[] {
  const tools = { conclave: conclaveServer, etcd: etcdServer };
  return (["conclave", "etcd"] as const).filter((kind) => tools[kind].present);
}

/** The servers of the rows of one section, by their number of members. A smoke test reuses them, because starting them takes most of its time. */
export class Deployments implements AsyncDisposable {
  readonly #running = new Map<number, ReadonlyMap<ServerKind, ProcessCluster>>();

  async of(row: ServerRow, { isQuick }: Effort): Promise<ReadonlyMap<ServerKind, ProcessCluster>> {
    if (!isQuick || row.isAlone === true) await this[Symbol.asyncDispose]();
    if (row.isFresh === true) return new Map();
    const running = this.#running.get(row.members) ?? (await startAll(row));
    this.#running.set(row.members, running);
    return running;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const all = [...this.#running.values()].flatMap((each) => [...each.values()]);
    this.#running.clear();
    for (const deployment of all) await deployment[Symbol.asyncDispose]();
  }
}

/**
 * Measures a row on both servers alternately (A B A B …), so that background load affects both equally. One server is idle while the other is
 * measured.
 */
export async function runRow(
  row: ServerRow,
  deployments: Deployments,
  effort: Effort,
  progress: (line: string) => void,
): Promise<RowResult> {
  const samples = new Map(installedServers().map((kind) => [kind, [] as Sample[]]));
  const shared = await deployments.of(row, effort);
  for (const deployment of shared.values()) await row.prepare?.(deployment, effort);
  const rounds = effort.rounds * (effort.isQuick ? 1 : (row.roundsFactor ?? 1));
  for (let round = 1; round <= rounds; round++) {
    for (const [kind, ofKind] of samples) {
      const sample = await measure(row, kind, shared.get(kind), effort);
      ofKind.push(sample);
      progress(`${row.name} ${round}/${rounds} ${kind}: ${summaryOf(row, sample)}`);
    }
  }
  return { row, samples };
}

async function measure(
  row: ServerRow,
  kind: ServerKind,
  shared: ProcessCluster | undefined,
  effort: Effort,
): Promise<Sample> {
  if (shared !== undefined) return row.measure(shared, effort);
  await using own = await start(row, kind);
  return await row.measure(own, effort);
}

export function start(
  { members }: Pick<ServerRow, "members">,
  kind: ServerKind,
): Promise<ProcessCluster> {
  return ProcessCluster.start({ kind, members, flags: FLAGS, dataPlace: tmpdir() });
}

/** Starts a deployment of each installed server. If one fails, stops the others. */
async function startAll(
  shape: Pick<ServerRow, "members">,
): Promise<Map<ServerKind, ProcessCluster>> {
  const kinds = installedServers();
  const starts = await Promise.allSettled(kinds.map((kind) => start(shape, kind)));
  const running = new Map<ServerKind, ProcessCluster>();
  for (const [at, started] of starts.entries()) {
    if (started.status === "fulfilled") running.set(kinds[at]!, started.value);
  }
  const failed = starts.find(({ status }) => status === "rejected");
  if (failed?.status !== "rejected") return running;
  for (const deployment of running.values()) await deployment[Symbol.asyncDispose]();
  throw failed.reason;
}

export function summaryOf({ figures }: Pick<ServerRow, "figures">, sample: Sample): string {
  const known = figures.map(({ name, title }) => `${figureText(sample.figures[name]!)} ${title}`);
  return known.slice(0, 4).join("; ");
}
