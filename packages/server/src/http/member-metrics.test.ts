// @module-tag http
// @module-tag monitoring
// @module-tag needs/node

import { connect } from "@conclave/client";
import { expect, test } from "vitest";
import { startServer } from "../lifecycle/server.ts";

test("metrics follow the member's activity, under etcd's names", async () => {
  await using server = await startServer({
    dataDirectory: { inMemory: true },
    listenClientUrls: ["http://127.0.0.1:0"],
    listenPeerUrls: ["http://127.0.0.1:0"],
    quotaBackendBytes: 10_000_000,
  });
  const [url = ""] = server.clientUrls;
  const scrape = async (): Promise<(series: string) => number> => {
    const lines = (await (await fetch(`${url}/metrics`)).text()).split("\n");
    return (series) => Number(lines.find((line) => line.startsWith(`${series} `))?.split(" ")[1]);
  };
  const before = await scrape();
  expect(before("etcd_server_has_leader")).toBe(1);
  expect(before("etcd_server_is_leader")).toBe(1);
  expect(before("etcd_server_leader_changes_seen_total")).toBe(1);
  expect(before("etcd_server_quota_backend_bytes")).toBe(10_000_000);
  expect(before("process_resident_memory_bytes")).toBeGreaterThan(1e7);
  expect(before("process_start_time_seconds")).toBeLessThan(Date.now() / 1_000);

  await using client = await connect(url);
  const { leaseId } = await client.leases.grant("1m");
  for (const key of ["a", "b", "c"]) await client.kv.put(key, "v".repeat(1_000), { leaseId });
  await client.kv.get("a");
  await client.kv.delete("a");
  await client.leases.revoke(leaseId);
  await client.kv.put("d", "v", { leaseId }).catch(() => {}); // the lease is gone

  const after = await scrape();
  const rise = (series: string): number => after(series) - before(series);
  const call = (name: string, method: string, code = ""): string =>
    `${name}{grpc_type="unary",grpc_service="etcdserverpb.${method.replace("/", '",grpc_method="')}"${code}}`;
  expect(rise(call("grpc_server_started_total", "KV/Put"))).toBe(4);
  expect(rise(call("grpc_server_handled_total", "KV/Put", ',grpc_code="OK"'))).toBe(3);
  expect(rise(call("grpc_server_handled_total", "KV/Put", ',grpc_code="NotFound"'))).toBe(1);
  expect(after(call("grpc_server_handling_seconds_count", "KV/Put"))).toBe(4);
  expect(rise("etcd_network_client_grpc_received_bytes_total")).toBeGreaterThan(3_000);
  expect(rise("etcd_mvcc_put_total")).toBe(3);
  expect(rise("etcd_mvcc_delete_total")).toBe(3);
  expect(rise("etcd_debugging_mvcc_current_revision")).toBe(5);
  expect(rise("etcd_debugging_mvcc_keys_total")).toBe(0);
  expect(rise("etcd_mvcc_db_total_size_in_use_in_bytes")).toBeGreaterThan(3_000);
  expect(rise("etcd_debugging_lease_granted_total")).toBe(1);
  expect(rise("etcd_debugging_lease_revoked_total")).toBe(1);
  expect(rise("etcd_disk_wal_fsync_duration_seconds_count")).toBeGreaterThanOrEqual(5);
  expect(rise("etcd_server_proposals_applied_total")).toBeGreaterThanOrEqual(5);
  expect(rise("process_cpu_seconds_total")).toBeGreaterThan(0);
});
