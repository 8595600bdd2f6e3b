import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { connect } from "@conclave/client";
import { eventually } from "../../support/eventually.ts";
import type { ServerKind } from "../../support/member-process.ts";
import type { ProcessCluster } from "../../support/process-cluster.ts";
import { etcdServer } from "../../support/tools.ts";
import { type Figures, type PairRow, pairSection } from "../pairs/section.ts";
import { cpuMicrosOf } from "../process-cost.ts";
import type { Effort } from "../section.ts";
import { start } from "../servers/runner.ts";
import type { FleetState } from "./clients.ts";

const PROGRAM = fileURLToPath(new URL("fleet-clients.mjs", import.meta.url));
/** Each client may connect to three members, and a process may open 20,000 files. */
const CLIENTS_PER_PROCESS = 2_500;
/** The default TTL of a session: by then every loss has happened. */
const TTL_MS = 10_000;
const OUTAGE_MS = 15_000;
const JOIN_TIMEOUT_MS = 120_000;

/** Processes with so many clients in all. */
class Fleet implements Disposable {
  readonly #children: ChildProcess[] = [];

  async join(endpoints: readonly string[], size: number): Promise<void> {
    for (let at = 0; at < size; at += CLIENTS_PER_PROCESS) {
      const args = [endpoints.join(), `host${at}`, `${Math.min(CLIENTS_PER_PROCESS, size - at)}`];
      const child = fork(PROGRAM, args, { execArgv: ["--expose-gc"] });
      this.#children.push(child);
      await responseOf(child);
    }
  }

  get pids(): number[] {
    return this.#children.map(({ pid }) => pid!);
  }

  async total(field: keyof FleetState): Promise<number> {
    for (const child of this.#children) child.send(field === "heapBytes");
    return sum((await Promise.all(this.#children.map(responseOf))).map((state) => state[field]));
  }

  [Symbol.dispose](): void {
    for (const child of this.#children) child.kill("SIGKILL");
  }
}

async function responseOf(child: ChildProcess): Promise<FleetState> {
  const signal = AbortSignal.timeout(JOIN_TIMEOUT_MS);
  return (await once(child, "message", { signal }))[0];
}

const sum = (values: readonly number[]): number => values.reduce((all, each) => all + each, 0);

/** CPU time that each group of processes spends in `durationMs`; µs per second. */
async function cpuRates(durationMs: number, ...groups: readonly number[][]): Promise<number[]> {
  const spent = () => groups.map((pids) => sum(pids.map(cpuMicrosOf)));
  const before = spent();
  await sleep(durationMs);
  return spent().map((micros, at) => ((micros - before[at]!) * 1_000) / durationMs);
}

/** Waits until every client is registered, and is a candidate exactly once. */
async function untilComplete(
  { endpoints }: ProcessCluster,
  fleet: Fleet,
  size: number,
): Promise<void> {
  const check = async () => {
    const registered = await fleet.total("registered");
    if (registered < size) throw new Error(`${registered} of ${size} clients are registered`);
    await using client = await connect(endpoints);
    const count = await client.kv.count("fleet-leader/");
    if (count !== size) throw new Error(`${count} candidates for ${size} clients`);
  };
  await eventually(check, JOIN_TIMEOUT_MS, 250);
}

/** Restarts one member after the other, which includes a leader change. @returns the longest time to stop, ms */
async function restartEach({ members }: ProcessCluster, restMs: number): Promise<number> {
  let stopMs = 0;
  for (const member of members) {
    const startedMs = performance.now();
    await member.terminate();
    stopMs = Math.max(stopMs, performance.now() - startedMs);
    await member.restart();
    await sleep(restMs);
  }
  return stopMs;
}

const FIGURES = [
  "server memory per client, KiB",
  "server CPU per client, µs/s",
  "SDK memory per client, KiB",
  "SDK CPU per client, µs/s",
  "SDK CPU per client while disconnected, µs/s",
  "sessions lost",
  "time to stop, ms",
  "time to recover, s",
] as const;
type FleetFigures = Partial<Record<(typeof FIGURES)[number], number>>;

/** Yields the figures of each phase as it ends. Every wait has a time limit. */
async function* phases(
  kind: ServerKind,
  size: number,
  isQuick: boolean,
): AsyncGenerator<FleetFigures> {
  const [ttlMs, outageMs] = isQuick ? [60, 60] : [TTL_MS, OUTAGE_MS];
  await using cluster = await start({ members: isQuick ? 1 : 3 }, kind);
  const { members } = cluster;
  const residentBytes = () => sum(members.map((member) => member.residentBytes()));
  const emptyBytes = residentBytes();
  using fleet = new Fleet();
  await fleet.join(cluster.endpoints, size);
  await untilComplete(cluster, fleet, size);
  await sleep(ttlMs);
  const memberPids = members.map(({ pid }) => pid);
  const [serverCpu = 0, clientCpu = 0] = await cpuRates(ttlMs, memberPids, fleet.pids);
  yield {
    "server memory per client, KiB": (residentBytes() - emptyBytes) / 1024 / size,
    "server CPU per client, µs/s": serverCpu / size,
    "SDK memory per client, KiB": (await fleet.total("heapBytes")) / 1024 / size,
    "SDK CPU per client, µs/s": clientCpu / size,
  };

  const stopMs = await restartEach(cluster, ttlMs / 2);
  await sleep(ttlMs / 2);
  yield { "sessions lost": await fleet.total("lost"), "time to stop, ms": stopMs };

  await Promise.all(members.map((member) => member.kill()));
  const [disconnectedCpu = 0] = await cpuRates(outageMs, fleet.pids);
  yield { "SDK CPU per client while disconnected, µs/s": disconnectedCpu / size };
  const restartedMs = performance.now();
  for (const member of members) member.start();
  await untilComplete(cluster, fleet, size);
  yield { "time to recover, s": (performance.now() - restartedMs) / 1_000 };
}

/** A fleet can overwhelm either server. The figures of the earlier phases are kept, and the others appear as a dash. */
async function measure(kind: ServerKind, size: number, { isQuick }: Effort): Promise<Figures> {
  const figures = Object.fromEntries(FIGURES.map((name) => [name, Number.POSITIVE_INFINITY]));
  try {
    for await (const measured of phases(kind, size, isQuick)) Object.assign(figures, measured);
  } catch (error) {
    if (isQuick) throw error;
    console.error(`${kind} did not complete the run with ${size} clients:`, error);
  }
  return figures;
}

function row(name: string, fullSize: number): PairRow {
  return {
    name,
    title: `${fullSize.toLocaleString("en")} clients`,
    async open(effort) {
      const size = effort.isQuick ? fullSize / 1_000 : fullSize;
      return [() => measure("conclave", size, effort), () => measure("etcd", size, effort)];
    },
  };
}

export const fleetSection = pairSection({
  name: "fleet",
  title: "A large fleet",
  notes: [
    "Three members. Each client of the SDK has its own connections, a default session, a registration and a campaign in one election. The",
    "clients share the cores with the members. Memory and CPU are those of the idle fleet, summed over the members. Sessions are lost, and members",
    "stop, in a rolling restart. Then all members are down for 15 s; the fleet has recovered when every client is registered and campaigns again.",
    "A dash means that this phase or an earlier one did not complete in two minutes. These phases have fixed lengths, whatever the length of a round.",
  ],
  contestants: ["Conclave", "etcd"],
  needs: etcdServer,
  rows: [row("fleet-1000", 1_000), row("fleet-3000", 3_000)],
});
