// @module-tag monitoring
// @module-tag needs/processes

import { readFile, rm } from "node:fs/promises";
import { connect } from "node:http2";
import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, onTestFinished, test } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { type ClusterOptions, ProcessCluster } from "../../support/process-cluster.ts";
import { RawClient } from "../../support/raw-client.ts";
import { conclaveServer, missingOf, promtool } from "../../support/tools.ts";
import { compileFaultyIo, FaultyIo } from "../disks/faulty-io.ts";
import { ETCD_ALERTS } from "./etcd-alerts.ts";
import { Evaluation } from "./evaluate.ts";
import { Recording, textOf } from "./recording.ts";

const ETCD_RULES = JSON.stringify({
  groups: [
    {
      name: "etcd",
      rules: ETCD_ALERTS.map(({ severity, ...rule }) => ({ ...rule, labels: { severity } })),
    },
  ],
});
const OWN_FILE = new URL("../../../examples/deploy/prometheus-alerts.yaml", import.meta.url);

const missing = missingOf([conclaveServer, promtool]);

/** Latency alerts, which may fire on a machine that is busy with other tests. */
const LATENCY_ALERTS: ReadonlySet<string> = new Set([
  "etcdGRPCRequestsSlow",
  "etcdHighCommitDurations",
  "etcdHighFsyncDurations",
  "etcdMemberCommunicationSlow",
  "ConclaveDiskSlow",
  "ConclaveEventLoopBlocked",
  "ConclavePeerSlow",
  "ConclaveRequestsSlow",
]);

/** The alerts, etcd's and ours, that fire if the recorded behavior continues. */
async function allFiring(
  recording: Recording,
  values: Readonly<Record<string, number>> = {},
): Promise<readonly string[]> {
  return new Evaluation(recording, values).firing([ETCD_RULES, await readFile(OWN_FILE, "utf8")]);
}

/** Like {@link allFiring}, without the latency alerts. */
async function firing(
  recording: Recording,
  values: Readonly<Record<string, number>> = {},
): Promise<readonly string[]> {
  return (await allFiring(recording, values)).filter((name) => !LATENCY_ALERTS.has(name));
}

async function started(options: Omit<ClusterOptions, "kind"> = {}): Promise<ProcessCluster> {
  const deployment = await ProcessCluster.start({ kind: "conclave", ...options });
  onTestFinished(() => deployment[Symbol.asyncDispose]());
  return deployment;
}

function clientOf({ members }: ProcessCluster, at = 0): RawClient {
  const client = new RawClient(members[at]!.endpoint);
  onTestFinished(() => client[Symbol.dispose]());
  return client;
}

const PUT_PAUSE_MS = 20;

/** Puts keys sequentially for `forMs`, and ignores errors. */
async function putting(client: RawClient, forMs: number, value = "v"): Promise<void> {
  const endMs = performance.now() + forMs;
  for (let at = 0; performance.now() < endMs; at += 1) {
    await client.call("KV.Put", { key: `key/${at}`, value }, { timeoutMs: 1_000 }).catch(() => {});
    await sleep(PUT_PAUSE_MS);
  }
}

describe.skipIf(missing !== "")(`alerts${missing}`, () => {
  test("no alert fires on a healthy cluster", async () => {
    const deployment = await started({ members: 3 });
    await putting(clientOf(deployment), 1_000);
    // Latency alerts are correct if the machine stalls, so record again in that case.
    await eventually(async () => {
      const recording = await Recording.of(deployment.members, () =>
        putting(clientOf(deployment), 6_000),
      );
      expect(await allFiring(recording)).toEqual([]);
    }, 120_000);
  }, 180_000);

  test("alerts fire when a member is down, and when the majority is lost", async () => {
    const deployment = await started({ members: 3 });
    const [first, second, third] = deployment.members;
    await third!.kill();
    // If it was the leader, wait for the election, so that the recording contains no leader change.
    await eventually(() => clientOf(deployment).call("KV.Put", { key: "a", value: "b" }), 20_000);
    const oneDown = await Recording.of(deployment.members, () =>
      putting(clientOf(deployment), 4_000),
    );
    expect(await firing(oneDown)).toEqual(["ConclaveMemberDown", "etcdMembersDown"]);

    await second!.kill();
    const client = new RawClient(first!.endpoint);
    onTestFinished(() => client[Symbol.dispose]());
    const twoDown = await Recording.of(deployment.members, async () => {
      const putOne = (at: number) =>
        client.call("KV.Put", { key: `lost/${at}`, value: "v" }, { timeoutMs: 2_000 });
      await Promise.allSettled(Array.from({ length: 200 }, (_, at) => putOne(at)));
      await sleep(7_000); // the member's proposal timeout
    });
    expect(await allFiring(twoDown)).toEqual(
      expect.arrayContaining(["ConclaveRequestsSlow", "etcdGRPCRequestsSlow"]),
    );
    expect(await firing(twoDown)).toEqual([
      "ConclaveMemberDown",
      "ConclaveNoLeader",
      "ConclaveNoMajority",
      "ConclaveRequestsFail",
      "etcdHighNumberOfFailedGRPCRequests",
      "etcdHighNumberOfFailedProposals",
      "etcdInsufficientMembers",
      "etcdMembersDown",
      "etcdNoLeader",
    ]);
  }, 180_000);

  test("alerts fire on frequent leader changes", async () => {
    const deployment = await started({ members: 3 });
    const clients = deployment.members.map((_, at) => clientOf(deployment, at));
    const recording = await Recording.of(deployment.members, async () => {
      for (let move = 0; move < 5; move += 1) {
        await eventually(async () => {
          const states = await Promise.all(
            clients.map((client) => client.call("Maintenance.Status", {})),
          );
          const at = states.findIndex(({ header, leader }) => header.member_id === leader);
          const target = states[(at + 1) % states.length]!.header.member_id;
          await clients[at]!.call("Maintenance.MoveLeader", { targetID: target });
        }, 10_000);
      }
    });
    expect(await firing(recording)).toEqual([
      "ConclaveLeaderChanges",
      "etcdHighNumberOfLeaderChanges",
    ]);
  }, 180_000);

  test("alerts fire on a slow disk", async ({ skip }) => {
    const library = compileFaultyIo();
    if (library === null) return skip("needs gcc");
    onTestFinished(() => rm(dirname(library), { recursive: true }));
    const io = new FaultyIo(library, `${library}.control`);
    const deployment = await started({ env: { ...io.env, FAULTY_IO_PATH: "/member/" } });
    const recording = await Recording.of(deployment.members, async () => {
      io.delay(600);
      await putting(clientOf(deployment), 10_000);
      io.heal();
    });
    expect(await allFiring(recording)).toEqual(
      expect.arrayContaining([
        "ConclaveDiskSlow",
        "ConclaveRequestsSlow",
        "etcdGRPCRequestsSlow",
        "etcdHighCommitDurations",
        "etcdHighFsyncDurations",
      ]),
    );
  }, 180_000);

  test("alerts fire when the store grows quickly, and when it is almost full", async () => {
    const quotaBytes = 4_000_000;
    const deployment = await started({ flags: [`--quota-backend-bytes=${quotaBytes}`] });
    const client = clientOf(deployment);
    const fillTo = async (part: number): Promise<void> => {
      for (let at = 0; ; at += 1) {
        const { dbSizeInUse } = await client.call("Maintenance.Status", {});
        if (Number(dbSizeInUse) > part * quotaBytes) return;
        await client.call("KV.Put", { key: `fill/${part}/${at}`, value: "v".repeat(20_000) });
      }
    };
    const growing = await Recording.of(deployment.members, () => fillTo(0.3));
    expect(await firing(growing)).toContain("etcdExcessiveDatabaseGrowth");
    await fillTo(0.96);
    const full = await Recording.of(deployment.members, () => sleep(1_000));
    expect(await firing(full)).toEqual(["ConclaveSpaceLow", "etcdDatabaseQuotaLowSpace"]);
  }, 180_000);

  test("alerts fire on a slow peer", async () => {
    const deployment = await started({ members: 3 });
    const client = clientOf(deployment);
    const { header, leader } = await client.call("Maintenance.Status", {});
    const follower = deployment.members[header.member_id === leader ? 1 : 0]!;
    const recording = await Recording.of(deployment.members, async () => {
      // The follower is paused most of the time, but never for a whole election timeout.
      for (let pause = 0; pause < 16; pause += 1) {
        await follower.signal("SIGSTOP");
        await sleep(700);
        await follower.signal("SIGCONT");
        await sleep(50);
      }
    });
    expect(await allFiring(recording)).toEqual(
      expect.arrayContaining([
        "ConclaveEventLoopBlocked",
        "ConclavePeerSlow",
        "etcdMemberCommunicationSlow",
      ]),
    );
  }, 180_000);

  test("alerts fire on a long lock queue, and on leases that are not renewed", async () => {
    const deployment = await started();
    const client = clientOf(deployment);
    const granted = async (count: number, TTL: number): Promise<readonly bigint[]> => {
      const grants = Array.from({ length: count }, () => client.call("Lease.LeaseGrant", { TTL }));
      return (await Promise.all(grants)).map(({ ID }) => ID);
    };
    const recording = await Recording.of(deployment.members, async () => {
      const entries = (await granted(120, 600)).map((lease) => {
        const key = `order/42/${lease.toString(16)}`;
        return client.call("KV.Put", { key, value: "", lease });
      });
      await Promise.all(entries);
      await granted(20, 12);
      await eventually(async () => {
        const text = await textOf(deployment.members[0]!.endpoint);
        expect(text).toMatch(/^conclave_leases_near_end 20$/m);
      }, 15_000);
    });
    expect(await firing(recording)).toEqual(["ConclaveLeasesNearEnd", "ConclaveLockQueueLong"]);
  }, 180_000);

  test("an alert fires on a corrupted message at the peer port", async () => {
    const deployment = await started();
    const client = clientOf(deployment);
    const { header } = await client.call("Maintenance.Status", {});
    const { members } = await client.call("Cluster.MemberList", {});
    const session = connect(members[0]!.peerURLs[0]!);
    session.on("error", () => {}); // the member closes it
    onTestFinished(() => session.destroy());
    const recording = await Recording.of(deployment.members, async () => {
      const link = session.request({
        ":method": "POST",
        ":path": "/conclave.Peer/Link",
        "content-type": "application/grpc",
        te: "trailers",
        "conclave-cluster-id": header.cluster_id.toString(16),
        "conclave-from": "1",
        "conclave-to": header.member_id.toString(16),
        "conclave-peer-version": "2",
        "conclave-batch-version": "6",
      });
      link.on("error", () => {});
      // An empty message with a wrong checksum.
      link.write(Buffer.from([0, 0, 0, 0, 4, 1, 2, 3, 4]));
      await eventually(async () => {
        const text = await textOf(deployment.members[0]!.endpoint);
        expect(text).toMatch(/^conclave_peer_frames_damaged_total 1$/m);
      }, 10_000);
    });
    expect(await firing(recording)).toEqual(["ConclavePeerPortDisturbed"]);
  }, 180_000);

  test("each metric that indicates a fault fires its alert", async () => {
    const deployment = await started();
    await clientOf(deployment).call("Maintenance.Alarm", { action: "ACTIVATE", alarm: "NOSPACE" });
    const recording = await Recording.of(deployment.members, () => sleep(100));
    const day = 24 * 3_600;
    const faults = {
      conclave_audit_log_failing: 1,
      conclave_backup_age_seconds: 3 * day,
      conclave_backup_interval_seconds: day,
      conclave_certificate_end_timestamp_seconds: Date.now() / 1_000 + 3 * day,
      conclave_ca_end_timestamp_seconds: Date.now() / 1_000 + 20 * day,
      conclave_certificate_unusable: 1,
      conclave_store_disk_bytes: 2 ** 30,
      conclave_quarantined: 1,
      process_open_fds: 900,
      process_max_fds: 1_000,
    };
    expect(await firing(recording, faults)).toEqual([
      "ConclaveAlarmRaised",
      "ConclaveAuditLogFailing",
      "ConclaveBackupOld",
      "ConclaveCAEnds",
      "ConclaveCertificateEnds",
      "ConclaveCertificateUnusable",
      "ConclaveOpenFilesHigh",
      "ConclaveQuarantined",
      "ConclaveSpaceNotReclaimed",
    ]);
  }, 180_000);
});
