// @module-tag consensus
// @module-tag shutdown
// @module-tag needs/cores

/**
 * One kind of fault at a time, repeated on real processes. These tests assert no times. `npm run chaos` reports them, and the simulation asserts
 * the limits: members/failover.test.ts and client/bad-member.test.ts.
 */
import { afterAll, describe, expect, test } from "vitest";
import { conclaveServer } from "../support/tools.ts";
import { launch } from "./launch.ts";
import { ABSENCES } from "./measurements/disruption.ts";
import { STALL_TRIALS } from "./measurements/stalls.ts";
import {
  hasMeasurements,
  measurementsSection,
  missedGoals,
  printed,
  type Results,
} from "./report.ts";
import { sandbox } from "./sandbox.ts";
import { settings } from "./settings.ts";
import { summaryOf } from "./summary.ts";

/** Allows for a busy machine. */
const RUN_TIMEOUT_MS = 60_000;
/** For one trial and the restart that follows it, on a busy machine. */
const TRIAL_TIMEOUT_MS = 30_000;

/** Members replaced in the run that has no other faults. */
const REPLACEMENTS = settings.isBrief ? 3 : 4;
/** The leader loses its directory, the next one is removed while running, and a member is replaced at its own address. */
const REPLACEMENTS_SEED = 23;
/** The start of the run and its final checks each take about as long as a replacement. */
const REPLACEMENTS_TIMEOUT_MS = (REPLACEMENTS + 2) * RUN_TIMEOUT_MS;

const { holdMsMax, trials, isReporting } = settings;
const missing = conclaveServer.present ? sandbox().missing : "conclave: not built";
const because = missing === null ? "" : ` (${missing})`;

describe.skipIf(missing !== null)(`member processes with one kind of fault${because}`, () => {
  const results: Results = {};
  afterAll(() => {
    if (!hasMeasurements(results)) return;
    for (const missed of missedGoals(results)) printed(`goal missed: ${missed}`);
    if (isReporting) console.log(measurementsSection(results));
  });

  // The random runs of chaos.test.ts contain few replacements.
  test(
    "after successive replacements under load, the member list matches the running members",
    async () => {
      const options = {
        seed: REPLACEMENTS_SEED,
        faults: REPLACEMENTS,
        holdMsMax,
        hasFaketime: false,
      };
      const kinds = ["replace"] as const;
      const report = await launch("run", { ...options, kinds }, REPLACEMENTS_TIMEOUT_MS);
      expect(report.faults).toEqual({ replace: REPLACEMENTS });
    },
    REPLACEMENTS_TIMEOUT_MS,
  );

  test(
    `writes resume after the leader is killed (${trials} trials)`,
    async () => {
      const report = await launch("failover", { trials }, trials * TRIAL_TIMEOUT_MS);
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
      const report = await launch("handOver", { trials }, trials * TRIAL_TIMEOUT_MS);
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
      const report = await launch("disruption", { trials: absences }, timeoutMs);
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
      const stalls = await launch("stalls", { trials: stallTrials }, timeoutMs);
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
      const timeoutMs = restores * 3 * RUN_TIMEOUT_MS;
      const stallsMs = await launch("restore", { trials: restores }, timeoutMs);
      printed(`stall after a restore: ${summaryOf(stallsMs)}`);
      expect(stallsMs).toHaveLength(restores);
    },
    restores * 3 * RUN_TIMEOUT_MS,
  );
});
