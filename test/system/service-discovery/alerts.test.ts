// @module-tag discovery
// @module-tag monitoring
// @module-tag needs/processes

import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { runCommand } from "../../support/run-command.ts";
import { missingOf, promtool } from "../../support/tools.ts";
import { startRegistry } from "./support.ts";

const RULES = fileURLToPath(
  new URL("../../../examples/deploy/prometheus-alerts.yaml", import.meta.url),
);
const missing = missingOf([promtool]);

test("the metric counts each address once, and has a series for a service without instances that are up", async () => {
  const { url, client, newClient } = await startRegistry();
  const shop = await newClient({ namespace: "shop/" });
  const sick = { health: () => false };
  await client.services.register("web", { addr: "a:1" }, { replace: true });
  await client.services.register("web", { addr: "a:1" }, { replace: true, ...sick });
  await client.services.register("web", { addr: "b:1" }, { whenUnhealthy: "mark", ...sick });
  await shop.services.register("db", { addr: "c:1" }, sick);
  await client.locks.acquire("web");
  await expect
    .poll(
      async () =>
        (await client.kv.count("conclave.health/")) + (await shop.kv.count("conclave.health/")),
    )
    .toBe(3);
  const lines = (await (await fetch(`${url}/metrics`)).text()).split("\n");
  expect(lines.filter((line) => line.startsWith("conclave_service_instances"))).toEqual([
    'conclave_service_instances{service_name="shop/db",status="up"} 0',
    'conclave_service_instances{service_name="web",status="up"} 1',
    'conclave_service_instances{service_name="shop/db",status="unhealthy"} 1',
    'conclave_service_instances{service_name="web",status="unhealthy"} 1',
  ]);
});

/** One value a minute. The member `cut-off` has no leader, and reports its outdated list throughout. */
function scenario(
  up: string,
  firing: Readonly<Record<string, "Unavailable" | "Gone" | null>>,
  hasLeader = "1x99",
) {
  const labels = (instance: string) => `job="conclave", instance="${instance}"`;
  const metric = (instance: string) =>
    `conclave_service_instances{${labels(instance)}, service_name="web", status="up"}`;
  const alerts =
    'max by (alertname, service_name) (ALERTS{alertname=~"ConclaveService.*", alertstate="firing"})';
  return {
    interval: "1m",
    input_series: [
      { series: metric("m1"), values: up },
      { series: `etcd_server_has_leader{${labels("m1")}}`, values: hasLeader },
      { series: metric("cut-off"), values: "2x20 stale" },
      { series: `etcd_server_has_leader{${labels("cut-off")}}`, values: "0x20 stale" },
    ],
    promql_expr_test: Object.entries(firing).map(([time, name]) => ({
      expr: alerts,
      eval_time: time,
      exp_samples:
        name === null
          ? []
          : [{ labels: `{alertname="ConclaveService${name}", service_name="web"}`, value: 1 }],
    })),
  };
}

test.skipIf(missing !== "")(
  `alerts fire for a service without healthy instances, and not for a short gap${missing}`,
  async () => {
    await using directory = await mkdtempDisposable(join(tmpdir(), "promtool-"));
    const tests = [
      scenario("2 2 0 0 0 0 1x9", { "1m": null, "3m": null, "5m": "Unavailable", "7m": null }),
      scenario("2 2 stale", { "3m": null, "5m": "Gone", "60m": "Gone", "90m": null }),
      scenario("2 0 2 stale 2x9", { "2m": null, "4m": null, "8m": null }),
      // The cluster is down, which has its own alerts.
      scenario("2 2 stale", { "10m": null }, "1 1 stale"),
    ];
    const file = join(directory.path, "test.json");
    await writeFile(
      file,
      JSON.stringify({ rule_files: [RULES], evaluation_interval: "1m", tests }),
    );
    const { code, stdout, stderr } = await runCommand(promtool.path, ["test", "rules", file]);
    expect(code, stdout + stderr).toBe(0);
  },
);
