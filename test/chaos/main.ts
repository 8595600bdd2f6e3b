/**
 * `npm run chaos -- [--runs N] [--faults N] [--seed S] [--hold MS] [--trials N] [--brief] [--report [--remark TEXT]]`: runs test/chaos for longer
 * than the test suite does. With --brief, it uses the suite's workload and order of faults. With --report, it prints a summary.
 */
import { spawnSync } from "node:child_process";
import { parseArgs } from "node:util";

const { values } = parseArgs({
  options: {
    runs: { type: "string", default: "100" },
    faults: { type: "string", default: "8" },
    hold: { type: "string", default: "10000" },
    trials: { type: "string", default: "50" },
    seed: { type: "string", default: "1" },
    remark: { type: "string", default: "" },
    brief: { type: "boolean", default: false },
    report: { type: "boolean", default: false },
  },
});

const { faults, hold, trials, remark } = values;
const brief = String(values.brief);
const files = ["test/chaos/chaos.test.ts", "test/chaos/trials.test.ts"];
// One file at a time, so that the random runs do not disturb the measurements.
const { status } = spawnSync("node_modules/.bin/vitest", ["run", "--maxWorkers=1", ...files], {
  stdio: "inherit",
  env: {
    ...process.env,
    CONCLAVE_SEEDS: values.runs,
    CONCLAVE_SEED: values.seed,
    CONCLAVE_CHAOS_OPTIONS: String(new URLSearchParams({ faults, hold, trials, brief, remark })),
    ...(values.report ? { CONCLAVE_REPORT: "1" } : {}),
  },
});
if (status !== 0) {
  process.stderr.write("a chaos test failed; see the output above\n");
  process.exitCode = 1;
}
