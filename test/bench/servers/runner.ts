import { tmpdir } from "node:os";
import { builtRelease } from "../../support/built-release.ts";
import type { ServerKind } from "../../support/member-process.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { conclaveServer, etcdServer } from "../../support/tools.ts";
import type { Effort } from "../section.ts";
import { figureText } from "../statistics.ts";
import { startProduction } from "./production-cluster.ts";
import type { Sample, ServerRow } from "./row.ts";

/** The rounds of a row, in run order. */
export interface RowResult {
  readonly row: ServerRow;
  /** By the name of each contestant, Conclave first. */
  readonly samples: ReadonlyMap<string, readonly Sample[]>;
}

/** A server to measure. */
export interface Contestant {
  /** The kind, or a commit. */
  readonly name: string;
  readonly kind: ServerKind;
  /** The command that precedes the flags. Default: the server of this kind. */
  readonly command?: readonly string[];
}

type Shape = Pick<ServerRow, "members" | "isProduction">;

/** Raises the quota from the default of 2 GiB on both servers, to fit what the rows write. */
export const FLAGS = ["--quota-backend-bytes", `${8 * 2 ** 30}`];

/**
 * Conclave, and then the server of the commit `against`, or else etcd if it is installed.
 * @param nodeFlags for the members of the working tree only
 */
export async function contestantsOf(
  against: string | undefined,
  nodeFlags: readonly string[] = [],
): Promise<Contestant[]> {
  const command = [process.execPath, ...nodeFlags, conclaveServer.path, "serve"];
  const conclave: Contestant = { name: "conclave", kind: "conclave", command };
  if (against !== undefined) {
    const earlier = [process.execPath, await builtRelease(against), "serve"];
    return [conclave, { name: against, kind: "conclave", command: earlier }];
  }
  return etcdServer.present ? [conclave, { name: "etcd", kind: "etcd" }] : [conclave];
}

/** The servers of the rows of one section, by their number of members. A smoke test reuses them, because starting them takes most of its time. */
export class Deployments implements AsyncDisposable {
  readonly contestants: readonly Contestant[];
  readonly #stopsGracefully: boolean;
  readonly #running = new Map<number, ReadonlyMap<string, ProcessCluster>>();

  /** @param stopsGracefully lets Conclave's members exit by themselves, which writes their profiles */
  constructor(contestants: readonly Contestant[], stopsGracefully: boolean) {
    this.contestants = contestants;
    this.#stopsGracefully = stopsGracefully;
  }

  async of(row: ServerRow, { isQuick }: Effort): Promise<ReadonlyMap<string, ProcessCluster>> {
    if (!isQuick || row.isAlone === true) await this[Symbol.asyncDispose]();
    if (row.isFresh === true) return new Map();
    const running = this.#running.get(row.members) ?? (await startAll(row, this.contestants));
    this.#running.set(row.members, running);
    return running;
  }

  async stop(deployment: ProcessCluster): Promise<void> {
    if (this.#stopsGracefully && deployment.kind === "conclave") {
      await Promise.all(deployment.members.map((member) => member.terminate()));
    }
    await deployment[Symbol.asyncDispose]();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const all = [...this.#running.values()].flatMap((each) => [...each.values()]);
    this.#running.clear();
    for (const deployment of all) await this.stop(deployment);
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
  const { contestants } = deployments;
  const samples = new Map(contestants.map(({ name }) => [name, [] as Sample[]]));
  const shared = await deployments.of(row, effort);
  for (const deployment of shared.values()) await row.prepare?.(deployment, effort);
  const measure = async ({ name, kind, command }: Contestant): Promise<Sample> => {
    const deployment = shared.get(name) ?? (await start(row, kind, command));
    try {
      return await row.measure(deployment, effort);
    } finally {
      if (!shared.has(name)) await deployments.stop(deployment);
    }
  };
  const rounds = effort.rounds * (effort.isQuick ? 1 : (row.roundsFactor ?? 1));
  for (let round = 1; round <= rounds; round++) {
    for (const contestant of contestants) {
      const sample = await measure(contestant);
      samples.get(contestant.name)!.push(sample);
      progress(`${row.name} ${round}/${rounds} ${contestant.name}: ${summaryOf(row, sample)}`);
    }
  }
  return { row, samples };
}

export function start(
  { members, isProduction = false }: Shape,
  kind: ServerKind,
  command?: readonly string[],
): Promise<ProcessCluster> {
  const options = { kind, members, command, flags: FLAGS, dataPlace: tmpdir() };
  return isProduction ? startProduction(options) : ProcessCluster.start(options);
}

/** Starts a deployment of each contestant. If one fails, stops the others. */
async function startAll(
  shape: Shape,
  contestants: readonly Contestant[],
): Promise<Map<string, ProcessCluster>> {
  const starts = await Promise.allSettled(
    contestants.map(({ kind, command }) => start(shape, kind, command)),
  );
  const running = new Map<string, ProcessCluster>();
  for (const [at, started] of starts.entries()) {
    if (started.status === "fulfilled") running.set(contestants[at]!.name, started.value);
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
