import { join } from "node:path";
import { testSeeds } from "@conclave/base/testing";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { ProcessCluster } from "../support/process-cluster.ts";
import { RawClient } from "../support/raw-client.ts";
import { conclaveServer } from "../support/tools.ts";
import { ClockShift, findFaketime } from "./clock-shift.ts";
import { FAULT_KINDS, turnEveryOf } from "./faults/plan.ts";
import { Launcher } from "./launch.ts";
import { ABSENCES } from "./measurements/disruption.ts";
import { STALL_TRIALS } from "./measurements/stalls.ts";
import {
  hasMeasurements,
  measurementsSection,
  missedGoals,
  type Results,
  runsSection,
} from "./report.ts";
import { hasFaketime, sandbox } from "./sandbox.ts";
import { faultTotals, runSeries } from "./series.ts";
import { settings } from "./settings.ts";
import { summaryOf } from "./summary.ts";

/** Enough runs to include every kind of fault. */
const DEFAULT_RUNS = 3;
/** Its runs have three members, which start sooner than five, and end with a power loss. */
const FIRST_SEED = 4;
/** Allows for a concurrent run and a busy machine. */
const RUN_TIMEOUT_MS = 60_000;

/** Members replaced in the run that has no other faults. */
const REPLACEMENTS = settings.isBrief ? 3 : 4;
/** The leader loses its directory, the next one is removed while running, and a member is replaced at its own address. */
const REPLACEMENTS_SEED = 23;

/** For one trial and the restart that follows it, on a busy machine. */
const TRIAL_TIMEOUT_MS = 30_000;

const seeds = testSeeds(FIRST_SEED, DEFAULT_RUNS);
const { faults, holdMsMax, trials, isBrief, isPrinting, isReporting } = settings;
const missing = conclaveServer.present ? sandbox().missing : "conclave: not built";
const because = missing === null ? "" : ` (${missing})`;

const results: Results = {};

function printReport(): void {
  if (results.series !== undefined) console.log(runsSection(results.series));
  if (hasMeasurements(results)) console.log(measurementsSection(results));
}

const printed = (line: string) => {
  if (isPrinting) console.log(line);
};

// These tests assert no times. `npm run chaos` reports them, and the simulation asserts the limits: members/failover.test.ts and
// client/bad-member.test.ts.
describe.skipIf(missing !== null)(`member processes on an unreliable network${because}`, () => {
  let launcher: Launcher;
  beforeAll(async () => {
    launcher = await Launcher.create();
  });
  afterAll(async () => {
    await launcher[Symbol.asyncDispose]();
    if (hasMeasurements(results)) {
      for (const missed of missedGoals(results)) printed(`goal missed: ${missed}`);
    }
    if (isReporting) printReport();
  });

  test(
    `no acknowledged write is lost in ${seeds.length} runs of ${faults} faults, and the cluster recovers after each`,
    async () => {
      const terms = { faults, holdMsMax, hasFaketime: hasFaketime() };
      const series = await runSeries(launcher, seeds, terms, printed);
      results.series = series;
      const { reports, failed } = series;
      // A seed reproduces the cluster and the faults, but not the timing.
      const failures = failed.map(
        ({ seed, reason }) =>
          `seed ${seed}: npm run chaos -- --seed ${seed} --runs 1 --faults ${faults} --hold ${holdMsMax} --trials ${trials}${isBrief ? " --brief" : ""}\n${reason}`,
      );
      expect(failures).toEqual([]);
      if (seeds.length * Math.ceil(faults / turnEveryOf(isBrief)) < FAULT_KINDS.length) return;
      // Every kind of fault must have occurred.
      const kinds = FAULT_KINDS.filter((kind) => kind !== "clock-step" || hasFaketime());
      const totals = faultTotals(reports);
      expect(kinds.filter((kind) => !totals.has(kind))).toEqual([]);
    },
    seeds.length * 2 * RUN_TIMEOUT_MS,
  );

  // The runs above contain few replacements.
  test(
    "after successive replacements under load, the member list matches the running members",
    async () => {
      const options = {
        seed: REPLACEMENTS_SEED,
        faults: REPLACEMENTS,
        holdMsMax,
        hasFaketime: false,
      };
      const timeoutMs = REPLACEMENTS * RUN_TIMEOUT_MS;
      const kinds = ["replace"] as const;
      const report = await launcher.launch("run", { ...options, kinds }, timeoutMs);
      expect(report.faults).toEqual({ replace: REPLACEMENTS });
    },
    REPLACEMENTS * RUN_TIMEOUT_MS,
  );

  test(
    "the checks detect a cluster that has lost its data",
    async () => {
      const options = {
        seed: 4, // three members
        faults: 1,
        holdMsMax,
        hasFaketime: false,
        kinds: ["kill"] as const,
      };
      const problem = await launcher.launch("canary", options, RUN_TIMEOUT_MS * 2);
      // The message depends on whether the first checked operation is a successful put.
      expect(problem).toMatch(
        /^R16: (acknowledged at \d+, found at undefined: .*|revision \d+ was reported, but is not in the ledger)$/,
      );
    },
    RUN_TIMEOUT_MS * 2,
  );

  test(
    `writes resume after the leader is killed (${trials} trials)`,
    async () => {
      const report = await launcher.launch("failover", { trials }, trials * TRIAL_TIMEOUT_MS);
      const { timesMs } = report;
      results.failover = report;
      printed(`failover ${summaryOf(timesMs)}`);
      expect(timesMs).toHaveLength(trials);
    },
    trials * TRIAL_TIMEOUT_MS,
  );

  test(
    `no write fails when the leader shuts down gracefully (${trials} trials)`,
    async () => {
      const report = await launcher.launch("handOver", { trials }, trials * TRIAL_TIMEOUT_MS);
      results.handOver = report;
      printed(`hand-over ${summaryOf(report.gapsMs)}`);
      expect(report.failures).toEqual([]);
    },
    trials * TRIAL_TIMEOUT_MS,
  );

  const absences = Math.max(ABSENCES.length, trials);
  // R14: pre-vote and check-quorum together.
  test(
    `a follower that leaves and returns causes no leader change (${absences} trials)`,
    async () => {
      const timeoutMs = absences * TRIAL_TIMEOUT_MS;
      const report = await launcher.launch("disruption", { trials: absences }, timeoutMs);
      results.disruption = report;
      expect(report).toEqual({ trials: absences, disrupted: [] });
    },
    absences * TRIAL_TIMEOUT_MS,
  );

  const stallTrials = Math.max(STALL_TRIALS.length, Math.ceil(trials / 2));
  test(
    "clients keep their sessions and keep working while one member is killed, hung, cut off, slow or joining",
    async () => {
      const timeoutMs = stallTrials * RUN_TIMEOUT_MS;
      const stalls = await launcher.launch("stalls", { trials: stallTrials }, timeoutMs);
      expect(stalls).toHaveLength(stallTrials);
      for (const { role, fault, longestMs } of stalls) {
        printed(`${role} ${fault}: longest stall ${longestMs} ms`);
      }
      expect(stalls.filter(({ lostSessions }) => lostSessions > 0)).toEqual([]);
    },
    stallTrials * RUN_TIMEOUT_MS,
  );

  const restores = Math.max(2, Math.ceil(trials / 5));
  test(
    "running clients notice a restore, release what it revived, and never receive a fence twice",
    async () => {
      const timeoutMs = restores * 2 * RUN_TIMEOUT_MS;
      const stallsMs = await launcher.launch("restore", { trials: restores }, timeoutMs);
      printed(`stall after a restore: ${summaryOf(stallsMs)}`);
      expect(stallsMs).toHaveLength(restores);
    },
    restores * 2 * RUN_TIMEOUT_MS,
  );

  test.skipIf(!hasFaketime())(
    "a clock step moves the wall clock of a running member, and expires no lease (libfaketime)",
    async () => {
      await using cluster = await ProcessCluster.create();
      const clock = new ClockShift(findFaketime()!, join(cluster.directory, "time"));
      const member = cluster.reconfigure("m1", { env: clock.env });
      await member.restart();
      using client = new RawClient(member.endpoint);
      const { ID } = await client.call("Lease.LeaseGrant", { TTL: 600 });
      clock.set(3_600);
      await eventually(async () => {
        const { headers } = await fetch(`http://${member.endpoint}/version`, { method: "HEAD" });
        expect(Date.parse(headers.get("date") ?? "") - Date.now()).toBeGreaterThan(3_000_000);
      }, TRIAL_TIMEOUT_MS);
      expect((await client.call("Lease.LeaseTimeToLive", { ID })).TTL).toBeGreaterThan(0);
    },
    RUN_TIMEOUT_MS,
  );
});
