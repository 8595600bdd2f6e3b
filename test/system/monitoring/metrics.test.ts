// @module-tag monitoring
// @module-tag needs/processes

import { readFile } from "node:fs/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { RawClient } from "../../support/raw-client.ts";
import { runCommand } from "../../support/run-command.ts";
import { conclaveServer, etcdServer, missingOf, promtool } from "../../support/tools.ts";
import { MIXIN_QUERIES, OLD_SAMPLE_QUERIES, SAMPLE_QUERIES } from "./etcd-dashboards.ts";
import { Evaluation } from "./evaluate.ts";
import { Recording, textOf } from "./recording.ts";

const missing = missingOf([conclaveServer, promtool]);
const DASHBOARD = new URL("../../../examples/deploy/grafana-dashboard.json", import.meta.url);

/**
 * etcd metrics for things that Conclave does not have: Go, the v2 API, the proxy, BoltDB, snapshot files and an event queue. Conclave also
 * does not count client versions or learner promotions.
 */
const ETCD_ONLY = new RegExp(
  `^(${[
    "go_|promhttp_|process_virtual_memory_max_|etcd_server_go_version",
    "etcd_debugging_store_|etcd_grpc_proxy_|etcd_debugging_disk_backend_|etcd_mvcc_db_open_read_",
    "etcd_debugging_mvcc_(db|index)_compaction_|etcd_(debugging_)?snap_",
    "etcd_debugging_mvcc_pending_events_|etcd_server_client_requests_|etcd_server_learner_promote_",
  ].join("|")})`,
);

/** The fields of a Grafana panel that these tests use. */
interface Panel {
  readonly type: string;
  readonly title: string;
  readonly targets?: readonly { readonly expr: string }[];
}

describe.skipIf(missing !== "")(`metrics${missing}`, () => {
  let deployment: ProcessCluster;
  let client: RawClient;
  beforeAll(async () => {
    deployment = await ProcessCluster.start({ kind: "conclave", members: 3 });
    client = new RawClient(deployment.members[0]!.endpoint);
  }, 60_000);
  afterAll(async () => {
    client[Symbol.dispose]();
    await deployment[Symbol.asyncDispose]();
  });

  /** Records a workload that covers everything on the dashboards. */
  const recorded = (): Promise<Recording> =>
    Recording.of(deployment.members, async () => {
      const { ID } = await client.call("Lease.LeaseGrant", { TTL: 60 });
      for (let at = 0; at < 50; at += 1) {
        await client.call("KV.Put", { key: `key/${at}`, value: "v", lease: ID });
      }
      await client.call("KV.Put", { key: "key", lease: 77n }).catch(() => {}); // there is no such lease
      await new Promise((resolve) => setTimeout(resolve, 6_000)); // peers are probed every 5 s
    });

  test("every query of etcd's dashboards returns data", async () => {
    const evaluation = new Evaluation(await recorded());
    const queries = [...MIXIN_QUERIES, ...SAMPLE_QUERIES, ...OLD_SAMPLE_QUERIES];
    expect(await evaluation.empty([...new Set(queries)])).toEqual([]);
  }, 120_000);

  test("every query of our dashboard returns data", async () => {
    const { panels }: { readonly panels: readonly Panel[] } = JSON.parse(
      await readFile(DASHBOARD, "utf8"),
    );
    const queries = panels.flatMap(({ targets = [] }) => targets.map(({ expr }) => expr));
    expect(queries.length).toBeGreaterThan(30);
    // These metrics exist only on members with backups and certificates.
    const configured = {
      conclave_backup_age_seconds: 60,
      conclave_certificate_end_timestamp_seconds: Date.now() / 1_000 + 1e6,
    };
    expect(await new Evaluation(await recorded(), configured).empty(queries)).toEqual([]);
  }, 120_000);

  test("promtool accepts all metrics, apart from names that come from etcd or an earlier release", async () => {
    const text = (await textOf(deployment.members[0]!.endpoint)) ?? "";
    const { stderr, stdout } = await runCommand(promtool.path, ["check", "metrics"], {
      input: text,
      timeoutMs: 60_000,
    });
    const problems = `${stdout}${stderr}`.split("\n").filter((line) => line !== "");
    const offeredBefore =
      /^conclave_(event_loop_late|peer_frames_damaged|state_(comparisons|differences|repairs)|term_jumps)_total non-counter/;
    const own = problems.filter((line) => !line.startsWith("etcd_") && !offeredBefore.test(line));
    expect(own).toEqual([]);
  }, 60_000);

  test.skipIf(!etcdServer.present)(
    `every applicable etcd metric exists, with the same type and labels${missingOf([etcdServer])}`,
    async () => {
      await using etcd = await ProcessCluster.start({ kind: "etcd" });
      using etcdClient = new RawClient(etcd.members[0]!.endpoint);
      for (const each of [etcdClient, client]) await each.call("KV.Put", { key: "a", value: "b" });
      const theirs = describedIn((await textOf(etcd.members[0]!.endpoint)) ?? "");
      const ours = describedIn((await textOf(deployment.members[0]!.endpoint)) ?? "");
      const compared = [...theirs].filter(([name]) => !ETCD_ONLY.test(name));
      expect(compared.length).toBeGreaterThan(50);
      expect(Object.fromEntries(compared.map(([name]) => [name, ours.get(name)]))).toEqual(
        Object.fromEntries(compared),
      );
    },
    60_000,
  );
});

/** Type and labels of each metric. */
function describedIn(text: string): ReadonlyMap<string, string> {
  const types = [...text.matchAll(/^# TYPE (\S+) (\S+)$/gm)];
  return new Map(
    types.map(([, name = "", type = ""]) => {
      const sample = new RegExp(`^${name}(?:_bucket)?\\{(.*)\\}`, "m").exec(text)?.[1] ?? "";
      const labels = [...sample.matchAll(/(\w+)="/g)].map(([, label]) => label);
      return [name, `${type} {${labels.sort().join()}}`];
    }),
  );
}
