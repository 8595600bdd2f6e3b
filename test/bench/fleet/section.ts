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
import type { Effort, Section } from "../section.ts";
import { start } from "../servers/runner.ts";
import type { FleetState } from "./clients.ts";

const PROGRAM = fileURLToPath(new URL("fleet-clients.mjs", import.meta.url));
/** The clients of a process share one event loop, which real clients do not. */
const CLIENTS_PER_PROCESS = 1_000;
/** The fixed phases. The outage lasts as long as a session's TTL, so that every session is lost. ms */
const PHASES_MS = { settle: 3_000, idle: 5_000, rest: 4_000, lastLosses: 2_000, outage: 10_000 };
const JOIN_TIMEOUT_MS = 120_000;
const RECOVERY_TIMEOUT_MS = 30_000;

/** Processes with so many clients in all. */
class Fleet implements Disposable {
  readonly #children: ChildProcess[] = [];

  async join(endpoints: readonly string[], size: number): Promise<void> {
    for (let at = 0; at < size; at += CLIENTS_PER_PROCESS) {
      const args = [endpoints.join(), `host${at}`, `${Math.min(CLIENTS_PER_PROCESS, size - at)}`];
      // Every client would warn about the outage that the benchmark causes.
      const execArgv = ["--expose-gc", "--disable-warning=CONCLAVE_OUTAGE"];
      this.#children.push(fork(PROGRAM, args, { execArgv }));
    }
    await Promise.all(this.#children.map(responseOf));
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

/** Waits until every client is registered, and is a candidate exactly once. @returns false after the timeout */
function untilComplete(
  { endpoints }: ProcessCluster,
  fleet: Fleet,
  size: number,
): Promise<boolean> {
  const check = async () => {
    const registered = await fleet.total("registered");
    if (registered < size) throw new Error(`${registered} of ${size} clients are registered`);
    await using client = await connect(endpoints);
    const count = await client.kv.count("fleet-leader/");
    if (count !== size) throw new Error(`${count} candidates for ${size} clients`);
  };
  return eventually(check, RECOVERY_TIMEOUT_MS, 250).then(
    () => true,
    () => false,
  );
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
  "clients that recovered, %",
  "time to recover, s",
] as const;
type FleetFigures = Partial<Record<(typeof FIGURES)[number], number>>;

/** Yields the figures of each phase as it ends. Every wait has a time limit. */
async function* phases(
  kind: ServerKind,
  size: number,
  isQuick: boolean,
): AsyncGenerator<FleetFigures> {
  const msOf = (phase: keyof typeof PHASES_MS) => (isQuick ? 60 : PHASES_MS[phase]);
  await using cluster = await start({ members: isQuick ? 1 : 3 }, kind);
  const { members } = cluster;
  const residentBytes = () => sum(members.map((member) => member.residentBytes()));
  const emptyBytes = residentBytes();
  using fleet = new Fleet();
  await fleet.join(cluster.endpoints, size);
  if (!(await untilComplete(cluster, fleet, size))) throw new Error("the fleet did not join");
  // Measuring the heap blocks the clients, so they settle afterwards.
  const heapBytes = await fleet.total("heapBytes");
  await sleep(msOf("settle"));
  const memberPids = members.map(({ pid }) => pid);
  const [serverCpu = 0, clientCpu = 0] = await cpuRates(msOf("idle"), memberPids, fleet.pids);
  yield {
    "server memory per client, KiB": (residentBytes() - emptyBytes) / 1024 / size,
    "server CPU per client, µs/s": serverCpu / size,
    "SDK memory per client, KiB": heapBytes / 1024 / size,
    "SDK CPU per client, µs/s": clientCpu / size,
  };

  const lostBefore = await fleet.total("lost");
  const stopMs = await restartEach(cluster, msOf("rest"));
  await sleep(msOf("lastLosses"));
  yield { "sessions lost": (await fleet.total("lost")) - lostBefore, "time to stop, ms": stopMs };

  await Promise.all(members.map((member) => member.kill()));
  const [disconnectedCpu = 0] = await cpuRates(msOf("outage"), fleet.pids);
  yield { "SDK CPU per client while disconnected, µs/s": disconnectedCpu / size };
  const restartedMs = performance.now();
  for (const member of members) member.start();
  if (await untilComplete(cluster, fleet, size))
    yield { "time to recover, s": (performance.now() - restartedMs) / 1_000 };
  yield { "clients that recovered, %": (100 * (await fleet.total("registered"))) / size };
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

export const fleetSection: Section = pairSection({
  name: "fleet",
  title: "A large fleet",
  notes: [
    "Three members. Each client of the SDK has its own connections, a default session, a registration and a campaign in one election. The",
    "clients share the cores with the members. Memory and CPU are those of the idle fleet, summed over the members. Sessions are lost, and members",
    "stop, in a rolling restart that waits 4 s after each member is healthy. Then all members are down for 10 s; the fleet has recovered when every",
    "client is registered and campaigns again, and has 30 s to do so. A dash means that a phase did not complete. There is one round, of fixed length.",
  ],
  contestants: ["Conclave", "etcd"],
  needs: etcdServer,
  isFixed: true,
  rows: [row("fleet-1000", 1_000), row("fleet-3000", 3_000)],
});
