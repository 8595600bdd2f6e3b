import { tmpdir } from "node:os";
import { fileURLToPath } from "node:url";
import { canLimitCpu, cpuLimit } from "../../support/cpu-limit.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { RunningCommand } from "../../support/run-command.ts";
import { conclaveServer } from "../../support/tools.ts";
import { cpuMicrosOf } from "../process-cost.ts";
import type { Effort } from "../section.ts";
import { figureText, median } from "../statistics.ts";
import type { Table } from "./table.ts";

const program = fileURLToPath(new URL("holder.mjs", import.meta.url));
const LIMITS_MILLICORES = [250, 100, 50];
/** The two phases together last for two TTLs of the default session. */
const PHASE_MS = 10_000;
const LOCKS_PER_SECOND = 10;
const WAIT_MS = 120_000;

/** The last line of holder.mjs. */
interface HolderResult {
  readonly isKept: boolean;
  /** The time of each cycle of a lock. */
  readonly cyclesMs: readonly number[];
}

/** The CPU use of the busiest member and of the holder during `phase`, in millicores. */
async function usageDuring(pids: readonly number[], phase: Promise<unknown>): Promise<string> {
  const before = pids.map(cpuMicrosOf);
  const startMs = performance.now();
  await phase;
  const elapsedMs = performance.now() - startMs;
  const [holder, ...members] = pids.map((pid, at) => (cpuMicrosOf(pid) - before[at]!) / elapsedMs);
  return `${Math.round(Math.max(...members))} (${Math.round(holder!)})`;
}

async function rowOf(millicores: number | null, phaseMs: number): Promise<string[]> {
  using limit = millicores === null ? null : cpuLimit(millicores);
  const node = [...(limit?.prefix ?? []), process.execPath];
  const startMs = performance.now();
  await using cluster = await ProcessCluster.start({
    kind: "conclave",
    members: 3,
    command: [...node, conclaveServer.path, "serve"],
    dataPlace: tmpdir(),
  });
  const readyMs = performance.now();
  const settings = [cluster.endpoints.join(), `${phaseMs}`, `${LOCKS_PER_SECOND}`];
  await using holder = new RunningCommand(node[0]!, [...node.slice(1), program, ...settings]);
  await holder.waitForOutput(/idle/, WAIT_MS);
  const starts = [readyMs - startMs, performance.now() - readyMs].map((ms) =>
    (ms / 1000).toFixed(1),
  );
  const pids = [holder, ...cluster.members].map(({ pid }) => pid);
  const idle = await usageDuring(pids, holder.waitForOutput(/busy/, WAIT_MS));
  const busy = await usageDuring(pids, holder.waitForOutput(/}\n/, WAIT_MS));
  const { isKept, cyclesMs }: HolderResult = JSON.parse(/{.*}/.exec(holder.stdout)![0]);
  return [
    millicores === null ? "none" : `${millicores}m`,
    `${starts[0]} (${starts[1]})`,
    idle,
    busy,
    `${figureText(median(cyclesMs))} (${figureText(Math.max(...cyclesMs))})`,
    isKept ? "kept" : "lost",
  ];
}

export async function containerCost({ isQuick }: Effort): Promise<Table> {
  const limits = canLimitCpu ? LIMITS_MILLICORES.slice(0, isQuick ? 1 : undefined) : [];
  const rows: string[][] = [];
  for (const limit of [null, ...limits]) rows.push(await rowOf(limit, isQuick ? 200 : PHASE_MS));
  return {
    method:
      "Three new members without TLS and one application each have the same CPU limit, in millicores. The application holds a lock, idles for\n" +
      `${PHASE_MS / 1000} s, and then requests up to ${LOCKS_PER_SECOND} other locks per second for as long. Pairs are the busiest member (the application).`,
    heading: [
      "CPU limit",
      "start, s",
      "idle, millicores",
      "locking, millicores",
      "median (slowest) cycle, ms",
      "held lock",
    ],
    rows,
  };
}
