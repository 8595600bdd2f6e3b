// @module-tag consensus
// @module-tag needs/cores
// @module-tag ci

import { join } from "node:path";
import { testSeeds } from "@conclave/base/testing";
import { describe, expect, test } from "vitest";
import { type Guarantee, gapsIn, sumOfCoverage } from "../simulation/checks/coverage.ts";
import { eventually } from "../support/eventually.ts";
import { ProcessCluster } from "../support/process-cluster.ts";
import { RawClient } from "../support/raw-client.ts";
import { conclaveServer, haproxy, missingOf, nginx } from "../support/tools.ts";
import { ClockShift, findFaketime } from "./clock-shift.ts";
import { FAULT_KINDS, turnEveryOf } from "./faults/plan.ts";
import { launch } from "./launch.ts";
import { printed, runsSection } from "./report.ts";
import { hasFaketime, sandbox } from "./sandbox.ts";
import { faultTotals, runSeries } from "./series.ts";
import { settings } from "./settings.ts";

/** Enough runs to include every kind of fault. */
const DEFAULT_RUNS = 3;
/** Its runs have three members, which start sooner than five, and end with a power loss. None is plain. */
const FIRST_SEED = 4;
/** Allows for a concurrent run and a busy machine. */
const RUN_TIMEOUT_MS = 120_000;

const CHECKED: readonly Guarantee[] = [
  "equalStates",
  "members",
  "model",
  "responses",
  "realTime",
  "events",
  "expiries",
  "grants",
  "fences",
  "overlap",
  "keptKeys",
  "atMostOnce",
  "outcomes",
  "endedCalls",
  "recovery",
  "gracePeriods",
  "restores",
];

const seeds = testSeeds(FIRST_SEED, DEFAULT_RUNS);
const { faults, holdMsMax, trials, isBrief, isReporting } = settings;
const missing = conclaveServer.present ? sandbox().missing : "conclave: not built";
const because = missing === null ? "" : ` (${missing})`;

describe.skipIf(missing !== null)(`member processes on an unreliable network${because}`, () => {
  test(
    `no acknowledged write is lost in ${seeds.length} runs of ${faults} faults, and the cluster recovers after each`,
    async () => {
      const options = { faults, holdMsMax, hasFaketime: hasFaketime() };
      const series = await runSeries(seeds, options, printed);
      if (isReporting) console.log(runsSection(series));
      const { reports, failed } = series;
      // A seed reproduces the cluster and the faults, but not the timing.
      const failures = failed.map(
        ({ seed, reason }) =>
          `seed ${seed}: npm run chaos -- --seed ${seed} --runs 1 --faults ${faults} --hold ${holdMsMax} --trials ${trials}${isBrief ? " --brief" : ""}\n${reason}`,
      );
      expect(failures).toEqual([]);
      const coverage = sumOfCoverage(reports.map((report) => report.coverage));
      const hasUsers = reports.some(({ isPlain }) => !isPlain);
      expect(gapsIn(coverage, hasUsers ? [...CHECKED, "permissions"] : CHECKED)).toEqual([]);
      if (seeds.length * Math.ceil(faults / turnEveryOf(isBrief)) < FAULT_KINDS.length) return;
      // Every kind of fault must have occurred.
      const kinds = FAULT_KINDS.filter((kind) => kind !== "clock-step" || hasFaketime());
      const totals = faultTotals(reports);
      expect(kinds.filter((kind) => !totals.has(kind))).toEqual([]);
    },
    seeds.length * 2 * RUN_TIMEOUT_MS,
  );

  test(
    "a single member without TLS or users loses no acknowledged write, and recovers",
    async () => {
      const kinds = ["kill", "stop", "terminate", "vanish"] as const;
      const cluster = { size: 1, isPlain: true };
      const options = { seed: seeds[0]!, faults: kinds.length, holdMsMax, hasFaketime: false };
      const timeoutMs = RUN_TIMEOUT_MS * 2;
      const report = await launch("run", { ...options, kinds, cluster }, timeoutMs);
      expect(report).toMatchObject({ members: 1, isPlain: true });
    },
    RUN_TIMEOUT_MS * 2,
  );

  // Each installed proxy has a writer in every run.
  const withoutProxies = missingOf([haproxy, nginx]);
  if (withoutProxies !== "") test.skip(`the runs include writers behind proxies${withoutProxies}`);

  test(
    "the checks detect a cluster that has lost its data",
    async () => {
      const options = {
        seed: 4,
        cluster: { size: 3, isPlain: true }, // the settings of `init` refuse an empty cluster
        faults: 1,
        holdMsMax,
        hasFaketime: false,
        kinds: ["kill"] as const,
      };
      const problem = await launch("canary", options, RUN_TIMEOUT_MS * 2);
      // The message depends on whether the first checked operation is a successful put.
      expect(problem).toMatch(
        /^R16: (acknowledged at \d+, found at undefined: .*|revision \d+ was reported, but is not in the ledger)$/,
      );
    },
    RUN_TIMEOUT_MS * 2,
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
      }, RUN_TIMEOUT_MS / 2);
      expect((await client.call("Lease.LeaseTimeToLive", { ID })).TTL).toBeGreaterThan(0);
    },
    RUN_TIMEOUT_MS,
  );
});
