import { appendFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { seededPrng } from "@conclave/base";
import { KV } from "@conclave/wire";
import { History as Holds } from "../../packages/testing/src/history.ts";
import { takeCoverage } from "../simulation/checks/coverage.ts";
import { callUnary } from "./call-unary.ts";
import { checkMembers } from "./checks/members.ts";
import { checkRestore } from "./checks/restore.ts";
import { ChaosCluster } from "./cluster.ts";
import { itemAt } from "./faults/active-fault.ts";
import { FaultInjector } from "./faults/fault-injector.ts";
import { drawPlan, FAULT_KINDS, turnEveryOf } from "./faults/plan.ts";
import { History as Operations } from "./operations.ts";
import { ChaosProxies } from "./proxies.ts";
import { drawCluster, type RunOptions, type RunReport } from "./run-options.ts";
import { agreedLedger, agreedRevision, verify } from "./verify.ts";
import type { RunContext } from "./workers/worker.ts";
import { Workload } from "./workers/workload.ts";

/** Acknowledged writes that a run needs before its faults, and again after them. */
const WRITES_MIN = 100;
/** A run is inconclusive if the machine is too busy to complete them in this time. */
const WRITES_MS_MAX = 90_000;
/** V1: the limit for the first acknowledged write after the last fault. */
const RECOVERY_MS_MAX = 30_000;

/** Without it, the clients and members of one run keep both cores of a small machine busy. */
const BRIEF_SLOWDOWN = 16;

/** Starts a cluster and its clients, injects the planned faults, waits for recovery, and checks every guarantee. */
export async function run(options: RunOptions, losesData = false): Promise<RunReport> {
  const prng = seededPrng(options.seed);
  const drawn = { ...drawCluster(options.seed, prng), ...options.cluster };
  const limits = {
    faults: options.faults,
    holdMsMax: options.holdMsMax,
    turnEvery: turnEveryOf(options.isBrief),
    kinds: (options.kinds ?? FAULT_KINDS).filter(
      (kind) => options.hasFaketime || kind !== "clock-step",
    ),
  };
  const plan = drawPlan(options.seed, prng, limits);
  const hasClocks = plan.some(({ kind }) => kind === "clock-step");
  const hasSpare = plan.some(({ kind }) => kind === "replace");
  await using cluster = await ChaosCluster.start({ ...options, ...drawn, hasClocks, hasSpare });
  await using proxies = await ChaosProxies.start(cluster);
  const nowMs = () => performance.now();
  const holds = new Holds(nowMs, `seed ${options.seed}`);
  const problems: string[] = [];
  // The trace of the history keeps only its last lines.
  const note = (text: string): void => {
    holds.note(text);
    const time = `${new Date().toISOString()} ${Math.round(nowMs())}`;
    appendFileSync(join(options.directory, "events.txt"), `${time} ${text}\n`);
  };
  const fail = (problem: string): void => {
    note(`PROBLEM ${problem}`);
    problems.push(problem);
  };
  const slowdown = options.isBrief ? BRIEF_SLOWDOWN : 1;
  const operations = new Operations();
  const context: RunContext = { cluster, prng, slowdown, operations, holds, nowMs, fail };
  const faults = new FaultInjector(cluster, (text) => note(`FAULT ${text}`));
  try {
    await using workload = new Workload(context, proxies);
    workload.start();
    await workload.progress(WRITES_MIN, WRITES_MS_MAX);
    await faults.inject(plan);
    if (problems.length > 0) throw new Error(problems.join("\n"));
    const recoveryMs = await recover(cluster, workload);
    workload.stopWriting();
    await workload.writersEnded();
    if (losesData) await loseData(context, options.directory);
    else if (drawn.endsWithPowerLoss) await losePower(context);
    await finish(context, workload, losesData);
    proxies.checkUsed(operations.writes);
    if (problems.length > 0) throw new Error(problems.join("\n"));
    faults.checkRunning();
    await workload.close();
    const missing = itemAt(cluster.members, prng.nextUint32() / 2 ** 32);
    await checkRestore(cluster, drawn.size > 1 ? [missing] : []);
    return reportOf(context, options, faults, recoveryMs);
  } catch (error) {
    saveHistory(options.directory, context);
    throw error;
  }
}

async function recover(cluster: ChaosCluster, workload: Workload): Promise<number> {
  const healedMs = performance.now();
  const firstMs = workload.nextWrite(RECOVERY_MS_MAX).then(() => performance.now() - healedMs);
  await Promise.all([firstMs, cluster.healthy()]);
  await workload.progress(WRITES_MIN, WRITES_MS_MAX);
  await workload.allServedSince(healedMs);
  return firstMs;
}

/** Kills and restarts all members. Acknowledged writes must survive, unless the data directories in `wiped` are deleted. */
async function losePower(
  { cluster, holds }: RunContext,
  wiped: string | null = null,
): Promise<void> {
  holds.note("FAULT all members lose power");
  await Promise.all(cluster.members.map(({ process }) => process.kill()));
  for (const { name, process } of cluster.members) {
    if (wiped !== null) rmSync(join(wiped, name), { recursive: true });
    process.start();
  }
  await cluster.healthy();
}

async function loseData(context: RunContext, directory: string): Promise<void> {
  await losePower(context, directory);
  // A ledger is read up to its last event, and a new cluster has a revision but no event.
  const { channel } = context.cluster.members[0]!;
  const { status } = await callUnary(channel, KV.Put, { key: Buffer.from("new") }, RECOVERY_MS_MAX);
  if (status.code !== 0) throw new Error(`the new cluster refuses a put: ${status.message}`);
}

async function finish(context: RunContext, workload: Workload, isLost: boolean): Promise<void> {
  const { cluster } = context;
  await checkMembers(cluster);
  await workload.leasesEnded();
  const revision = await agreedRevision(cluster);
  const ledger = await agreedLedger(cluster, revision);
  if (!isLost) await workload.watchersHaveSeen(ledger); // They cannot follow into a new cluster.
  verify(context, ledger, (at) => workload.seenMs(at));
}

/** A run in which all members lose their data at the end. @returns the violation that the checks found, or null */
export async function canary(options: RunOptions): Promise<string | null> {
  try {
    await run(options, true);
    return null;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

function reportOf(
  context: RunContext,
  { seed }: RunOptions,
  faults: FaultInjector,
  recoveryMs: number,
): RunReport {
  const { writes, reads, leases } = context.operations;
  const answered = writes.filter(({ revision }) => revision > 0);
  return {
    seed,
    members: context.cluster.members.length,
    isPlain: context.cluster.options.isPlain,
    faults: Object.fromEntries(faults.counts),
    operations: answered.length + reads.length + leases.length,
    unknown: writes.filter(({ revision, isRefused }) => revision === 0 && !isRefused).length,
    revisions: new Set(context.holds.changes.map(({ revision }) => revision)).size,
    eventsWatched: context.holds.watches.reduce((sum, { delivered }) => sum + delivered.length, 0),
    holds: context.holds.holds.length,
    grants: context.operations.grants.length,
    coverage: takeCoverage(),
    recoveryMs: Math.round(recoveryMs),
    seconds: Math.round(performance.now() / 1_000),
  };
}

/** Saves the clients' requests and responses next to the members' logs, for debugging a failed run. */
function saveHistory(directory: string, { operations, holds }: RunContext): void {
  const text = (_: string, value: unknown) => (typeof value === "bigint" ? `${value}` : value);
  const history = {
    operations: { ...operations, orders: [...operations.orders] },
    holds: holds.holds,
    watches: holds.watches,
    changes: holds.changes,
  };
  writeFileSync(join(directory, "history.json"), JSON.stringify(history, text));
  writeFileSync(join(directory, "notes.txt"), `${holds.lines.join("\n")}\n`);
}
