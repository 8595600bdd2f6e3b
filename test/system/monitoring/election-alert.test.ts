// @module-tag monitoring
// @module-tag elections
// @module-tag needs/processes

/** Runs the gauge and the rule that the manual gives for an election without a leader. */
import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Client } from "@conclave/client";
import { meterConclave } from "@conclave/client/prometheus";
import { simulate } from "@conclave/testing";
import { transform } from "esbuild";
import * as prometheus from "prom-client";
import { expect, onTestFinished, test } from "vitest";
import { blocksIn } from "../../docs/examples.ts";
import { runCommand } from "../../support/run-command.ts";
import { missingOf, promtool } from "../../support/tools.ts";

const PAGE = "docs/operate/monitoring.md";
const missing = missingOf([promtool]);

/** The gauge's values on a standby and on a leader, both with shards, and after a loss. */
async function gaugeValues(): Promise<number[]> {
  const source = blocksIn(PAGE, "ts")[0]!.replace(/^import .*$/gm, "");
  const { code } = await transform(source, { loader: "ts" });
  const runExample = new Function("client", "Gauge", code) as (c: Client, g: unknown) => void;
  onTestFinished(meterConclave(prometheus));
  onTestFinished(() => prometheus.register.clear());
  const values: number[] = [];
  await simulate({ members: 1, seed: 1 }, async (sim) => {
    const scrape = async (): Promise<string> => {
      await sim.sleep("10s");
      const text = await prometheus.register.metrics();
      values.push(Number(/^billing_is_leader (\d+)$/m.exec(text)?.[1]));
      return text;
    };
    const client = sim.client();
    const obstacle = await sim.client().locks.acquire("billing");
    void client.shards("feeds", { count: 2 }).run((shard) => shard.until(), { settle: 0 });
    runExample(client, prometheus.Gauge);
    expect(await scrape()).toMatch(/^conclave_client_held\{kind="election"\} [1-9]/m);
    await obstacle.release();
    await scrape();
    sim.delay(client, "1m");
    await scrape();
  });
  return values;
}

test.skipIf(missing !== "")(
  `the alert fires if no process leads or none is left, and not for a handover${missing}`,
  async () => {
    const [standby, leader, lost] = await gaugeValues();
    const scenario = (isFiring: boolean, ...instances: string[]) => ({
      interval: "1m",
      input_series: instances.map((values, at) => ({
        series: `billing_is_leader{instance="${at}"}`,
        values,
      })),
      promql_expr_test: [
        {
          expr: 'count(ALERTS{alertstate="firing"})',
          eval_time: "5m",
          exp_samples: isFiring ? [{ labels: "{}", value: 1 }] : [],
        },
      ],
    });
    const tests = [
      scenario(false, `${leader}x9`, `${standby}x9`),
      scenario(false, `${leader}x4 ${lost}x4`, `${standby}x5 ${leader}x3`),
      scenario(true, `${leader} ${lost}x8`, `${standby}x9`),
      scenario(true, `${leader} stale`, `${standby} stale`),
    ];
    await using directory = await mkdtempDisposable(join(tmpdir(), "promtool-"));
    const [rules, file] = [join(directory.path, "rules.yaml"), join(directory.path, "test.json")];
    await writeFile(rules, blocksIn(PAGE, "yaml").find((block) => block.includes("billing"))!);
    await writeFile(
      file,
      JSON.stringify({ rule_files: [rules], evaluation_interval: "1m", tests }),
    );
    const { code, stdout, stderr } = await runCommand(promtool.path, ["test", "rules", file]);
    expect(code, stdout + stderr).toBe(0);
  },
);
