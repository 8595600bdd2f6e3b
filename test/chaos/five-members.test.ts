// @module-tag consensus
// @module-tag needs/cores

import { seededPrng } from "@conclave/base";
import { expect, test } from "vitest";
import { conclaveServer } from "../support/tools.ts";
import { drawCluster } from "./run-options.ts";
import { hasFaketime, sandbox } from "./sandbox.ts";
import { runSeries } from "./series.ts";
import { settings } from "./settings.ts";

const RUNS = 3;
const TIMEOUT_MS = 900_000;

const seeds = Array.from({ length: 100 }, (_, at) => at + 1)
  .filter((seed) => drawCluster(seed, seededPrng(seed)).size === 5)
  .slice(0, RUNS);
const missing = conclaveServer.present ? sandbox().missing : "conclave: not built";

test.skipIf(missing !== null)(
  `five members lose no acknowledged write in ${RUNS} runs, and recover after each${missing === null ? "" : ` (${missing})`}`,
  async () => {
    const { faults, holdMsMax } = settings;
    const options = { faults, holdMsMax, hasFaketime: hasFaketime() };
    const { reports, failed } = await runSeries(seeds, options, () => {});
    expect(failed).toEqual([]);
    expect(reports.map(({ members }) => members)).toEqual(Array(RUNS).fill(5));
  },
  TIMEOUT_MS,
);
